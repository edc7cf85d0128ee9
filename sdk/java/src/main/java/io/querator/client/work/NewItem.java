package io.querator.client.work;

import static io.querator.client.internal.base.Outputs.encodable;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.values.Json;
import io.querator.client.message.ItemAttribute;
import io.querator.client.message.QueueProduceItem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An item to be produced. Immutable: each method returns a changed copy.
public final class NewItem {
  private static final Duration TIME_MIN = Duration.ofMillis(1);
  private static final Pattern ALIAS = Pattern.compile("[!-~]{1,128}");

  private final QueueProduceItem message;
  private final String key;

  /// Whether a task has written the payload without the application's own mapper.
  final boolean ofDefaultMapper;

  private NewItem(QueueProduceItem.Builder message, String key, boolean ofDefaultMapper) {
    this.message = message.build();
    this.key = key;
    this.ofDefaultMapper = ofDefaultMapper;
  }

  private NewItem with(QueueProduceItem.Builder changed) {
    return new NewItem(changed, key, ofDefaultMapper);
  }

  /// Creates an item whose payload is serialized with Jackson, with the encoding `json`.
  ///
  /// @throws RuntimeException if Jackson cannot serialize the payload, or it contains a future or
  ///   an object without getters
  public static NewItem json(Object payload) {
    return of(Json.encode(requireNonNull(payload, "payload")), "json");
  }

  /// Creates an item with a UTF-8 payload and the encoding `text`.
  public static NewItem text(String payload) {
    return of(encodable("payload", payload).getBytes(UTF_8), "text");
  }

  /// Creates an item with a copy of `payload` and the encoding `bytes`.
  public static NewItem bytes(byte[] payload) {
    return of(payload, "bytes");
  }

  static NewItem ofTask(byte[] payload, boolean ofDefaultMapper) {
    return new NewItem(fields(payload, "json"), "", ofDefaultMapper);
  }

  private static NewItem of(byte[] payload, String encoding) {
    return new NewItem(fields(payload, encoding), "", false);
  }

  private static QueueProduceItem.Builder fields(byte[] payload, String encoding) {
    return QueueProduceItem.newBuilder()
        .setBytes(ByteString.copyFrom(payload))
        .setEncoding(encoding);
  }

  /// The queue that gets a [follow-up][Item#then] or [part][Item#split]. Without it, that is the
  /// queue of the handler's item. A [Producer] refuses items that name a queue.
  public NewItem queue(String value) {
    return with(message.toBuilder().setQueueName(encodable("queue", value)));
  }

  /// Sets the kind, which a worker uses to choose the handler.
  public NewItem kind(String value) {
    return with(message.toBuilder().setKind(encodable("kind", value)));
  }

  /// What the item is about, such as the id of an order.
  public NewItem reference(String value) {
    return with(message.toBuilder().setReference(encodable("reference", value)));
  }

  /// Sets a name by which you can wait for, cancel or signal the job before you know its id. An
  /// alias does not deduplicate, and needs a queue with `keep`.
  ///
  /// @param value 1 to 128 visible ASCII characters, such as `refund-17` or a [#newAlias()]
  public NewItem alias(String value) {
    if (!ALIAS.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "an alias must have 1 to 128 visible ASCII characters and no spaces, but is '"
              + value
              + "'");
    }
    return with(message.toBuilder().setAlias(value));
  }

  /// Returns a random alias.
  public static String newAlias() {
    return UUID.randomUUID().toString();
  }

  /// Tells consumers how the payload is written; nodes do not read it.
  public NewItem encoding(String value) {
    return with(message.toBuilder().setEncoding(encodable("encoding", value)));
  }

  /// Adds a header; all together may have 4 KiB.
  ///
  /// @param name up to 64 of a-z, 0-9 and `-`
  public NewItem header(String name, String value) {
    return with(message.toBuilder().putHeaders(name, encodable("header " + name, value)));
  }

  /// Adds an attribute of the type `String` (SQS: message attribute). An item may have 10
  /// attributes of 1 MiB in all.
  public NewItem attribute(String name, String value) {
    String text = encodable("attribute " + name, value);
    return attribute(
        ItemAttribute.newBuilder().setName(name).setType("String").setText(text).build());
  }

  /// Adds an attribute of the type `Number`.
  public NewItem attribute(String name, Number value) {
    return attribute(
        ItemAttribute.newBuilder()
            .setName(name)
            .setType("Number")
            .setText(value.toString())
            .build());
  }

  /// Adds an attribute of the type `Binary`, with a copy of `value`.
  public NewItem attribute(String name, byte[] value) {
    ByteString bytes = ByteString.copyFrom(value);
    return attribute(
        ItemAttribute.newBuilder().setName(name).setType("Binary").setBytes(bytes).build());
  }

  /// Adds an attribute of any type, such as one from [Item#attributes()].
  public NewItem attribute(ItemAttribute attribute) {
    return with(message.toBuilder().addAttributes(attribute));
  }

  /// Sets the priority, from 1 (leased first) to 5. Defaults to 3.
  public NewItem priority(int value) {
    Ranges.check("priority", value, Limits.PRIORITY_FIRST, Limits.PRIORITY_LAST);
    return with(message.toBuilder().setPriority(value));
  }

  /// Sets the tenant, such as a customer, whose fair share and limits apply to the item.
  public NewItem tenant(String value) {
    return with(message.toBuilder().setTenant(encodable("tenant", value)));
  }

  /// Sets the group. Items with the same tenant and group are processed one at a time, in order.
  public NewItem group(String value) {
    return with(message.toBuilder().setGroup(encodable("group", value)));
  }

  /// The deduplication key: items with the same tenant, group and key are duplicates. Without a
  /// key, they are the unique items of the same tenant, group and kind that have no key either. A
  /// key implies [#uniqueWhileWaiting] unless you choose another rule, and serves as the group if
  /// there is none.
  public NewItem uniqueKey(String value) {
    return with(message.toBuilder().setUniqueKey(encodable("uniqueKey", value)));
  }

  /// Drops this item if a [duplicate][#uniqueKey] is waiting. See [Produced#duplicate()].
  public NewItem uniqueWhileWaiting() {
    return unique(ProduceChecks.WHILE_WAITING);
  }

  /// Drops this item if a [duplicate][#uniqueKey] is waiting or leased.
  public NewItem uniqueUntilDone() {
    return unique(ProduceChecks.UNTIL_DONE);
  }

  /// Drops this item if a [duplicate][#uniqueKey] was added within this time, at most 24 hours.
  public NewItem uniqueFor(Duration value) {
    return unique(GoDuration.format(Ranges.check("uniqueFor", value, TIME_MIN, Limits.UNIQUE_MAX)));
  }

  private NewItem unique(String value) {
    return with(message.toBuilder().setUnique(value));
  }

  /// Makes this item replace a waiting [duplicate][#uniqueKey]. Add a [#delay] to debounce.
  public NewItem replace() {
    return with(message.toBuilder().setReplace(true));
  }

  /// Limits how long [#replace()] can postpone the work, counted from the first item.
  public NewItem maxDelay(Duration value) {
    Ranges.check("maxDelay", value, TIME_MIN, Limits.DELAY_MAX);
    return with(message.toBuilder().setMaxDelay(GoDuration.format(value)));
  }

  /// By default, a [duplicate][#uniqueKey] that has begun its workflow counts as running, even
  /// while it waits for a signal or sleeps. It is not replaced, and this item runs after it. With
  /// false, it counts as waiting, so [#replace()] deletes it without undoing its steps.
  public NewItem protectStarted(boolean value) {
    return with(message.toBuilder().setProtectStarted(value));
  }

  /// Delays delivery by up to 365 days.
  public NewItem delay(Duration value) {
    Ranges.check("delay", value, Duration.ZERO, Limits.DELAY_MAX);
    return with(message.toBuilder().clearEnqueueAt().setDelay(GoDuration.format(value)));
  }

  /// Delays delivery until this time on the node's clock. It replaces any [#delay].
  public NewItem at(Instant value) {
    return with(message.toBuilder().clearDelay().setEnqueueAt(Timestamps.of(value)));
  }

  /// Producing the item again with this key within 15 minutes adds nothing. You need a key only if
  /// your own code retries. A key applies to a whole call, so the item is not batched with others.
  public NewItem idempotencyKey(String value) {
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "idempotencyKey must not be empty; leave it out to get a random one");
    }
    return new NewItem(message.toBuilder(), encodable("idempotencyKey", value), ofDefaultMapper);
  }

  static NewItem of(QueueProduceItem message) {
    return new NewItem(message.toBuilder(), "", false);
  }

  /// Returns the item as the API represents it, for example for a schedule.
  public QueueProduceItem message() {
    return message;
  }

  boolean hasIdempotencyKey() {
    return !key.isEmpty();
  }

  /// The key of items that are produced together; empty if they have none.
  ///
  /// @throws IllegalArgumentException if their keys differ
  static String keyOf(List<NewItem> items) {
    String key = items.isEmpty() ? "" : items.get(0).key;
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
