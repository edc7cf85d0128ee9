package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.internal.values.Json;
import java.nio.ByteBuffer;

/// Reads payloads as a type. Any parser fits, such as Protobuf's `Order::parseFrom`, or `bytes ->
/// mapper.readValue(bytes, Order.class)`.
@FunctionalInterface
public interface Codec<T> {
  /// @throws Exception if the payload is invalid, which rejects the item with that reason
  T decode(byte[] payload) throws Exception;

  /// The payload as it is.
  static Codec<byte[]> bytes() {
    return payload -> payload;
  }

  /// Text in UTF-8.
  static Codec<String> text() {
    return payload -> UTF_8.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
  }

  /// JSON, read by Jackson. Fields that `type` does not have are ignored. A fraction for an integer
  /// field is refused, and so is an object that has none of the fields of a record.
  static <T> Codec<T> json(Class<T> type) {
    return Json.codec(type);
  }
}
