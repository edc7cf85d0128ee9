package io.querator.service.browse;

import io.querator.queue.Command.Delete;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Outcome.Unknown;
import io.querator.queue.Partition;
import io.querator.queue.chain.ChainReader;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemHead;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Finds and deletes items by their current ids, or by the ids that they had when they were
/// produced. Thread-safe.
///
/// An id contains the item's position, so an item that has not moved is found directly. Other items
/// require a scan of the partition's rows, which runs outside the partition loop. Only
/// [#SEARCHES_MAX] scans run concurrently.
public final class ItemFinder {
  private static final int SEARCHES_MAX = 2;

  private final ItemReader items;
  private final InstantSource clock;
  private final Semaphore searches = new Semaphore(SEARCHES_MAX, true);

  public ItemFinder(ItemReader items, InstantSource clock) {
    this.items = items;
    this.clock = clock;
  }

  /// @param deadline microseconds since 1970
  /// @return the item if it exists, or [Reason#TIMEOUT] if the scan does not finish by the deadline
  /// @throws io.querator.storage.StorageException if the partition's storage is unavailable
  public Outcome<Optional<ListedItem>> find(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    Partition partition = slot.partitionNow();
    Outcome<Optional<ListedItem>> there =
        partition != null && partition.usesChains()
            ? new ItemTracker(items).find(queue, slot, id, deadline)
            : items.find(queue, slot, id, deadline);
    if (!(there instanceof Done<Optional<ListedItem>>(var item)) || item.isPresent()) {
      return there;
    }
    return searching(
        slot,
        List.of(id),
        deadline,
        search -> {
          while (true) {
            Outcome<List<ItemId>> more = search.more();
            if (!(more instanceof Done<List<ItemId>>(var found))) {
              return new NotExecuted<>(Reason.TIMEOUT);
            }
            if (found.isEmpty()) {
              return new Done<>(Optional.empty());
            }
            for (ItemId present : found) {
              Outcome<Optional<ListedItem>> moved = items.find(queue, slot, present, deadline);
              if (!(moved instanceof Done<Optional<ListedItem>>(var now)) || now.isPresent()) {
                return moved;
              }
            }
          }
        });
  }

  /// Deletes items, whether or not they are leased. Unknown ids are ignored.
  ///
  /// @return `Done`, or [Reason#TIMEOUT] if the scan reached the deadline before anything was
  ///   deleted
  /// @throws io.querator.storage.StorageException if the partition's storage is unavailable
  public Outcome<Boolean> delete(
      ServedQueue queue, PartitionSlot slot, List<ItemId> ids, long deadline) {
    Partition partition = slot.partition(deadline);
    Set<ItemId> moved = new HashSet<>(ids);
    if (partition != null) {
      moved.removeAll(present(slot, partition, ids));
    }
    if (partition == null || moved.isEmpty()) {
      return queue.call(slot, new Delete(ids), deadline);
    }
    // The scan does not read kept rows.
    List<ItemId> known = new ArrayList<>(ids);
    if (partition.usesChains()) {
      ChainReader reader = new ChainReader(partition.store(), partition.opened());
      for (ItemId origin : moved) {
        reader.kept(origin).ifPresent(row -> known.add(ItemId.of(slot.key(), row.head())));
      }
    }
    return searching(
        slot,
        moved,
        deadline,
        search -> {
          List<ItemId> targets = new ArrayList<>(known);
          while (true) {
            boolean first = !targets.isEmpty();
            Outcome<List<ItemId>> more = search.more();
            if (!(more instanceof Done<List<ItemId>>(var found))) {
              return first ? new NotExecuted<>(Reason.TIMEOUT) : new Unknown<>(true);
            }
            targets.addAll(found);
            if (targets.isEmpty()) {
              return new Done<>(true);
            }
            Outcome<Boolean> deleted = queue.call(slot, new Delete(targets), deadline);
            if (!(deleted instanceof Done<Boolean>)) {
              return deleted;
            }
            // The next pass finds any item that moved again before it could be deleted.
            targets.clear();
          }
        });
  }

  private static List<ItemId> present(PartitionSlot slot, Partition partition, List<ItemId> ids) {
    long[] positions =
        ids.stream()
            .filter(id -> id.partition().equals(slot.key()))
            .mapToLong(ItemId::position)
            .sorted()
            .distinct()
            .toArray();
    List<ItemHead> heads = partition.store().heads(partition.opened(), positions);
    return heads.stream().map(head -> ItemId.of(slot.key(), head)).toList();
  }

  private interface Searching<R> {
    Outcome<R> with(OriginSearch search);
  }

  private <R> Outcome<R> searching(
      PartitionSlot slot, Collection<ItemId> origins, long deadline, Searching<R> work) {
    Partition partition = slot.partition(deadline);
    if (partition == null) {
      return new NotExecuted<>(Reason.MOVED);
    }
    try {
      long left = Math.max(0, deadline - Micros.of(clock.instant()));
      if (!searches.tryAcquire(left, TimeUnit.MICROSECONDS)) {
        return new NotExecuted<>(Reason.OVERLOADED);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new NotExecuted<>(Reason.OVERLOADED);
    }
    try {
      return work.with(
          new OriginSearch(
              slot.key(), partition.store(), partition.opened(), origins, clock, deadline));
    } finally {
      searches.release();
    }
  }
}
