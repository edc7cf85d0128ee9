package io.querator.service.browse;

import io.querator.queue.InspectCommand.Describe;
import io.querator.queue.InspectCommand.Description;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Partition;
import io.querator.service.ServedQueue;
import io.querator.service.browse.AttemptsSort.Sorted;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/// Lists the kept items of a partition, starting with the one that ended last. An instance is used
/// by one thread, for one listing.
///
/// Stores read only forwards, and positions have large gaps, so a binary search finds each page.
public final class NewestKept {
  private static final int PAGE_ROWS = 1_000;

  private final ItemReader reader;
  private final InstantSource clock;
  private final long scanUntil;
  private final Predicate<ItemHead> isWanted;
  private int rows;
  private int taken;

  /// @param scanUntil when to stop reading further rows, in microseconds since 1970
  /// @param isWanted selects the rows whose content is read
  public NewestKept(
      ItemReader reader, InstantSource clock, long scanUntil, Predicate<ItemHead> isWanted) {
    this.reader = reader;
    this.clock = clock;
    this.scanUntil = scanUntil;
    this.isWanted = isWanted;
  }

  /// Offers items to `sink` until it has accepted at least `limit`. The accepted items then include
  /// the `limit` newest, but they arrive only roughly in that order.
  ///
  /// @throws io.querator.storage.StorageException if the storage is unavailable
  public Outcome<Sorted> list(
      ServedQueue queue, PartitionSlot slot, int limit, long deadline, Predicate<ListedItem> sink) {
    Outcome<Description> described = queue.call(slot, new Describe(new long[0]), deadline);
    Partition partition = slot.partition(deadline);
    if (!(described instanceof Done<Description>(var description)) || partition == null) {
      return ItemReader.failed(described);
    }
    long last = Position.notReady(description.lastNumber());
    Deque<List<ItemId>> chunks = new ArrayDeque<>();
    do {
      if (chunks.isEmpty()) {
        List<ItemHead> page = pageUpTo(partition, last);
        if (page.isEmpty()) {
          return new Done<>(new Sorted(rows, true));
        }
        last = page.getFirst().position() - 1;
        page.reversed().stream()
            .filter(isWanted.and(ItemHead::isKept))
            .map(head -> ItemId.of(slot.key(), head))
            .gather(Gatherers.windowFixed(limit))
            .forEach(chunks::add);
      } else {
        Selection some = Selection.of(ItemReader.Kind.KEPT, chunks.remove());
        Outcome<Boolean> read =
            reader.list(queue, slot, some, null, deadline, item -> offer(item, sink));
        if (!(read instanceof Done<Boolean>)) {
          return ItemReader.failed(read);
        }
      }
    } while (taken < limit && Micros.of(clock.instant()) < scanUntil);
    return new Done<>(new Sorted(rows, taken >= limit));
  }

  private boolean offer(ListedItem item, Predicate<ListedItem> sink) {
    rows++;
    taken += sink.test(item) ? 1 : 0;
    return true;
  }

  /// Returns the last rows at or before a position. The list is empty only if there are none.
  private static List<ItemHead> pageUpTo(Partition partition, long position) {
    long low = PositionRange.NOT_READY.from();
    long high = position;
    // Usually there are rows directly before the position, and one query is enough.
    long from = high - Math.min(PAGE_ROWS - 2, high - low);
    while (true) {
      List<ItemHead> page =
          partition.store().heads(partition.opened(), new PositionRange(from, high), PAGE_ROWS);
      if (page.size() == PAGE_ROWS) {
        low = page.getLast().position();
      } else if (page.isEmpty() && from > low) {
        high = from - 1;
      } else {
        return page;
      }
      from = low == PositionRange.NOT_READY.from() ? low : low + (high - low) / 2;
    }
  }
}
