package io.querator.connectors.webhook;

import io.querator.api.Api;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.work.IdempotencyKey;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.storage.url.PercentEncoding;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Handles `POST /v1/events/<queue name>`, which adds one CloudEvent to a queue. Thread-safe.
///
/// Senders such as Knative decide by the usual HTTP statuses whether to repeat an event, and would
/// drop it after a 454. This route therefore translates the API's own statuses.
public record EventIntake(Api api) {
  /// What the route's paths begin with.
  public static final String PATH = "/v1/events/";

  private static final Pattern STRUCTURED =
      Pattern.compile("(?i)application/cloudevents\\+json\\s*(;.*)?");
  private static final Pattern OTHER_FORMAT = Pattern.compile("(?i)application/cloudevents.*");

  /// Senders give up after some seconds themselves.
  private static final String TIMEOUT = "30s";

  /// @param headers of the request, by their lower-case names
  /// @param body reads the body, and throws a [ReplyException] with 400 if it is too large
  /// @return a reply whose code is the HTTP status: 202, or that of an error
  public Reply accept(
      String path, Map<String, String> headers, Supplier<byte[]> body, RequestContext context) {
    String type = headers.getOrDefault("content-type", "");
    boolean structured = STRUCTURED.matcher(type).matches();
    boolean compressed =
        !headers.getOrDefault("content-encoding", "identity").equalsIgnoreCase("identity");
    if (compressed || (!structured && OTHER_FORMAT.matcher(type).matches())) {
      return Reply.newBuilder()
          .setCode(415)
          .setMessage(
              "event is invalid; send one uncompressed event, in binary mode or as application/cloudevents+json")
          .build();
    }
    AtomicBoolean isRead = new AtomicBoolean();
    Supplier<QueueProduceRequest> reader =
        () -> {
          byte[] bytes = body.get();
          isRead.set(true);
          return request(
              path,
              structured ? IncomingEvent.structured(bytes) : IncomingEvent.binary(headers, bytes));
        };
    try {
      api.readAndCall(Call.QUEUE_PRODUCE, reader, context.withIdempotencyKey(null));
    } catch (ReplyException e) {
      if (!IdempotencyKey.isReused(e)) {
        return e.code() == ReplyCode.BAD_REQUEST && !isRead.get() ? with(413, e) : refusal(e);
      }
    }
    return Reply.newBuilder().setCode(202).build();
  }

  private static QueueProduceRequest request(String path, IncomingEvent event) {
    return QueueProduceRequest.newBuilder()
        .setQueueName(queueName(path))
        .setRequestTimeout(TIMEOUT)
        .setIdempotencyKey(event.idempotencyKey())
        .addItems(event.item())
        .build();
  }

  private static String queueName(String path) {
    try {
      return PercentEncoding.decode(path.substring(PATH.length()));
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid("queue name is invalid; the path is not percent-encoded UTF-8");
    }
  }

  /// Translates an error of the API.
  public static Reply refusal(ReplyException error) {
    if (error.code() == ReplyCode.RETRY_REQUEST || error.code() == ReplyCode.REQUEST_FAILED) {
      return with(503, error);
    }
    return error.why().equals(Optional.of(RefusalCode.NO_QUEUE)) ? with(404, error) : error.reply();
  }

  private static Reply with(int status, ReplyException error) {
    return error.reply().toBuilder().setCode(status).clearCodeText().build();
  }
}
