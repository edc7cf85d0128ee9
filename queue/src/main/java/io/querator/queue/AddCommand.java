package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.model.Unique;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The commands that add items from clients, and that find out where such items belong.
public sealed interface AddCommand<R> extends Command<R> {
  /// Adds items, in order.
  ///
  /// @param arrivedAt when the request arrived, which is the earliest creation time of its items
  /// @param key the idempotency key, or null
  /// @param wantsIds whether the result should have the ids of the items
  record Produce(List<NewItem> newItems, long arrivedAt, @Nullable RequestKey key, boolean wantsIds)
      implements AddCommand<Produced> {
    public Produce {
      newItems = List.copyOf(newItems);
    }

    /// Creates a command whose result has no ids.
    public Produce(List<NewItem> newItems, long arrivedAt, @Nullable RequestKey key) {
      this(newItems, arrivedAt, key, false);
    }

    /// Returns a copy with only the items at the given indexes.
    public Produce only(List<Integer> some) {
      return new Produce(some.stream().map(newItems::get).toList(), arrivedAt, key, wantsIds);
    }

    public boolean hasUnique() {
      for (NewItem item : newItems) {
        if (item.unique() != null) {
          return true;
        }
      }
      return false;
    }

    @Override
    public int items() {
      return Math.max(1, newItems.size());
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (NewItem item : newItems) {
        bytes += item.content().sizeBytes();
      }
      return bytes;
    }
  }

  /// An item to add.
  ///
  /// @param enqueueAt when the item becomes ready, or [Command#AT_ONCE]
  /// @param unique the deduplication rule, or null to always add the item. A unique item must have
  ///   a group
  record NewItem(ItemContent content, long enqueueAt, @Nullable Unique unique) {
    public NewItem {
      requireNonNull(content, "content");
    }

    public NewItem(ItemContent content, long enqueueAt) {
      this(content, enqueueAt, null);
    }
  }

  /// The hashes of an idempotency key and of the request's items.
  record RequestKey(KeyHash key, KeyHash request) {
    public RequestKey {
      requireNonNull(key, "key");
      requireNonNull(request, "request");
    }
  }

  /// Adds exported items with their attempts, expiry times and leases. Returns each item's new row,
  /// or empty if its source id was already imported.
  record Import(List<ImportItem> imports, long arrivedAt)
      implements AddCommand<List<Optional<ItemHead>>> {
    public Import {
      imports = List.copyOf(imports);
    }

    @Override
    public int items() {
      return imports.size();
    }

    @Override
    public long bytes() {
      return imports.stream().mapToLong(i -> i.content().sizeBytes() + i.sourceId().length()).sum();
    }
  }

  /// An item to import.
  ///
  /// @param leaseDeadline the deadline of the item's active lease, or [#NOT_GIVEN]
  /// @param expireAt when the item expires, or [#NOT_GIVEN] for the queue's expire timeout
  /// @param enqueueAt when an item without a lease becomes ready, or [#NOT_GIVEN] for at once
  record ImportItem(
      ItemContent content,
      String sourceId,
      long leaseDeadline,
      long expireAt,
      int attempts,
      int maxAttempts,
      long enqueueAt) {
    public static final long NOT_GIVEN = Long.MIN_VALUE;

    public ImportItem {
      requireNonNull(content, "content");
      requireNonNull(sourceId, "sourceId");
    }

    public ImportItem(
        ItemContent content,
        String sourceId,
        long leaseDeadline,
        long expireAt,
        int attempts,
        int maxAttempts) {
      this(content, sourceId, leaseDeadline, expireAt, attempts, maxAttempts, NOT_GIVEN);
    }
  }

  /// Executes a [Produce], [Import] or [TransferCommand.LegacyTakeDead] for items that have an
  /// [AffinityKey]. Adds nothing and returns empty if the sender's layout is outdated, or if one of
  /// the affinity keys has left the partition.
  record AtAffinityKey<R>(Admission admission, Command<R> brought)
      implements AddCommand<Optional<R>> {
    public AtAffinityKey {
      if (admission.affinityKeys().size() != brought.items()) {
        throw new IllegalArgumentException(
            admission.affinityKeys().size() + " affinity keys for " + brought.items() + " items");
      }
    }

    @Override
    public int items() {
      return brought.items();
    }

    @Override
    public long bytes() {
      return brought.bytes();
    }
  }

  /// Reports which of `affinityKeys` and `keys` the partition has. Returns empty if `layout` is
  /// outdated.
  record FindAffinityKeys(Layout layout, Set<AffinityKey> affinityKeys, Set<KeyHash> keys)
      implements AddCommand<Optional<Presence>> {
    public FindAffinityKeys {
      affinityKeys = Set.copyOf(affinityKeys);
      keys = Set.copyOf(keys);
    }

    @Override
    public int items() {
      return Math.max(1, Math.max(affinityKeys.size(), keys.size() / 2));
    }
  }

  /// Looks up a row of the `key` table.
  record FindKey(KeyHash key) implements AddCommand<Optional<KeyEntry>> {
    public FindKey {
      requireNonNull(key, "key");
    }
  }
}
