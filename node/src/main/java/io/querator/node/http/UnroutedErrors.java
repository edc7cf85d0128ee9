package io.querator.node.http;

import io.helidon.http.DirectHandler;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.ServerRequestHeaders;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Formats Helidon's own errors, such as for malformed HTTP, as API error responses.
final class UnroutedErrors implements DirectHandler {
  private static final Logger LOG = LoggerFactory.getLogger(UnroutedErrors.class);
  private static final int DETAIL_LENGTH_MAX = 200;

  private static final Status URI_TOO_LONG = Status.create(414, "URI Too Long");
  private static final Reply LONG_REQUEST_LINE =
      Reply.newBuilder()
          .setCode(URI_TOO_LONG.code())
          .setCodeText(URI_TOO_LONG.reasonPhrase())
          .setMessage(
              "http request is invalid; the request line must be shorter than '%d' bytes"
                  .formatted(Endpoint.REQUEST_LINE_BYTES_MAX))
          .build();

  private final DateHeader date;

  UnroutedErrors(DateHeader date) {
    this.date = date;
  }

  @Override
  public TransportResponse handle(
      TransportRequest request,
      EventType event,
      Status status,
      ServerResponseHeaders headers,
      String message) {
    LOG.atDebug()
        .addKeyValue("status", status.code())
        .addKeyValue("detail", message)
        .log("request refused");
    Answer answer =
        status.code() == URI_TOO_LONG.code()
            ? Answer.reply(URI_TOO_LONG, LONG_REQUEST_LINE)
            : Answer.refusal(refusal(status, message), accepted(request.headers()));
    return TransportResponse.builder()
        .status(answer.status())
        .header(date.now())
        .header(answer.contentType())
        .header(HeaderValues.X_CONTENT_TYPE_OPTIONS_NOSNIFF)
        .keepAlive(false)
        .entity(answer.bytes())
        .build();
  }

  private static ReplyException refusal(Status status, String message) {
    return switch (status.code()) {
      case 503 -> Refusals.overloaded();
      case 505 ->
          new ReplyException(
              ReplyCode.BAD_REQUEST, "http request is invalid; only HTTP/1.1 is supported");
      case 500 -> // A malformed HTTP method. The dispatcher's own failures never get here.
          new ReplyException(ReplyCode.BAD_REQUEST, "http request is invalid; it cannot be parsed");
      default ->
          new ReplyException(
              ReplyCode.BAD_REQUEST, "http request is invalid; " + firstLine(message));
    };
  }

  private static BodyFormat accepted(ServerRequestHeaders headers) {
    String accept =
        headers.contains(HeaderNames.ACCEPT) ? headers.get(HeaderNames.ACCEPT).get() : null;
    BodyFormat accepted =
        AcceptHeader.preferred(accept, headers.value(HeaderNames.CONTENT_TYPE).orElse(null));
    return accepted == null ? BodyFormat.JSON : accepted;
  }

  private static String firstLine(String message) {
    if (message == null || message.isBlank()) {
      return "it cannot be parsed";
    }
    int end = message.indexOf('\n');
    String line = end < 0 ? message : message.substring(0, end);
    return line.substring(0, Math.min(line.length(), DETAIL_LENGTH_MAX)).strip();
  }
}
