package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// The fields, set by the producer, that decide in which subqueue an item waits.
///
/// @param tenant the tenant whose share and limits apply, or empty
/// @param group the group whose items are processed in order, or empty
/// @param uniqueKey the deduplication key within the group, or empty. An item that has a unique key
///   also has a group
public record ItemFlow(int priority, String tenant, String group, String uniqueKey) {
  public static final ItemFlow PLAIN = new ItemFlow(Subqueue.PRIORITY_NORMAL, "", "");

  /// Stored keys contain this text, so it must never change.
  private static final String KIND_KEY_PREFIX = "querator:kind:";

  /// A longer kind is hashed, so that an import accepts the key.
  private static final int KIND_IN_KEY_MAX = 400;

  public ItemFlow {
    requireNonNull(tenant, "tenant");
    requireNonNull(group, "group");
    requireNonNull(uniqueKey, "uniqueKey");
  }

  public ItemFlow(int priority, String tenant, String group) {
    this(priority, tenant, group, "");
  }

  public ItemFlow withPriority(int given) {
    return new ItemFlow(given, tenant, group, uniqueKey);
  }

  /// Returns the flow of a unique item whose producer gave no key. Its duplicates are the items of
  /// the same kind that were produced in the same way.
  public ItemFlow withKeyOfKind(String kind) {
    String name =
        kind.length() <= KIND_IN_KEY_MAX
            ? kind
            : UUID.nameUUIDFromBytes(kind.getBytes(StandardCharsets.UTF_8)).toString();
    return new ItemFlow(priority, tenant, group, KIND_KEY_PREFIX + name);
  }

  /// Whether the unique key comes from [#withKeyOfKind].
  public boolean hasKeyOfKind() {
    return uniqueKey.startsWith(KIND_KEY_PREFIX);
  }

  /// The number of its [Subqueue], or [ItemHead#READY].
  public long subqueue() {
    long key = Subqueue.key(tenant, group);
    return key == 0 ? Subqueue.of(priority) : Subqueue.of(priority, key);
  }
}
