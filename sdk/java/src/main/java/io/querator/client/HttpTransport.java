package io.querator.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.querator.client.Attempt.Failure;
import io.querator.client.Attempt.Kind;
import io.querator.client.Attempt.Success;
import io.querator.client.Owners.Route;
import io.querator.client.QueratorException.Answer;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.Reply;
import io.querator.client.release.AddedFields;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends a request once and classifies the result. Thread-safe and blocking.
final class HttpTransport {
  private static final String PROTOBUF = "application/protobuf";
  private static final String USER_AGENT = "User-Agent";
  private static final String AGENT = "querator-java/0.9.0";
  private static final String NODE = Placement.NODE_HEADER.toLowerCase(Locale.ROOT);
  private static final String OWNER = Placement.OWNER_HEADER.toLowerCase(Locale.ROOT);
  private static final String NEXT_KEY = Placement.NEXT_KEY_HEADER.toLowerCase(Locale.ROOT);
  private static final String CLOSED = "call ended; the client is closed";
  private static final Set<Integer> OF_GATEWAYS = Set.of(408, 429, 502, 503, 504);

  /// With these statuses, a proxy rejects a request without forwarding it.
  private static final Set<Integer> NOT_PASSED_ON = Set.of(413, 429);

  private static final int FOREIGN_TEXT_CHARS = 200;

  /// Previous release: without `fields=all`, its nodes delete a queue that has items.
  private static final String ACCEPT = PROTOBUF + ";fields=all";

  private final HttpSender sender;
  private final long answerBytesMax;
  private final @Nullable ApiKey apiKey;

  /// Long polls that wait for their answer.
  private final Set<Exchange> polls = ConcurrentHashMap.newKeySet();

  private volatile boolean pollsEnded;

  HttpTransport(ClientSettings settings) {
    this.sender = new HttpSender(settings.connectTimeout(), settings.tls(), settings.httpClient());
    this.answerBytesMax = settings.answerBytesMax();
    this.apiKey = settings.apiKey();
  }

  <Q extends Message, A extends Message> Attempt<A> send(
      Route route, Call<Q, A> call, Q request, Duration timeout) {
    URI uri = route.endpoint().at(call.path());
    Map<String, String> headers = headers();
    if (!route.key().isEmpty()) {
      headers.put(Placement.ROUTE_HEADER, route.key());
    }
    Optional<String> added = AddedFields.CURRENT.usedBy(request);
    String type = added.isPresent() ? AddedFields.CONTENT_TYPE : PROTOBUF;
    headers.put("Content-Type", type);
    Attempt<A> attempt =
        exchange(
            Request.to(uri, headers, request.toByteArray(), answerBytesMax),
            timeout,
            call.answer() instanceof QueueLeaseResponse,
            response -> read(call.answer(), uri, response));
    return added.isPresent() && refusesContentType(attempt, type) ? tooOld(added.get()) : attempt;
  }

  private static boolean refusesContentType(Attempt<?> attempt, String type) {
    return attempt instanceof Failure<?> failure
        && failure.answer().code() == ReplyCode.CLIENT_CONTENT_ERROR.code()
        && failure.answer().message().contains(type);
  }

  /// The refusal that a new node gives while an older node is in its cluster.
  private static <A> Failure<A> tooOld(String field) {
    return refused(
        ReplyCode.BAD_REQUEST.code(),
        Reply.newBuilder()
            .setMessage(field + " cannot be used; a node of the cluster is too old")
            .putDetails(RefusalCode.DETAIL, RefusalCode.TOO_OLD.text())
            .build());
  }

  /// Sends a GET request.
  ///
  /// @param answer the default instance of the response message
  <A extends Message> Attempt<A> page(URI uri, A answer, Duration timeout) {
    Request get = Request.to(uri, headers(), null, answerBytesMax);
    return exchange(get, timeout, false, response -> read(answer, uri, response));
  }

  private Map<String, String> headers() {
    Map<String, String> headers = new HashMap<>();
    headers.put(USER_AGENT, AGENT);
    headers.put("Accept", ACCEPT);
    if (apiKey != null) {
      headers.put("Authorization", "Bearer " + apiKey.text());
    }
    if (!TraceParent.current().isEmpty()) {
      headers.put(TraceParent.HEADER, TraceParent.current());
    }
    return headers;
  }

  /// The text of a health document, whatever its status.
  Attempt<String> health(URI uri, Duration timeout) {
    return exchange(
        Request.to(uri, Map.of(USER_AGENT, AGENT), null, answerBytesMax),
        timeout,
        false,
        response ->
            response.status() == 200 || response.status() == 503
                ? new Success<>(
                    new String(response.body(), StandardCharsets.UTF_8), Placement.UNKNOWN)
                : foreign(uri, response));
  }

  private <A> Attempt<A> exchange(
      Request request, Duration timeout, boolean poll, Function<Response, Attempt<A>> reader) {
    Exchange exchange = new Exchange(timeout);
    if (poll) {
      polls.add(exchange);
      if (pollsEnded) {
        exchange.cancel();
      }
    }
    try {
      Response response = sender.send(request, exchange);
      if (response.truncated()) {
        String problem = "answer is larger than " + answerBytesMax + " bytes";
        return failure(Kind.FINAL, exchange, noAnswer(request) + ": " + problem, null);
      }
      return reader.apply(response);
    } catch (IOException e) {
      String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
      if (HttpSender.isUntrusted(e)) {
        String message = noAnswer(request) + ": its certificate cannot be verified: " + reason;
        return new Failure<>(Kind.UNTRUSTED, Answer.none(message), Outcome.NOT_EXECUTED, e);
      }
      return failure(Kind.UNREACHABLE, exchange, noAnswer(request) + ": " + reason, e);
    } catch (TimeoutException e) {
      return failure(Kind.FINAL, exchange, noAnswer(request) + " within " + timeout, e);
    } catch (CancellationException e) {
      return failure(Kind.FINAL, exchange, CLOSED, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return failure(Kind.FINAL, exchange, "call ended; its thread was interrupted", e);
    } finally {
      polls.remove(exchange);
    }
  }

  private static String noAnswer(Request request) {
    return "no answer from " + request.url();
  }

  private static <T> Failure<T> failure(
      Kind kind, Exchange exchange, String message, @Nullable Exception cause) {
    Outcome outcome = exchange.wasSent() ? Outcome.UNKNOWN : Outcome.NOT_EXECUTED;
    return new Failure<>(kind, Answer.none(message), outcome, cause);
  }

  /// @param type the default instance of the answer's type
  private static <A extends Message> Attempt<A> read(A type, URI uri, Response response) {
    if (!response.header("content-type").startsWith(PROTOBUF)) {
      return foreign(uri, response);
    }
    try {
      if (response.status() != ReplyCode.OK.code()) {
        return refused(response.status(), Reply.parseFrom(response.body()));
      }
      // The parser of a message's default instance makes messages of its type.
      @SuppressWarnings("unchecked")
      A answer = (A) type.getParserForType().parseFrom(response.body());
      Placement placement = new Placement(response.header(NODE), response.header(OWNER));
      return new Success<>(answer, placement, response.header(NEXT_KEY));
    } catch (InvalidProtocolBufferException e) {
      Answer answer = new Answer(response.status(), "unreadable answer", Map.of(), false);
      return new Failure<>(Kind.FINAL, answer, Outcome.UNKNOWN, e);
    }
  }

  static <A> Failure<A> refused(int status, Reply reply) {
    Answer answer = new Answer(status, reply.getMessage(), reply.getDetailsMap(), true);
    return switch (ReplyCode.of(status).orElse(ReplyCode.INTERNAL_SERVICE_ERROR)) {
      case RETRY_REQUEST -> {
        String outcome = reply.getDetailsOrDefault(Outcome.DETAIL, Outcome.UNKNOWN.text());
        yield new Failure<>(Kind.BUSY, answer, Outcome.of(outcome).orElse(Outcome.UNKNOWN), null);
      }
      case REQUEST_FAILED -> {
        Optional<RefusalCode> why = RefusalCode.of(reply.getDetailsMap());
        Kind kind = why.equals(Optional.of(RefusalCode.STOPPING)) ? Kind.BUSY : Kind.FINAL;
        yield new Failure<>(kind, answer, Outcome.NOT_EXECUTED, null);
      }
      case BAD_REQUEST, UNAUTHORIZED, FORBIDDEN, CLIENT_CONTENT_ERROR, NOT_IMPLEMENTED ->
          new Failure<>(Kind.FINAL, answer, Outcome.NOT_EXECUTED, null);
      case OK, INTERNAL_SERVICE_ERROR -> new Failure<>(Kind.FINAL, answer, Outcome.UNKNOWN, null);
    };
  }

  /// Classifies a response that came from a proxy or another service instead of a node.
  private static <A> Failure<A> foreign(URI uri, Response response) {
    String text = new String(response.body(), StandardCharsets.UTF_8);
    String start = text.substring(0, Math.min(text.length(), FOREIGN_TEXT_CHARS));
    String message = "unexpected answer from " + uri + ": " + start;
    Kind kind = OF_GATEWAYS.contains(response.status()) ? Kind.BUSY : Kind.FINAL;
    Outcome outcome =
        NOT_PASSED_ON.contains(response.status()) ? Outcome.NOT_EXECUTED : Outcome.UNKNOWN;
    return new Failure<>(
        kind, new Answer(response.status(), message, Map.of(), false), outcome, null);
  }

  /// Cancels all current and future long polls.
  void endPolls() {
    pollsEnded = true;
    polls.forEach(Exchange::cancel);
  }

  /// Ends the calls that are still in flight, and closes the connections.
  void close() {
    sender.close();
  }
}
