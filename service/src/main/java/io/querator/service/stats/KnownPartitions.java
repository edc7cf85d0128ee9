package io.querator.service.stats;

import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.ChainStats;
import io.querator.service.routing.PartitionReport;
import java.util.List;

/// The reports of a queue's partitions, and their totals. [PartitionReport] describes the fields.
///
/// @param each the available reports, sorted by partition index
/// @param nextDue the earliest value of all partitions
/// @param headSince the earliest value of all partitions
/// @param freeSince the earliest value of all partitions
/// @param heldBack the number of waiting items in the partitions that may not deliver any item
/// @param stalled whether any partition is stalled
public record KnownPartitions(
    List<PartitionReport> each,
    long waiting,
    long leased,
    long scheduled,
    RetryCounts retrying,
    long dueSoon,
    long nextDue,
    long headSince,
    long freeSince,
    long heldBack,
    boolean stalled,
    ChainStats chains,
    PendingWork pending) {
  static KnownPartitions of(List<PartitionReport> each) {
    long waiting = 0;
    long leased = 0;
    long scheduled = 0;
    RetryCounts retrying = RetryCounts.NONE;
    long dueSoon = 0;
    long nextDue = PartitionReport.NEVER;
    long headSince = PartitionReport.NEVER;
    long freeSince = PartitionReport.NEVER;
    long heldBack = 0;
    boolean stalled = false;
    ChainStats chains = ChainStats.NONE;
    PendingWork pending = PendingWork.NONE;
    for (PartitionReport one : each) {
      waiting += one.waiting();
      leased += one.leased();
      scheduled += one.scheduled();
      retrying = retrying.plus(one.retrying());
      dueSoon += one.dueSoon();
      nextDue = Math.min(nextDue, one.nextDue());
      headSince = Math.min(headSince, one.headSince());
      freeSince = Math.min(freeSince, one.freeSince());
      heldBack += one.isHeldBack() ? one.waiting() : 0;
      stalled |= one.stalled();
      chains = chains.plus(one.chains());
      pending = pending.orOlder(one.pending());
    }
    return new KnownPartitions(
        List.copyOf(each),
        waiting,
        leased,
        scheduled,
        retrying,
        dueSoon,
        nextDue,
        headSince,
        freeSince,
        heldBack,
        stalled,
        chains,
        pending);
  }
}
