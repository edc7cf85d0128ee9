package io.querator.node.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.RequestException;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.HttpSecurity;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.querator.api.AccessObserver;
import io.querator.api.Api;
import io.querator.api.CallMemory;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.client.BodyLimit;
import io.querator.client.Call;
import io.querator.client.ReplyCode;
import io.querator.connectors.sqs.SqsAdapter;
import io.querator.connectors.webhook.EventIntake;
import io.querator.node.http.transport.Connection;
import io.querator.node.memory.RequestMemory;
import io.querator.node.memory.ServerMemory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/// Runs the transport checks of every request in the order that the API specifies, passes the
/// request to its handler, and sends the response.
///
/// Used by the threads of all connections.
final class Dispatcher implements HttpRouting {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /// The path prefix of the health pages, which skip all access checks.
  private static final String HEALTH = "/health";

  /// The path prefix of API calls, and of pages that return API messages.
  private static final String CALLS = "/v1/";

  private final HttpSettings settings;
  private final Map<String, Page> pages;

  /// The pages that serve a whole subtree, by path prefix.
  private final Map<String, Page> pagesBelow = new HashMap<>();

  private final Map<String, MessageHandler> messages;

  /// Leaves room for the largest item that can be produced, which may later be dead-lettered or
  /// redriven to another node.
  private final BodyLimit messageBody;

  private final SiteRules sites;
  private final Authenticator authenticator;
  private final AccessObserver access;
  private final @Nullable SqsRoute sqs;
  private final InstantSource clock;
  private final DateHeader date;
  private final HttpSecurity security = HttpSecurity.create();
  private final ServerMemory memory;
  private final Duration memoryWait;
  private volatile Map<String, CallRoute<?, ?>> routes = Map.of();
  private volatile @Nullable Api api;
  private volatile boolean draining;

  Dispatcher(HttpSettings settings, HttpApi api, InstantSource clock) {
    this.settings = settings;
    this.pages = api.pages();
    pages.forEach((path, page) -> {
      if (path.endsWith("/*")) {
        pagesBelow.put(path.substring(0, path.length() - 1), page);
      }
    });
    messages = api.messages();
    messageBody = BodyLimit.decimal(MessageHandler.BYTES_MAX + settings.produceBody().bytes());
    sites = api.sites();
    this.authenticator = api.authenticator();
    access = api.access();
    SqsAdapter adapter = api.sqs();
    sqs =
        adapter == null
            ? null
            : new SqsRoute(adapter, sites, authenticator, settings.produceBody(), access);
    this.clock = clock;
    date = new DateHeader(clock);
    memory = new ServerMemory(messages.isEmpty() ? "requests" : "peers", settings.bodyBytesMax());
    memoryWait = Collections.min(List.of(CallMemory.WAIT_MAX, settings.requestTimeout()));
  }

  /// Starts routing requests to these calls.
  void serve(Api calls) {
    Map<String, CallRoute<?, ?>> served = new HashMap<>();
    for (Call<?, ?> call : calls.calls()) {
      served.put(call.path(), new CallRoute<>(calls, call, settings));
    }
    api = calls;
    routes = Map.copyOf(served);
  }

  @Override
  public HttpSecurity security() {
    return security;
  }

  List<String> urgentPaths() {
    List<String> paths = new ArrayList<>(messages.keySet());
    paths.removeIf(path -> !(messages.get(path) instanceof MessageHandler.Urgent));
    if (!paths.isEmpty()) {
      paths.add(Frame.URGENT_PATH);
    }
    return paths;
  }

  int calls() {
    Api served = api;
    return served == null ? 0 : served.callsInFlight();
  }

  ServerMemory memory() {
    return memory;
  }

  DateHeader date() {
    return date;
  }

  void drain() {
    draining = true;
  }

  @Override
  public void route(ConnectionContext context, RoutingRequest request, RoutingResponse response) {
    Connection connection = (Connection) context;
    try (RequestMemory held = new RequestMemory(memory, memoryWait, connection::untimed);
        Exchange exchange =
            new Exchange(
                connection,
                request,
                response,
                clock.instant(),
                date,
                held,
                settings.writeTimeout(),
                () -> draining);
        MDC.MDCCloseable _ = traceForLog(exchange.header(Exchange.TRACE_PARENT))) {
      serve(exchange);
    } catch (CloseConnectionException | RequestException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("failed to send a response");
      throw new CloseConnectionException("failed to answer", e);
    }
  }

  /// Adds the request's trace to this thread's log lines. Returns null if there is no trace.
  static MDC.@Nullable MDCCloseable traceForLog(@Nullable String trace) {
    return trace == null ? null : MDC.putCloseable(Exchange.TRACE_PARENT.lowerCase(), trace);
  }

  private void serve(Exchange exchange) {
    Answer answer = answer(exchange).within(exchange.memory());
    if (!exchange.streaming()) {
      exchange.send(answer);
    } else if (answer.status().code() == Status.OK_200.code()) {
      exchange.endStream();
    } else {
      LOG.atWarn()
          .addKeyValue("path", exchange.path())
          .addKeyValue("status", answer.status().code())
          .log("a streamed list response failed partway; closing the connection");
      throw new CloseConnectionException("failed in the middle of an answer");
    }
  }

  private Answer answer(Exchange exchange) {
    BodyFormat accepted = BodyFormat.JSON;
    try {
      Optional<Answer> ofSqs = sqs == null ? Optional.empty() : sqs.answer(exchange);
      if (ofSqs.isPresent()) {
        return ofSqs.get();
      }
      boolean reads = exchange.has(Method.GET) || exchange.has(Method.HEAD);
      Page page = reads ? page(exchange.path()) : null;
      if (page != null && exchange.path().startsWith(HEALTH)) {
        return Answer.page(page.content(exchange));
      }
      String accept = exchange.list(HeaderNames.ACCEPT);
      BodyFormat wanted = AcceptHeader.preferred(accept, exchange.header(HeaderNames.CONTENT_TYPE));
      boolean plain = page != null && !exchange.path().startsWith(CALLS);
      accepted = wanted == null || plain ? BodyFormat.JSON : wanted;
      sites.checkAddress(exchange.address());
      sites.checkName(exchange.host());
      exchange.checkCertificate();
      if (page != null) {
        Answer answer = Answer.page(page.content(exchange));
        tell(exchange, null);
        return answer;
      }
      if (isEvent(exchange) && EventRoute.isValidation(exchange)) {
        return EventRoute.validation();
      }
      if (!exchange.has(Method.POST)) {
        throw refusal("http method '" + exchange.method() + "' not allowed; only POST");
      }
      if (accept != null && wanted == null && !isEvent(exchange)) {
        throw AcceptHeader.refusal(accept);
      }
      exchange.caller(authenticate(exchange));
      MessageHandler message = messages.get(exchange.path());
      if (message != null) {
        return message(message, exchange);
      }
      if (FrameLoop.isWantedBy(exchange)) {
        serveFrames(exchange);
      }
      Api served = api;
      if (served != null && isEvent(exchange)) {
        return EventRoute.answer(served, exchange, settings.produceBody());
      }
      return route(exchange.path()).answer(exchange, accepted);
    } catch (ReplyException e) {
      tell(exchange, e);
      return isEvent(exchange)
          ? EventRoute.answer(EventIntake.refusal(e))
          : Answer.refusal(e, accepted);
    } catch (CloseConnectionException | RequestException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      return failure(e, accepted, exchange.path());
    }
  }

  private Caller authenticate(Exchange exchange) {
    if (isEvent(exchange)) {
      return EventRoute.authenticate(exchange, authenticator, sites);
    }
    sites.checkSite(exchange);
    return authenticator.authenticate(exchange);
  }

  private CallRoute<?, ?> route(String path) {
    CallRoute<?, ?> route = routes.get(path);
    if (route == null) {
      throw Refusals.noSuchMethod(path);
    }
    return route;
  }

  /// Upgrades the connection, and returns only if this server's callers cannot send frames.
  ///
  /// @throws CloseConnectionException after the last frame
  private void serveFrames(Exchange upgrade) {
    String nonce = FrameLoop.nonce();
    FrameSigner signer = authenticator.frameSigner(upgrade, nonce).orElse(null);
    if (signer != null) {
      throw new FrameLoop(upgrade, signer, memory, clock, () -> draining).run(nonce, this::answer);
    }
  }

  private Answer answer(Frame frame, RequestContext context, RequestMemory held) {
    BodyFormat accepted =
        Objects.requireNonNullElse(AcceptHeader.preferred(frame.accept()), BodyFormat.JSON);
    try {
      MessageHandler message = messages.get(frame.path());
      if (message instanceof MessageHandler.Urgent) {
        held.exempt();
      }
      return message != null
          ? Answer.message(message.answer(context.caller(), frame.body().bytes(), held.call()))
          : route(frame.path()).answer(frame, accepted, context, held);
    } catch (ReplyException e) {
      return Answer.refusal(e, accepted);
    } catch (RuntimeException | Error e) {
      return failure(e, accepted, frame.path());
    }
  }

  private static boolean isEvent(Exchange exchange) {
    return exchange.path().startsWith(EventIntake.PATH);
  }

  private void tell(Exchange exchange, @Nullable ReplyException refusal) {
    access.answered(
        new AccessObserver.Event(
            exchange.path(),
            exchange.caller(),
            exchange.access(),
            exchange.address(),
            exchange.forwardedFor(),
            refusal));
  }

  private @Nullable Page page(String path) {
    Page page = pages.get(path);
    return page != null
        ? page
        : pagesBelow.entrySet().stream()
            .filter(entry -> path.startsWith(entry.getKey()))
            .findFirst()
            .map(Map.Entry::getValue)
            .orElse(null);
  }

  private Answer message(MessageHandler handler, Exchange exchange) {
    if (handler instanceof MessageHandler.Urgent) {
      exchange.memory().exempt();
    }
    Body body = exchange.readBody(messageBody);
    byte[] answer = handler.answer(exchange.caller(), body.exactBytes(), exchange.memory().call());
    return Answer.message(answer);
  }

  private static Answer failure(Throwable cause, BodyFormat accepted, String path) {
    LOG.atError().addKeyValue("path", path).setCause(cause).log("request failed");
    return Answer.refusal(internalError(), accepted);
  }

  static ReplyException internalError() {
    return new ReplyException(ReplyCode.INTERNAL_SERVICE_ERROR, "Internal Error");
  }

  private static ReplyException refusal(String message) {
    return new ReplyException(ReplyCode.BAD_REQUEST, message);
  }
}
