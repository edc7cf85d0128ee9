package io.querator.node.http;

import static java.util.Objects.requireNonNullElse;

import io.helidon.http.HeaderNames;
import io.querator.api.AccessObserver;
import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.Disconnect;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.RequestContext;
import io.querator.client.BodyLimit;
import io.querator.connectors.sqs.SqsAdapter;
import io.querator.connectors.sqs.SqsRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Passes requests of the SQS protocol to the adapter, which decodes and answers them itself.
///
/// @param audit receives the requests that are refused before they make a native call
record SqsRoute(
    SqsAdapter adapter,
    SiteRules sites,
    Authenticator authenticator,
    BodyLimit bodyLimit,
    AccessObserver audit) {
  /// About how many more copies of a body the adapter makes than a native call.
  private static final long DECODED_COPIES = 3;

  /// Returns empty if the request is not for SQS.
  Optional<Answer> answer(Exchange exchange) {
    if (!SqsAdapter.servesPath(exchange.path())) {
      return Optional.empty();
    }
    try {
      return adapter
          .answer(new Request(exchange, exchange.watch()))
          .map(response ->
              Answer.of(
                  response.status(), response.contentType(), response.body(), response.headers()));
    } finally {
      exchange.endWatch();
    }
  }

  private boolean isAnonymousAStranger() {
    try {
      return Exchange.isStranger(authenticator.authenticate(RequestHeaders.NONE));
    } catch (ReplyException e) {
      return true; // The node is not serving, which the adapter reports after the body.
    }
  }

  private final class Request implements SqsRequest {
    private final Exchange exchange;
    private final Disconnect disconnect;

    Request(Exchange exchange, Disconnect disconnect) {
      this.exchange = exchange;
      this.disconnect = disconnect;
    }

    @Override
    public String method() {
      return exchange.method();
    }

    @Override
    public String path() {
      return exchange.path();
    }

    @Override
    public String query() {
      return exchange.query();
    }

    @Override
    public @Nullable String header(String name) {
      return exchange.header(HeaderNames.create(name));
    }

    @Override
    public List<String> rawHeaders(String name) {
      return exchange.rawHeaders(HeaderNames.create(name));
    }

    @Override
    public boolean isEncrypted() {
      return exchange.isEncrypted();
    }

    @Override
    public String connection() {
      InetAddress address = exchange.address();
      return (address == null ? "" : address.getHostAddress()) + ":" + exchange.port();
    }

    @Override
    public void checkOrigin() {
      sites.checkAddress(exchange.address());
      sites.checkName(exchange.host());
      exchange.checkCertificate();
      sites.checkSite(exchange);
    }

    /// A signature covers the body, but the adapter has refused an unknown key by now.
    @Override
    public RequestBody readBody() {
      Body body =
          !isSigned() && isAnonymousAStranger()
              ? exchange.readBodyOfStranger(bodyLimit)
              : exchange.readBody(bodyLimit);
      exchange.memory().reserveDecoded(DECODED_COPIES * body.length());
      return new RequestBody(
          body.bytes(), body.length(), exchange.header(HeaderNames.CONTENT_TYPE));
    }

    /// The request's trace is the parent of the call's span, but is not stored with items.
    @Override
    public RequestContext context(Caller caller) {
      exchange.caller(caller);
      return RequestContext.of(caller)
          .withMemory(exchange.memory().call())
          .withTrace(requireNonNullElse(exchange.header(Exchange.TRACE_PARENT), ""), "")
          .withOrigin(exchange.address(), exchange.forwardedFor())
          .withDisconnect(disconnect);
    }

    @Override
    public void refused(Caller caller, @Nullable CallAccess access, ReplyException why) {
      audit.answered(
          new AccessObserver.Event(
              exchange.path(), caller, access, exchange.address(), exchange.forwardedFor(), why));
    }
  }
}
