package io.querator.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.querator.client.Attempt.Failure;
import io.querator.client.Attempt.Kind;
import io.querator.client.Attempt.Success;
import io.querator.client.BoundedBody.TooLargeException;
import io.querator.client.QueratorException.Answer;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.Reply;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Sends a request once and says what became of it. Thread-safe; every method blocks its caller.
final class HttpTransport {
  private static final String PROTOBUF = "application/protobuf";
  private static final String CLOSED = "call ended; the client is closed";
  private static final Set<Integer> OF_GATEWAYS = Set.of(408, 429, 502, 503, 504);

  /// By these a proxy refuses a request instead of passing it on: too large, too many.
  private static final Set<Integer> NOT_PASSED_ON = Set.of(413, 429);

  private static final int FOREIGN_TEXT_CHARS = 200;

  /// Not virtual threads: those stand still while the program's own ones compute.
  private final ExecutorService executor =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("querator-http-", 1).factory());

  private final HttpClient http;
  private final long answerBytesMax;
  private final @Nullable ApiKey apiKey;

  /// Long polls that wait for their answer, by their bodies.
  private final Map<TrackedBody, CompletableFuture<?>> polls = new ConcurrentHashMap<>();

  private volatile boolean pollsEnded;

  HttpTransport(ClientSettings settings) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(settings.connectTimeout())
            .executor(executor);
    if (settings.tls() != null) {
      builder.sslContext(settings.tls());
    }
    this.http = builder.build();
    this.answerBytesMax = settings.answerBytesMax();
    this.apiKey = settings.apiKey();
  }

  /// @param uri where the node serves `call`
  <Q extends Message, A extends Message> Attempt<A> send(
      URI uri, Call<Q, A> call, Q request, Duration timeout) {
    TrackedBody body = new TrackedBody(request.toByteArray());
    HttpRequest post = request(uri).header("Content-Type", PROTOBUF).POST(body).build();
    return switch (exchange(post, body, timeout, call.answer() instanceof QueueLeaseResponse)) {
      case Success(var response) -> read(call.answer(), response);
      case Failure(var kind, var answer, var outcome, var cause) ->
          new Failure<>(kind, answer, outcome, cause);
    };
  }

  /// Gets a page as a message.
  ///
  /// @param answer the default instance of its type
  <A extends Message> Attempt<A> page(URI uri, A answer, Duration timeout) {
    HttpRequest get = request(uri).GET().build();
    return switch (exchange(get, new TrackedBody(new byte[0]), timeout, false)) {
      case Success(var response) -> read(answer, response);
      case Failure(var kind, var refusal, var outcome, var cause) ->
          new Failure<>(kind, refusal, outcome, cause);
    };
  }

  private HttpRequest.Builder request(URI uri) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).header("Accept", PROTOBUF);
    if (apiKey != null) {
      request.header("Authorization", "Bearer " + apiKey.text());
    }
    if (!TraceParent.current().isEmpty()) {
      request.header(TraceParent.HEADER, TraceParent.current());
    }
    return request;
  }

  /// The text of a health document, whatever its status.
  Attempt<String> health(URI uri, Duration timeout) {
    HttpRequest get = HttpRequest.newBuilder(uri).GET().build();
    return switch (exchange(get, new TrackedBody(new byte[0]), timeout, false)) {
      case Success(var response)
          when response.statusCode() == 200 || response.statusCode() == 503 ->
          new Success<>(new String(response.body(), StandardCharsets.UTF_8));
      case Success(var response) -> foreign(response);
      case Failure(var kind, var answer, var outcome, var cause) ->
          new Failure<>(kind, answer, outcome, cause);
    };
  }

  private Attempt<Response> exchange(
      HttpRequest request, TrackedBody body, Duration timeout, boolean poll) {
    CompletableFuture<Response> response = begin(request);
    if (poll) {
      polls.put(body, response);
      if (pollsEnded) {
        response.cancel(true);
      }
    }
    try {
      return new Success<>(response.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException e) {
      // A poll that is cancelled may fail, too, instead of being cancelled.
      return poll && pollsEnded
          ? ended(body, CLOSED, e)
          : failed(request, body, e.getCause() == null ? e : e.getCause());
    } catch (TimeoutException e) {
      return ended(body, "no answer from " + request.uri() + " within " + timeout, e);
    } catch (CancellationException e) {
      return ended(body, CLOSED, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ended(body, "call ended; its thread was interrupted", e);
    } finally {
      // Of no effect on an answer; else it closes the connection, by which the node learns that
      // nobody waits.
      response.cancel(true);
      polls.remove(body);
    }
  }

  private record Response(URI uri, int statusCode, HttpHeaders headers, byte[] body) {}

  /// Takes the answer from its body. The JDK completes its own future by the common pool, which a
  /// parallel stream of the program may keep busy for longer than a lease lasts.
  private CompletableFuture<Response> begin(HttpRequest request) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    CompletableFuture<?> exchange =
        http.sendAsync(
            request,
            head -> {
              BoundedBody body = new BoundedBody(answerBytesMax);
              var _ =
                  body.getBody()
                      .thenAccept(bytes ->
                          response.complete(
                              new Response(
                                  request.uri(), head.statusCode(), head.headers(), bytes)));
              return body;
            });
    var _ =
        exchange.whenComplete((_, failure) -> {
          if (failure != null) {
            response.completeExceptionally(failure);
          }
        });
    var _ =
        response.whenComplete((_, _) -> {
          if (response.isCancelled()) {
            exchange.cancel(true);
          }
        });
    return response;
  }

  private static <T> Failure<T> failed(HttpRequest request, TrackedBody body, Throwable cause) {
    boolean connected =
        !(cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException);
    Outcome outcome = connected && body.stop() ? Outcome.UNKNOWN : Outcome.NOT_EXECUTED;
    String reason =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    Answer answer = Answer.none("no answer from " + request.uri() + ": " + reason);
    Kind kind = cause instanceof TooLargeException ? Kind.FINAL : Kind.UNREACHABLE;
    return new Failure<>(kind, answer, outcome, cause);
  }

  private static <T> Failure<T> ended(TrackedBody body, String message, Exception cause) {
    Outcome outcome = body.stop() ? Outcome.UNKNOWN : Outcome.NOT_EXECUTED;
    return new Failure<>(Kind.FINAL, Answer.none(message), outcome, cause);
  }

  /// @param type the default instance of the answer's type
  private static <A extends Message> Attempt<A> read(A type, Response response) {
    if (!isProtobuf(response)) {
      return foreign(response);
    }
    try {
      if (response.statusCode() != ReplyCode.OK.code()) {
        return refused(response.statusCode(), Reply.parseFrom(response.body()));
      }
      // The parser of a message's default instance makes messages of its type.
      @SuppressWarnings("unchecked")
      A answer = (A) type.getParserForType().parseFrom(response.body());
      return new Success<>(answer);
    } catch (InvalidProtocolBufferException e) {
      Answer answer = new Answer(response.statusCode(), "unreadable answer", Map.of());
      return new Failure<>(Kind.FINAL, answer, Outcome.UNKNOWN, e);
    }
  }

  private static <A> Failure<A> refused(int status, Reply reply) {
    Answer answer = new Answer(status, reply.getMessage(), reply.getDetailsMap());
    return switch (ReplyCode.of(status).orElse(ReplyCode.INTERNAL_SERVICE_ERROR)) {
      case RETRY_REQUEST -> {
        // A node that says nothing about it belongs to an older service: be careful.
        String outcome = reply.getDetailsOrDefault(Outcome.DETAIL, Outcome.UNKNOWN.text());
        yield new Failure<>(Kind.BUSY, answer, Outcome.of(outcome).orElse(Outcome.UNKNOWN), null);
      }
      case REQUEST_FAILED -> {
        Optional<RefusalCode> why = RefusalCode.of(reply.getDetailsMap(), reply.getMessage());
        Kind kind = why.equals(Optional.of(RefusalCode.STOPPING)) ? Kind.BUSY : Kind.FINAL;
        yield new Failure<>(kind, answer, Outcome.NOT_EXECUTED, null);
      }
      case BAD_REQUEST, UNAUTHORIZED, FORBIDDEN, CLIENT_CONTENT_ERROR, NOT_IMPLEMENTED ->
          new Failure<>(Kind.FINAL, answer, Outcome.NOT_EXECUTED, null);
      case OK, INTERNAL_SERVICE_ERROR -> new Failure<>(Kind.FINAL, answer, Outcome.UNKNOWN, null);
    };
  }

  /// An answer that no node has given: from a proxy, or from another service.
  private static <A> Failure<A> foreign(Response response) {
    String text = new String(response.body(), StandardCharsets.UTF_8);
    String start = text.substring(0, Math.min(text.length(), FOREIGN_TEXT_CHARS));
    String message = "unexpected answer from " + response.uri() + ": " + start;
    Kind kind = OF_GATEWAYS.contains(response.statusCode()) ? Kind.BUSY : Kind.FINAL;
    Outcome outcome =
        NOT_PASSED_ON.contains(response.statusCode()) ? Outcome.NOT_EXECUTED : Outcome.UNKNOWN;
    return new Failure<>(kind, new Answer(response.statusCode(), message, Map.of()), outcome, null);
  }

  private static boolean isProtobuf(Response response) {
    return response.headers().firstValue("Content-Type").orElse("").startsWith(PROTOBUF);
  }

  /// Ends the long polls that wait, and any that begins.
  void endPolls() {
    pollsEnded = true;
    polls.values().forEach(poll -> poll.cancel(true));
  }

  /// Ends whatever is still under way, and the threads; waits for that no longer than `timeout`.
  void close(Duration timeout) {
    http.shutdownNow();
    try {
      // Calls that are ended learn it from the executor's threads: those are ended last.
      boolean _ = http.awaitTermination(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      executor.shutdownNow();
    }
  }
}
