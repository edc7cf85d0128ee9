package io.querator.service.browse;

import io.querator.queue.InspectCommand.Describe;
import io.querator.queue.InspectCommand.Description;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Partition;
import io.querator.queue.memory.LowWaterMarks;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader.Kind;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/// Lists the items of a partition that have the most attempts. An instance is used by one thread,
/// for one listing.
///
/// No index has this order, so all rows are read without their content, and the [#CANDIDATES] rows
/// with the most attempts are kept. These are then read in full, in descending order, until the
/// caller has accepted enough of them.
public final class AttemptsSort {
  private static final int CANDIDATES = 10_000;
  private static final int PAGE_ROWS = 10_000;
  private static final int CHUNK_MIN = 100;

  private static final Comparator<ItemHead> FEWEST_FIRST =
      Comparator.comparingInt(ItemHead::attempts)
          .thenComparing(Comparator.comparingLong(ItemHead::position).reversed());

  private final ItemReader reader;
  private final InstantSource clock;
  private final Kind kind;
  private final long scanUntil;
  private final PriorityQueue<ItemHead> candidates = new PriorityQueue<>(FEWEST_FIRST);
  private int rows;
  private int taken;

  /// @param rows how many rows were compared
  /// @param complete false if items that sort before the listed ones may be missing
  public record Sorted(int rows, boolean complete) {}

  /// @param scanUntil when to stop reading further rows, in microseconds since 1970
  public AttemptsSort(ItemReader reader, InstantSource clock, Kind kind, long scanUntil) {
    this.reader = reader;
    this.clock = clock;
    this.kind = kind;
    this.scanUntil = scanUntil;
  }

  /// Offers items to `sink` until it has accepted at least `limit`. The accepted items then include
  /// the `limit` items with the most attempts, but they arrive only roughly in that order.
  ///
  /// @param sink returns whether it accepts the item
  /// @throws io.querator.storage.StorageException if the storage is unavailable
  public Outcome<Sorted> list(
      ServedQueue queue, PartitionSlot slot, int limit, long deadline, Predicate<ListedItem> sink) {
    Outcome<Description> described = queue.call(slot, new Describe(new long[0]), deadline);
    Partition partition = slot.partition(deadline);
    if (!(described instanceof Done<Description>(var description)) || partition == null) {
      return ItemReader.failed(described);
    }
    boolean scannedAll = true;
    for (PositionRange range : ranges(description)) {
      scannedAll &= scan(partition, range, description.marks());
    }
    List<ItemId> ids =
        candidates.stream()
            .sorted(FEWEST_FIRST.reversed())
            .map(head -> ItemId.of(slot.key(), head))
            .toList();
    int chunk = Math.max(CHUNK_MIN, limit);
    int next = 0;
    while (next < ids.size() && taken < limit && (next == 0 || hasTime())) {
      Selection some = Selection.of(kind, ids.subList(next, Math.min(ids.size(), next + chunk)));
      Outcome<Boolean> read =
          reader.list(
              queue,
              slot,
              some,
              null,
              deadline,
              item -> {
                taken += sink.test(item) ? 1 : 0;
                return true;
              });
      if (!(read instanceof Done<Boolean>)) {
        return ItemReader.failed(read);
      }
      next += chunk;
    }
    return new Done<>(new Sorted(rows, scannedAll && (taken >= limit || next >= rows)));
  }

  /// Returns the positions to scan. Rows that are written after the scan has started are excluded,
  /// because otherwise the scan might never end.
  private List<PositionRange> ranges(Description description) {
    LowWaterMarks marks = description.marks();
    long last = description.lastNumber();
    List<PositionRange> ranges = new ArrayList<>();
    if (kind == Kind.READY) {
      ranges.add(new PositionRange(marks.ready(), last));
    }
    if (kind != Kind.READY || marks.hasSubqueues()) {
      long first = Math.min(marks.subqueues(), marks.notQueued());
      ranges.add(new PositionRange(first, Position.notReady(last)));
    }
    return ranges;
  }

  /// @return whether the whole range was read in time
  private boolean scan(Partition partition, PositionRange range, LowWaterMarks marks) {
    PositionRange rest = range;
    do {
      List<ItemHead> page = partition.store().heads(partition.opened(), rest, PAGE_ROWS);
      page.stream()
          .filter(head -> kind.admits(head) && !marks.isCleared(head))
          .forEach(this::offer);
      if (page.size() < PAGE_ROWS) {
        return true;
      }
      rest = new PositionRange(page.getLast().position() + 1, range.to());
    } while (hasTime());
    return false;
  }

  private void offer(ItemHead head) {
    rows++;
    if (candidates.size() < CANDIDATES) {
      candidates.add(head);
    } else if (head.attempts() > candidates.element().attempts()) {
      candidates.remove();
      candidates.add(head);
    }
  }

  private boolean hasTime() {
    return Micros.of(clock.instant()) < scanUntil;
  }
}
