package io.querator.queue.loop;

import io.querator.queue.PartitionStats;
import io.querator.queue.PartitionStats.Status;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.change.ItemTotals;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.inspect.FlowInspector;
import io.querator.queue.memory.DelayedItems;
import io.querator.queue.memory.ItemCounts;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Publishes a partition's statistics to other threads after each turn. Only the partition loop
/// calls [#publish]. The getters are thread-safe.
final class StatsPublisher {
  private final PartitionKey key;
  private final WaitingRoom room;
  private final Mailbox mailbox;
  private volatile PartitionStats stats = PartitionStats.of(Status.OPENING);
  private volatile PartitionStats statsWhileOpen = stats;
  private volatile List<String> nestedQueues = List.of();
  private volatile @Nullable DelayedItems delayed;
  private volatile boolean usesBatches;
  private volatile boolean usesChains;
  private volatile boolean usesJobFormat;
  private volatile boolean sendsDead;
  private volatile boolean hasSchedules;
  private volatile PendingWork pending = PendingWork.NONE;
  private volatile long nextReturn = Long.MAX_VALUE;
  private volatile OptionalLong freeSince = OptionalLong.empty();

  StatsPublisher(PartitionKey key, WaitingRoom room, Mailbox mailbox) {
    this.key = key;
    this.room = room;
    this.mailbox = mailbox;
  }

  PartitionStats stats() {
    return stats;
  }

  PartitionStats statsWhileOpen() {
    return statsWhileOpen;
  }

  List<String> nestedQueues() {
    return nestedQueues;
  }

  PendingWork pending() {
    return pending;
  }

  /// Must be called before [#publish], which invalidates the readers' caches.
  void publishPending(PendingWork oldest) {
    pending = oldest;
  }

  OptionalLong freeSince() {
    return freeSince;
  }

  boolean usesJobFormat() {
    return usesJobFormat;
  }

  boolean usesBatches() {
    return usesBatches;
  }

  long nextReturn() {
    return nextReturn;
  }

  boolean hasSchedules() {
    return hasSchedules;
  }

  boolean sendsDead() {
    return sendsDead;
  }

  boolean usesChains() {
    return usesChains;
  }

  long firstDue() {
    DelayedItems published = delayed;
    return published == null ? Long.MAX_VALUE : published.firstDue();
  }

  int countDue(long until) {
    DelayedItems published = delayed;
    return published == null ? 0 : published.countDue(until);
  }

  /// @param memory null if the memory is not loaded, in which case only the status is published
  /// @param paused whether leasing is paused. No ready items are reported then, so that lease
  ///   requests do not wake this partition
  /// @param nextExpiryCheck see [PartitionStats]
  void publish(
      Status status,
      @Nullable PartitionMemory memory,
      ItemTotals totals,
      boolean paused,
      long nextExpiryCheck) {
    delayed = memory == null ? null : memory.delayed;
    if (!usesBatches
        && memory != null
        && (memory.transfers.usesBatches() || memory.chains.isInUse())) {
      usesBatches = true;
    }
    if (!usesJobFormat && memory != null && memory.usesJobFormat()) {
      usesJobFormat = true;
    }

    if (!usesChains && memory != null && memory.chains.isInUse()) {
      usesChains = true;
    }
    if (memory != null && memory.hasFlow()) {
      freeSince = OptionalLong.of(FlowInspector.freeSince(memory));
    } else if (freeSince.isPresent()) {
      freeSince = OptionalLong.empty();
    }
    if (memory != null) {
      nestedQueues = memory.chains.nestedQueues();
      hasSchedules = !memory.cron.isEmpty();
    }
    PartitionStats latest =
        memory == null
            ? PartitionStats.of(status)
            : stats(status, memory, totals, paused, nextExpiryCheck);
    if (status != Status.CLOSED) {
      statsWhileOpen = latest;
    }
    stats = latest;
    sendsDead = memory != null && memory.lanes.dead.isSending();
    // Written after the statistics, so that a reader of both cannot miss an item that has returned.
    nextReturn =
        memory == null
            ? Long.MAX_VALUE
            : Math.min(memory.leases.firstExpiry(), memory.delayed.firstDue());
    room.sawPriority(stats.priority());
    room.sawFlow(stats.flow());
    room.changed();
    if (memory != null && !paused) {
      signalIfReady(memory);
    }
  }

  private static PartitionStats stats(
      Status status,
      PartitionMemory memory,
      ItemTotals totals,
      boolean paused,
      long nextExpiryCheck) {
    ItemCounts counts = memory.counts;
    LeaseOffer offer = LeaseOffer.of(memory);
    return new PartitionStats(
        status,
        memory.opened().epoch().value(),
        counts.total(),
        memory.leases.items(),
        counts.scheduled(),
        retrying(memory),
        counts.isExact(),
        counts.createdSumMillis(),
        memory.leases.deadlineSumMillis(),
        counts.baseMillis(),
        paused ? 0 : memory.ready(),
        !paused && offer.more(),
        offer.oldestPlacedAt(),
        offer.priority(),
        offer.nextPlacedAt(),
        memory.hasFlow() ? FlowStats.of(memory, offer.priority(), totals) : null,
        memory.clockOffset,
        totals.produced,
        totals.leased,
        totals.completed,
        totals.retried,
        totals.leasesExpired,
        totals.expired,
        totals.dead,
        totals.dropped,
        memory.chains.stats(totals),
        totals.skippedRuns,
        memory.heldUntil(),
        nextExpiryCheck);
  }

  private static RetryCounts retrying(PartitionMemory memory) {
    long scheduled = memory.counts.retrying();
    return memory.hasFlow()
        ? RetryCounts.of(
            scheduled, memory.flow().groups.retrying(), memory.flow().failingHeads().size())
        : RetryCounts.of(scheduled, 0, 0);
  }

  /// Requests another turn if items are ready although a lease request is waiting. A new request
  /// wakes only partitions whose published statistics show ready items, so it could have missed
  /// this partition by arriving between the turn's assignment and this publication. If no request
  /// waits on this node, the room notifies other nodes.
  private void signalIfReady(PartitionMemory memory) {
    if (memory.ready() == 0) {
      return;
    }
    if (!memory.leaseMemory.isWaiting() && room.hasWaiterFor(key)) {
      mailbox.signal();
    }
    room.ready(key);
  }
}
