package io.querator.queue.cancel;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.memory.CacheShare;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.JobRuns;
import io.querator.storage.state.cancel.Tombstone;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cancelled jobs of which the partition may still have parts. No such part is leased, sent or
/// dead-lettered. A [Tombstone] is deleted when the sweeps have seen all rows. Owned by the
/// partition loop.
public final class Tombstones {
  private static final int JOB_BYTES = 200;

  /// Beyond this size, senders must wait until the sweeps have caught up.
  private static final long BYTES_MAX = 4 << 20;

  final PartSweep unsent = PartSweep.ofUnsentParts();
  final PartSweep items = PartSweep.ofItems();
  private final CacheShare share;
  private final Map<Long, Tombstone> byNumber = new HashMap<>();
  private final Map<String, List<Tombstone>> byJob = new HashMap<>();

  /// The numbers of the tombstones for which a sweep has ended.
  private final List<Long> swept = new ArrayList<>();

  private long bytes;

  Tombstones(CacheShare share) {
    this.share = share;
  }

  public boolean isEmpty() {
    return byNumber.isEmpty();
  }

  boolean isFull() {
    return !isEmpty() && (bytes >= BYTES_MAX || share.room() == 0);
  }

  void add(Tombstone tombstone) {
    byNumber.put(tombstone.number(), tombstone);
    tombstone
        .cancellation()
        .ids()
        .forEach(job -> byJob.computeIfAbsent(job, _ -> new ArrayList<>(1)).add(tombstone));
    charge(sizeOf(tombstone));
    unsent.add(tombstone.number());
    if (!tombstone.unsentOnly()) {
      items.add(tombstone.number());
    }
  }

  private static long sizeOf(Tombstone tombstone) {
    return 2L * tombstone.encode().sizeBytes()
        + (long) JOB_BYTES * tombstone.cancellation().ids().size();
  }

  private void charge(long more) {
    bytes += more;
    share.add(more);
  }

  /// Returns the tombstones of all jobs of which `row` is a part.
  Stream<Tombstone> above(ItemExtra row) {
    return JobRuns.cancelling(row).stream()
        .flatMap(job -> byJob.getOrDefault(job, List.of()).stream());
  }

  /// Returns a tombstone that cancels an item of this partition, or null.
  @Nullable Tombstone ofItem(ItemExtra item) {
    return isEmpty() ? null : above(item).filter(one -> !one.unsentOnly()).findFirst().orElse(null);
  }

  /// Whether the sweep may still find waiting parts of this job.
  boolean isSweeping(String job) {
    return byJob.getOrDefault(job, List.of()).stream().anyMatch(one -> items.has(one.number()));
  }

  /// Must be called for an item that gets a new position, which the sweep may have passed already.
  public void sweepAgainFor(ItemExtra item) {
    Tombstone tombstone = ofItem(item);
    if (tombstone != null) {
      items.add(tombstone.number());
    }
  }

  public long nextStep() {
    return swept.isEmpty() ? Math.min(unsent.nextStep(), items.nextStep()) : Long.MIN_VALUE;
  }

  void swept(Collection<Long> numbers) {
    swept.addAll(numbers);
  }

  void deleteSwept(TurnChanges changes) {
    for (int i = 0; i < CancelMemory.DELETES_MAX && !swept.isEmpty(); i++) {
      long number = swept.removeLast();
      Tombstone tombstone =
          unsent.has(number) || items.has(number) ? null : byNumber.remove(number);
      if (tombstone != null) {
        changes.deleteState(tombstone.key());
        charge(-sizeOf(tombstone));
        tombstone.cancellation().ids().forEach(job -> forget(job, number));
      }
    }
  }

  private void forget(String job, long number) {
    byJob.computeIfPresent(
        job,
        (_, all) -> {
          all.removeIf(one -> one.number() == number);
          return all.isEmpty() ? null : all;
        });
  }
}
