package io.querator.queue.cron;

import io.querator.queue.CronRequest;
import io.querator.queue.memory.CacheShare;
import io.querator.storage.OpenResult;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleProgress;
import io.querator.storage.state.StoredSchedule;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All cron schedules of a queue, indexed by name and by next run. They are stored as rows in the
/// queue's first partition, and [CronTurn] runs them. Owned by the partition loop. See ADR 0039.
///
/// A cron schedule adds items repeatedly. It has nothing to do with *scheduled items*, which are
/// single items with a delay and are kept in [DelayedItems].
public final class CronSchedules {
  /// Sorts before the rows of all schedules.
  public static final Due FIRST = new Due(Subqueue.SCHEDULES, Long.MIN_VALUE);

  private static final PageLimit PAGE = new PageLimit(CronRequest.SCHEDULES_MAX, 1 << 20);
  private static final Comparator<Entry> BY_NEXT_RUN =
      Comparator.comparingLong(Entry::nextRun).thenComparing(Entry::name);

  private final TreeMap<String, Entry> byName = new TreeMap<>();
  private final TreeSet<Entry> byNextRun = new TreeSet<>(BY_NEXT_RUN);
  private final long clockOffset;
  private final CacheShare share;

  /// The low-water mark, below which rows count as deleted. It is above a schedule's row only if
  /// the queue was cleared by a writer that did not know schedules.
  private final long mark;

  private long bytes;
  private long notBefore = Long.MIN_VALUE;

  /// A schedule and its row.
  ///
  /// @param nextRun the time of the next run by the database's clock, or [DueTimes#NONE]
  /// @param sizeBytes the [ScheduleDefinition#sizeBytes] of the whole definition
  /// @param isWhole false if the item and the note were left out because the cache had no room
  record Entry(
      ItemHead head,
      StoredSchedule stored,
      RunTimes times,
      long nextRun,
      long sizeBytes,
      boolean isWhole) {
    String name() {
      return definition().name();
    }

    ScheduleDefinition definition() {
      return stored.definition();
    }

    ScheduleProgress progress() {
      return stored.progress();
    }
  }

  /// @param clockOffset see [PartitionMemory#clockOffset]
  public CronSchedules(LowWater lowWater, long clockOffset, CacheShare share) {
    this.share = share;
    mark = lowWater.notReady();
    this.clockOffset = clockOffset;
  }

  /// Whether `head` is the row of a schedule that is below the low-water mark.
  public boolean isObsolete(ItemHead head) {
    return head.isCronSchedule() && head.position() < mark;
  }

  /// Loads all schedules. Blocks.
  public void load(PartitionStore store, OpenResult.Opened opened) {
    List<StoredItem> rows = store.subqueue(opened, new Due(Subqueue.SCHEDULES, mark), PAGE);
    while (!rows.isEmpty()) {
      for (StoredItem row : rows) {
        StoredSchedule stored = StoredSchedule.decode(row.content());
        add(row.head(), stored, new RunTimes(stored.definition().withoutContent()));
      }
      rows = store.subqueue(opened, new Due(Subqueue.SCHEDULES, rows.getLast().position()), PAGE);
    }
  }

  /// Adds a schedule. No schedule with the same name may exist.
  void add(ItemHead head, StoredSchedule stored, RunTimes times) {
    long size = stored.definition().sizeBytes();
    // Cached schedules are not evicted, so they leave most of the room to other caches.
    boolean isWhole = share.bytes() + size <= share.room() / 8;
    StoredSchedule kept =
        isWhole
            ? stored
            : new StoredSchedule(stored.definition().withoutContent(), stored.progress());
    Entry entry =
        new Entry(head, kept, times, times.nextRun(stored.progress().doneUntil()), size, isWhole);
    byName.put(entry.name(), entry);
    byNextRun.add(entry);
    bytes += size;
    share.add(entry.definition().sizeBytes());
  }

  void remove(Entry entry) {
    byName.remove(entry.name());
    byNextRun.remove(entry);
    bytes -= entry.sizeBytes();
    share.add(-entry.definition().sizeBytes());
  }

  @Nullable Entry find(String name) {
    return byName.get(name);
  }

  /// Returns the schedules in name order, starting at `pivot`.
  Stream<Entry> from(String pivot) {
    return byName.tailMap(pivot).values().stream();
  }

  public boolean isEmpty() {
    return byName.isEmpty();
  }

  public Stream<ItemHead> rows() {
    return byName.values().stream().map(Entry::head);
  }

  /// Whether the queue's limits allow adding `definition`, or replacing the schedule with its name.
  boolean fits(ScheduleDefinition definition) {
    Entry old = find(definition.name());
    long others = bytes - (old == null ? 0 : old.sizeBytes());
    return (old != null || byName.size() < CronRequest.SCHEDULES_MAX)
        && others + definition.sizeBytes() <= CronRequest.BYTES_MAX;
  }

  /// Returns the schedule that runs next. There must be at least one schedule.
  Entry next() {
    return byNextRun.first();
  }

  /// Returns when the next run is due by the loop's clock, or [Long#MAX_VALUE].
  public long nextStep() {
    return byNextRun.isEmpty() || next().nextRun() == DueTimes.NONE
        ? Long.MAX_VALUE
        : Math.max(notBefore, next().nextRun() - clockOffset);
  }

  /// Postpones all runs until the given time, by the loop's clock.
  void postpone(long until) {
    notBefore = until;
  }
}
