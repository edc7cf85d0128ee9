package io.querator.connectors.sqs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.queue.QueueDirectory;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers requests of the Amazon SQS protocol by making native calls. It keeps no state, and is
/// thread-safe.
///
/// A request passes these steps: the checks of its origin, authentication, decoding into
/// [Parameters], and its action (see [Actions]). For example, `SendMessage` looks up the queue's
/// settings, validates the message, calls `queue.produce`, and returns the message's id and MD5.
public final class SqsAdapter {
  private static final Logger log = LoggerFactory.getLogger(SqsAdapter.class);

  private static final String TARGET_PREFIX = "AmazonSQS.";
  private static final String FORM_TYPE = "application/x-www-form-urlencoded";
  private static final RequestBody NO_BODY = new RequestBody(new byte[0], 0, null);

  private final SqsAuthenticator authenticator;
  private final Supplier<Backend> backend;
  private final Observer observer;

  /// What the adapter needs from a node that is serving.
  public record Backend(Api api, QueueDirectory queues, SqsSettings settings) {}

  /// Receives every answered SQS request, for metrics. It must be quick and must not throw.
  @FunctionalInterface
  public interface Observer {
    /// @param action the name of an SQS action, or `unknown`
    /// @param code the error code, or `OK`
    void answered(String action, String code);
  }

  /// @param backend throws a [ReplyException] while the node is starting or stopping
  public SqsAdapter(SqsAuthenticator authenticator, Supplier<Backend> backend, Observer observer) {
    this.authenticator = authenticator;
    this.backend = backend;
    this.observer = observer;
  }

  /// Whether a request with this path may be an SQS call. Clients may post to a queue URL of any
  /// form, so only the paths of native calls are excluded.
  public static boolean servesPath(String path) {
    return !path.startsWith("/v1/");
  }

  /// Answers a request whose path [#servesPath] accepts. It may block for a long poll.
  ///
  /// @return empty if the request is not an SQS call, and does not have the path of a queue
  public Optional<SqsResponse> answer(SqsRequest request) {
    SqsResponse response = new Exchange(request).answer();
    return response == null && Addresses.isQueuePath(request.path())
        ? Optional.of(Protocol.unknownOperation())
        : Optional.ofNullable(response);
  }

  /// One request on its way through the adapter.
  private final class Exchange {
    private final SqsRequest request;
    private final boolean post;
    private final Protocol protocol;
    private String action = "";
    private @Nullable RequestBody body;
    private @Nullable String form;

    Exchange(SqsRequest request) {
      this.request = request;
      post = request.method().equals("POST");
      String target = post ? request.header("X-Amz-Target") : null;
      if (target != null && target.startsWith(TARGET_PREFIX)) {
        protocol = Protocol.JSON;
        action = target.substring(TARGET_PREFIX.length());
      } else {
        protocol = Protocol.QUERY;
      }
    }

    /// Returns null if the request names no action.
    @Nullable SqsResponse answer() {
      boolean queryHasAction =
          (post || request.method().equals("GET")) && QueryForm.hasAction(request.query());
      if (protocol == Protocol.QUERY && !queryHasAction && !hasForm()) {
        return null;
      }
      try {
        return admit();
      } catch (ReplyException e) {
        request.refused(Caller.ANYONE, null, e);
        return failure(translate(e));
      } catch (SqsException e) {
        return failure(e);
      }
    }

    private @Nullable SqsResponse admit() {
      request.checkOrigin();
      boolean signed = request.isSigned();
      if (!post && !signed) {
        // An image on any web page can make a browser send a GET. The browser may add a proxy's
        // credentials, but never a signature.
        throw new ReplyException(
            ReplyCode.FORBIDDEN,
            RefusalCode.FOREIGN_SITE,
            "access denied; a GET request must be signed; sign it or use POST");
      }
      if (protocol == Protocol.QUERY && !signed && !QueryForm.hasAction(form())) {
        return null;
      }
      Backend serving = backend.get();
      Caller caller = authenticator.claim(request).verify(body());
      Parameters parameters;
      if (protocol == Protocol.JSON) {
        parameters = Parameters.ofJson(body());
      } else {
        parameters = QueryForm.read(form());
        if (!parameters.tree().has("Action")) {
          return null;
        }
        action = parameters.required("Action");
      }
      return execute(new Session(serving, request, caller), parameters);
    }

    private SqsResponse execute(Session session, Parameters parameters) {
      try {
        Actions.Handler handler = Actions.named(action);
        SqsResponse response = protocol.success(action, handler.handle(session, parameters));
        observer.answered(action, "OK");
        return response;
      } catch (ReplyException e) {
        return failure(translate(e));
      } catch (SqsException e) {
        return failure(e);
      } catch (RuntimeException e) {
        log.atError().addKeyValue("action", action).setCause(e).log("an SQS request failed");
        return failure(SqsError.INTERNAL_ERROR.because("Internal Error"));
      }
    }

    private boolean hasForm() {
      String type = request.header("Content-Type");
      if (type == null) {
        return post && (request.path().equals("/") || Addresses.isQueuePath(request.path()));
      }
      return post && type.regionMatches(true, 0, FORM_TYPE, 0, FORM_TYPE.length());
    }

    /// The parameters in the URL and in the body, with one character for each byte.
    private String form() {
      if (form == null) {
        // Content-Type need not be signed, so it must not decide whether the body is ignored.
        if (!hasForm() && body().length() > 0) {
          throw SqsException.invalid("The body of a Query request must be " + FORM_TYPE + ".");
        }
        form = request.query() + "&" + new String(body().bytes(), 0, body().length(), ISO_8859_1);
      }
      return form;
    }

    private RequestBody body() {
      if (body == null) {
        body = post ? request.readBody() : NO_BODY;
      }
      return body;
    }

    private SqsException translate(ReplyException refusal) {
      return NativeErrors.translate(refusal, request.header("Authorization") != null);
    }

    private SqsResponse failure(SqsException failure) {
      observer.answered(Actions.exists(action) ? action : "unknown", failure.error().code());
      return protocol.error(failure);
    }
  }
}
