package io.querator.node.http;

import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.codec.Encoded;
import io.querator.api.codec.MessageCodec;
import io.querator.api.codec.Writable;
import io.querator.client.Outcome;
import io.querator.client.Placement;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import io.querator.node.memory.RequestMemory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// An HTTP response.
///
/// @param headers besides `Content-Type`
record Answer(Status status, Header contentType, Writable body, List<Header> headers) {
  private static final MessageCodec<Reply> REPLY = MessageCodec.of(Reply.getDefaultInstance());
  private static final HeaderName NODE = HeaderNames.create(Placement.NODE_HEADER);
  private static final HeaderName OWNER = HeaderNames.create(Placement.OWNER_HEADER);
  private static final HeaderName NEXT_KEY = HeaderNames.create(Placement.NEXT_KEY_HEADER);
  private static final HeaderName WARNING = HeaderNames.create("Querator-Warning");
  private static final Header BINARY =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "application/octet-stream");

  /// RFC 9110 section 11.6.1 requires this header in every 401 response.
  private static final List<Header> BEARER =
      List.of(HeaderValues.createCached(HeaderNames.WWW_AUTHENTICATE, "Bearer"));

  private static final Map<ReplyCode, Status> STATUSES = new EnumMap<>(ReplyCode.class);

  static {
    for (ReplyCode code : ReplyCode.values()) {
      STATUSES.put(
          code, code == ReplyCode.OK ? Status.OK_200 : Status.create(code.code(), code.text()));
    }
  }

  private Answer(Status status, Header contentType, Writable body) {
    this(status, contentType, body, List.of());
  }

  static Answer success(Writable body, BodyFormat accepted, RequestContext context) {
    Placement placement = context.placement();
    List<Header> headers = new ArrayList<>();
    if (!placement.node().isEmpty()) {
      headers.add(HeaderValues.create(NODE, placement.node()));
    }
    if (!placement.owner().isEmpty()) {
      headers.add(HeaderValues.create(OWNER, placement.owner()));
    }
    if (!context.nextKey().isEmpty()) {
      headers.add(HeaderValues.create(NEXT_KEY, context.nextKey()));
    }
    if (!context.warning().isEmpty()) {
      headers.add(HeaderValues.create(WARNING, context.warning()));
    }
    return new Answer(Status.OK_200, accepted.header(), body, headers);
  }

  static Answer refusal(ReplyException refusal, BodyFormat accepted) {
    return new Answer(
        status(refusal.code()),
        accepted.header(),
        accepted.encode(REPLY, refusal.reply()),
        refusal.code() == ReplyCode.UNAUTHORIZED ? BEARER : List.of());
  }

  /// A reply in JSON, whose status need not be one of the API's own.
  static Answer reply(Status status, Reply reply) {
    return new Answer(
        status,
        BodyFormat.JSON.header(),
        BodyFormat.JSON.encode(REPLY, reply),
        status.code() == ReplyCode.UNAUTHORIZED.code() ? BEARER : List.of());
  }

  static Answer message(byte[] bytes) {
    return new Answer(Status.OK_200, BINARY, new Encoded(bytes, bytes.length));
  }

  static Answer page(Page.Content page) {
    return of(
        page.status(), page.type(), new Encoded(page.body(), page.body().length), page.headers());
  }

  static Answer of(int status, String contentType, Writable body, Map<String, String> headers) {
    return new Answer(
        Status.create(status),
        HeaderValues.create(HeaderNames.CONTENT_TYPE, contentType),
        body,
        headers.entrySet().stream()
            .map(header -> HeaderValues.create(header.getKey(), header.getValue()))
            .toList());
  }

  /// Returns a copy of a small body.
  byte[] bytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(body.length());
    try {
      body.writeTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return bytes.toByteArray();
  }

  /// Returns this answer if there is memory to hold it until it has been sent, and otherwise a
  /// refusal.
  Answer within(RequestMemory memory) {
    if (memory.holdResponse(body)) {
      return this;
    }
    ReplyException refusal =
        ReplyException.retry(RefusalCode.OVERLOADED, Refusals.overloaded().text(), Outcome.UNKNOWN);
    boolean isBinary =
        contentType.equals(BINARY) || contentType.equals(BodyFormat.PROTOBUF.header());
    return refusal(refusal, isBinary ? BodyFormat.PROTOBUF : BodyFormat.JSON);
  }

  static Status status(ReplyCode code) {
    Status status = STATUSES.get(code);
    if (status == null) {
      throw new IllegalStateException("no HTTP status for " + code);
    }
    return status;
  }
}
