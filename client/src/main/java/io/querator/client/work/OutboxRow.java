package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.opentelemetry.context.Context;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueProduceItem;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of a row in the outbox table. Insert them in your own transaction, and the item is
/// added to its queue if and only if that transaction commits.
///
/// ```java
/// OutboxRow row = OutboxRow.of("receipts", NewItem.json(receipt).kind("receipt"));
/// jdbc.update(
///     "INSERT INTO querator_outbox (queue, kind, payload, options) VALUES (?, ?, ?, ?)",
///     row.queue(), row.kind(), row.payload(), row.options());
/// ```
///
/// @param kind null if the item has none
/// @param payload null if the payload is binary, in which case `options` contains it
/// @param options a JSON object with the item's other fields
public record OutboxRow(
    String queue, @Nullable String kind, @Nullable String payload, String options) {
  public OutboxRow {
    requireNonNull(queue, "queue");
    requireNonNull(options, "options");
  }

  /// Returns the row for `item`, with the trace of the current span. It contacts neither a database
  /// nor a node. It needs Jackson, even if the payload is not JSON.
  ///
  /// @throws IllegalArgumentException if the item has an idempotency key
  public static OutboxRow of(String queue, NewItem item) {
    if (item.hasIdempotencyKey()) {
      throw new IllegalArgumentException(
          "an outbox row takes no idempotencyKey, because each row is enqueued exactly once;"
              + " to drop duplicates, use uniqueKey");
    }
    QueueProduceItem message = TraceHeaders.add(item.message(), Context.current());
    QueueProduceItem.Builder options = message.toBuilder().clearKind();
    String payload = text(message);
    if (payload != null) {
      options.clearBytes();
    }
    String kind = message.getKind().isEmpty() ? null : message.getKind();
    return new OutboxRow(queue, kind, payload, json(options.build()));
  }

  /// Returns null if the payload is not text, or contains a NUL, which PostgreSQL cannot store.
  private static @Nullable String text(QueueProduceItem message) {
    if (message.getEncoding().equals("bytes") || !message.getBytes().isValidUtf8()) {
      return null;
    }
    String text = message.getBytes().toStringUtf8();
    return text.indexOf('\0') < 0 ? text : null;
  }

  private static String json(QueueProduceItem options) {
    Map<String, Object> fields = new LinkedHashMap<>();
    options
        .getAllFields()
        .forEach((field, value) ->
            fields.put(
                field.getJsonName(),
                field.getName().equals("headers") ? options.getHeadersMap() : jsonValue(value)));
    return new String(Json.encode(fields), UTF_8);
  }

  private static Object jsonValue(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(OutboxRow::jsonValue).toList();
    }
    if (value instanceof ItemAttribute attribute) {
      Map<String, Object> fields = new LinkedHashMap<>();
      attribute
          .getAllFields()
          .forEach((field, part) -> fields.put(field.getJsonName(), jsonValue(part)));
      return fields;
    }
    if (value instanceof ByteString bytes) {
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
    if (value instanceof Timestamp time) {
      return Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString();
    }
    return value;
  }
}
