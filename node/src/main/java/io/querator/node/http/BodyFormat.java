package io.querator.node.http;

import com.google.protobuf.Message;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.querator.api.ReplyException;
import io.querator.api.codec.Decoded;
import io.querator.api.codec.Encoded;
import io.querator.api.codec.Hint;
import io.querator.api.codec.ListCodec;
import io.querator.api.codec.ListGate;
import io.querator.api.codec.ListWriter;
import io.querator.api.codec.MessageCodec;
import io.querator.client.ReplyCode;
import io.querator.client.release.AddedFields;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The encoding of a body.
@SuppressWarnings("ImmutableEnumChecker") // Helidon's cached headers do not change
enum BodyFormat {
  JSON("application/json"),
  PROTOBUF("application/protobuf");

  private static final Hint JSON_BODY =
      new Hint(
          "Content-Type",
          "the body is JSON, and the header must say so; curl -d and others call it a form unless"
              + " told otherwise",
          "application/json");

  private final String type;
  private final Header header;

  BodyFormat(String type) {
    this.type = type;
    this.header = HeaderValues.createCached(HeaderNames.CONTENT_TYPE, type);
  }

  /// `Content-Type` of an answer.
  Header header() {
    return header;
  }

  /// The encoding of a request.
  ///
  /// @param contentType the header's value, or null if it is missing
  /// @throws ReplyException with 455 if the content type is not supported
  static BodyFormat ofRequest(@Nullable String contentType) {
    BodyFormat format = contentType == null ? JSON : named(contentType);
    if (format == null) {
      throw new ReplyException(
          ReplyCode.CLIENT_CONTENT_ERROR,
          "Content-Type header '"
              + contentType
              + "' is invalid format or unrecognized content type",
          JSON_BODY.details());
    }
    return format;
  }

  /// @param contentEncoding the header's value, or null if it is missing
  /// @throws ReplyException with 455 if the body is compressed
  static void checkEncoding(@Nullable String contentEncoding) {
    if (contentEncoding != null && !contentEncoding.strip().equalsIgnoreCase("identity")) {
      throw new ReplyException(
          ReplyCode.CLIENT_CONTENT_ERROR,
          "Content-Encoding header '"
              + contentEncoding
              + "' is not supported; send the body uncompressed, without this header");
    }
  }

  /// Returns the format of a header's first media range, or null if it is not supported.
  static @Nullable BodyFormat named(String header) {
    if (header.equals(JSON.type)) {
      return JSON;
    }
    if (header.equals(PROTOBUF.type)) {
      return PROTOBUF;
    }
    String type = firstRange(header).strip().toLowerCase(Locale.ROOT);
    return switch (type) {
      case "", "*/*", "application/*", "application/json" -> JSON;
      case "application/protobuf" -> PROTOBUF;
      default -> AddedFields.isContentType(type) ? PROTOBUF : null;
    };
  }

  /// The text before the first `;` or `,`.
  static String firstRange(String header) {
    for (int i = 0; i < header.length(); i++) {
      char c = header.charAt(i);
      if (c == ';' || c == ',') {
        return header.substring(0, i);
      }
    }
    return header;
  }

  <M extends Message> Decoded<M> decode(MessageCodec<M> codec, Body body, ListGate gate) {
    return switch (this) {
      case JSON -> codec.decodeJson(body.bytes(), body.length(), gate);
      case PROTOBUF -> codec.decodeProtobuf(body.bytes(), body.length(), gate);
    };
  }

  <M extends Message> Encoded encode(MessageCodec<M> codec, M message) {
    return switch (this) {
      case JSON -> codec.encodeJson(message);
      case PROTOBUF -> codec.encodeProtobuf(message);
    };
  }

  <E extends Message> ListWriter<E> write(ListCodec<E> codec) {
    return switch (this) {
      case JSON -> codec.json();
      case PROTOBUF -> codec.protobuf();
    };
  }
}
