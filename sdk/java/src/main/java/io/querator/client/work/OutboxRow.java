package io.querator.client.work;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.opentelemetry.context.Context;
import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.internal.base.TraceHeaders;
import io.querator.client.internal.client.OutboxOptions;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.message.QueueProduceItem;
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
  static final String OVERSIZED =
      "the outbox row exceeds a node's default limit of "
          + Limits.PRODUCE_BODY.text()
          + "; "
          + Limits.PRODUCE_BODY_ADVICE;

  public OutboxRow {
    requireNonNull(queue, "queue");
    requireNonNull(options, "options");
  }

  /// Returns the row for `item`, with the trace of the current span. It contacts neither a database
  /// nor a node. It needs Jackson, even if the payload is not JSON.
  ///
  /// @throws IllegalArgumentException if the item has an idempotency key, or if a node with the
  ///   default limits would refuse it
  public static OutboxRow of(String queue, NewItem item) {
    OutboxRow row = create(queue, item);
    if (row.isOversized()) {
      throw new IllegalArgumentException(OVERSIZED);
    }
    return row;
  }

  boolean isOversized() {
    return (long) Text.utf8Bytes(requireNonNullElse(payload, "")) + Text.utf8Bytes(options)
        > Limits.PRODUCE_BODY.bytes();
  }

  /// Returns the item that a node would add for this row, so that a test can give it to a
  /// [FakeQueue].
  ///
  /// @throws IllegalArgumentException if the options have an unknown field or an invalid value
  public NewItem toItem() {
    QueueProduceItem.Builder item = OutboxOptions.read(options);
    if (kind != null) {
      item.setKind(kind);
    }
    if (payload != null) {
      item.setBytes(ByteString.copyFromUtf8(payload));
    }
    check(queue, item.build());
    return NewItem.of(item.build());
  }

  private static void check(String queue, QueueProduceItem item) {
    try {
      ProduceChecks.check(item);
      ProduceChecks.require(
          item.getQueueName().isEmpty() || item.getQueueName().equals(queue),
          "the item names the queue '"
              + item.getQueueName()
              + "', but the row is for '"
              + queue
              + "'");
      ProduceChecks.require(
          item.getAlias().isEmpty()
              || (!item.getReplace() && (item.getUnique() + item.getUniqueKey()).isEmpty()),
          "an outbox row cannot have an alias and be unique, because a duplicate would never arrive");
    } catch (QueratorException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static OutboxRow create(String queue, NewItem item) {
    check(queue, item.message());
    if (item.hasIdempotencyKey()) {
      throw new IllegalArgumentException(
          "an outbox row takes no idempotencyKey, because each row is enqueued exactly once;"
              + " to drop duplicates, use uniqueKey");
    }
    QueueProduceItem message = TraceHeaders.add(item.message(), Context.current());
    QueueProduceItem.Builder options = message.toBuilder().clearKind().clearQueueName();
    String payload = text(message);
    if (payload != null) {
      options.clearBytes();
    }
    String kind = message.getKind().isEmpty() ? null : message.getKind();
    return new OutboxRow(queue, kind, payload, OutboxOptions.write(options.build()));
  }

  /// Returns null if the payload is not text, or contains a NUL, which PostgreSQL cannot store.
  private static @Nullable String text(QueueProduceItem message) {
    if (message.getEncoding().equals("bytes") || !message.getBytes().isValidUtf8()) {
      return null;
    }
    String text = message.getBytes().toStringUtf8();
    return text.indexOf('\0') < 0 ? text : null;
  }
}
