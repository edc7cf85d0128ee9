package io.querator.service.stats;

import io.querator.queue.waiting.WaitingRoom;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the statistics of one queue's partitions on this node. Thread-safe.
///
/// An overview covers thousands of partitions, and most of them have not changed since the previous
/// overview. [#overview] therefore caches its result until a partition changes.
public final class PartitionsReader {
  private final WaitingRoom room;
  private final InstantSource clock;
  private volatile @Nullable Last last;

  /// The cached result.
  ///
  /// @param changes the value of [WaitingRoom#changes] when the result was read
  private record Last(long changes, List<PartitionSlot> slots, KnownPartitions known) {
    // Every new definition creates a new list, so comparing references is enough.
    @SuppressWarnings("ReferenceEquality")
    boolean holds(long changesNow, List<PartitionSlot> slotsNow) {
      return changes == changesNow && slots == slotsNow;
    }
  }

  /// @param room the queue's waiting room, which counts the changes of its partitions
  public PartitionsReader(WaitingRoom room, InstantSource clock) {
    this.room = room;
    this.clock = clock;
  }

  /// Reads the current statistics.
  ///
  /// @param unavailable the names of the storages that are unavailable
  public KnownPartitions read(List<PartitionSlot> slots, Set<String> unavailable) {
    long now = Micros.of(clock.instant());
    List<PartitionReport> each = new ArrayList<>(slots.size());
    for (PartitionSlot slot : slots) {
      PartitionReport stats = slot.stats(now, unavailable);
      if (stats != null) {
        each.add(stats);
      }
    }
    return KnownPartitions.of(each);
  }

  /// Like [#read], but cached. [PartitionReport#dueSoon] may be as old as the last change of a
  /// partition.
  public KnownPartitions overview(List<PartitionSlot> slots, Set<String> unavailable) {
    if (!unavailable.isEmpty()) {
      return read(slots, unavailable);
    }
    // Read the counter first. A concurrent change is then either included, or invalidates the
    // cache.
    long changes = room.changes();
    Last before = last;
    if (before != null && before.holds(changes, slots)) {
      return before.known();
    }
    KnownPartitions known = read(slots, unavailable);
    last = new Last(changes, slots, known);
    return known;
  }
}
