package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueProduceItem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An item to be produced. Immutable: each method returns a changed copy.
public final class NewItem {
  private final QueueProduceItem message;
  private final String key;

  private NewItem(QueueProduceItem.Builder message, String key) {
    this.message = message.build();
    this.key = key;
  }

  /// With `payload` as Jackson writes it, and the encoding `json`.
  public static NewItem json(Object payload) {
    return of(Json.encode(requireNonNull(payload, "payload")), "json");
  }

  /// With `payload` in UTF-8, and the encoding `text`.
  public static NewItem text(String payload) {
    return of(payload.getBytes(UTF_8), "text");
  }

  /// With a copy of `payload`, and the encoding `bytes`.
  public static NewItem bytes(byte[] payload) {
    return of(payload, "bytes");
  }

  private static NewItem of(byte[] payload, String encoding) {
    return new NewItem(
        QueueProduceItem.newBuilder().setBytes(ByteString.copyFrom(payload)).setEncoding(encoding),
        "");
  }

  /// By which a worker chooses the handler.
  public NewItem kind(String value) {
    return new NewItem(message.toBuilder().setKind(value), key);
  }

  /// What the item is about, such as the id of an order.
  public NewItem reference(String value) {
    return new NewItem(message.toBuilder().setReference(value), key);
  }

  /// Tells consumers how the payload is written; nodes do not read it.
  public NewItem encoding(String value) {
    return new NewItem(message.toBuilder().setEncoding(value), key);
  }

  /// Adds a header; all together may have 4 KiB.
  ///
  /// @param name up to 64 of a-z, 0-9 and `-`
  public NewItem header(String name, String value) {
    return new NewItem(message.toBuilder().putHeaders(name, value), key);
  }

  /// From 1, which is leased first, to 5; without it 3.
  public NewItem priority(int value) {
    Ranges.check("priority", value, Limits.PRIORITY_FIRST, Limits.PRIORITY_LAST);
    return new NewItem(message.toBuilder().setPriority(value), key);
  }

  /// How long nobody gets it, up to 365 days.
  public NewItem delay(Duration value) {
    Ranges.check("delay", value, Duration.ZERO, Limits.DELAY_MAX);
    return new NewItem(
        message.toBuilder().clearEnqueueAt().setDelay(GoDuration.format(value)), key);
  }

  /// Until when nobody gets it, by the node's clock; instead of a [#delay].
  public NewItem at(Instant value) {
    Timestamp.Builder at =
        Timestamp.newBuilder().setSeconds(value.getEpochSecond()).setNanos(value.getNano());
    return new NewItem(message.toBuilder().clearDelay().setEnqueueAt(at), key);
  }

  /// Producing the item again under this key within 15 minutes adds nothing. It is needed only
  /// where the program itself repeats. A key belongs to a call, so that such an item is sent alone.
  public NewItem idempotencyKey(String value) {
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "idempotencyKey must not be empty; leave it out to get a random one");
    }
    return new NewItem(message.toBuilder(), value);
  }

  QueueProduceItem message() {
    return message;
  }

  /// The key of items that are produced together; empty if they have none.
  ///
  /// @throws IllegalArgumentException if they cannot share a call
  static String keyOf(List<NewItem> items) {
    Ranges.check("the number of items", items.size(), 0, Limits.PRODUCE_ITEMS_MAX);
    String key = items.isEmpty() ? "" : items.getFirst().key;
    for (NewItem item : items) {
      if (!item.key.equals(key)) {
        throw new IllegalArgumentException(
            "items that are produced together need the same idempotency key, or none");
      }
    }
    return key;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NewItem item && message.equals(item.message) && key.equals(item.key);
  }

  @Override
  public int hashCode() {
    return 31 * message.hashCode() + key.hashCode();
  }

  @Override
  public String toString() {
    return message + "idempotencyKey: \"" + key + "\"";
  }
}
