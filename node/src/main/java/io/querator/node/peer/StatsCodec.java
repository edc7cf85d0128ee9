package io.querator.node.peer;

import io.querator.cluster.WireNumbers;
import io.querator.node.peer.message.Wire;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.model.ChainStats;
import io.querator.queue.model.SuspendedStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.Micros;
import java.util.HashSet;
import java.util.List;

/// Converts queue statistics to and from the messages of `peer.proto`.
final class StatsCodec {
  private static final WireNumbers<PendingWork.Kind> PENDING_KINDS =
      new WireNumbers<>(
          PendingWork.Kind.class,
          kind ->
              switch (kind) {
                case TRANSFER -> 0;
                case SUBSCRIPTION -> 1;
                case PUSH -> 2;
              });

  private StatsCodec() {}

  /// @param now in epoch microseconds. Times are sent relative to `now`, so that clock skew between
  ///   nodes does not matter
  static Wire.QueueStats message(QueueStats stats, long now) {
    Wire.QueueStats.Builder message =
        Wire.QueueStats.newBuilder()
            .setQueue(stats.queue())
            .setLeaseCalls(stats.leaseCalls())
            .addAllConsumers(stats.consumers());
    stats.partitions().forEach(one -> message.addPartitions(message(one, now)));
    RecentWork recent = stats.recent();
    recent.tell(Kind.PRODUCED, message::addProduced);
    recent.tell(Kind.LEASED, message::addLeased);
    recent.tell(Kind.COMPLETED, message::addCompleted);
    recent.tell(Kind.FAILED, message::addFailed);
    recent.tell(Kind.WAITING, message::addWaiting);
    return message.build();
  }

  private static Wire.PartitionStats message(PartitionReport stats, long now) {
    Wire.PartitionStats.Builder message = Wire.PartitionStats.newBuilder();
    if (stats.nextDue() != PartitionReport.NEVER) {
      message.setNextDue(Math.max(0, stats.nextDue() - now));
    }
    if (stats.headSince() != PartitionReport.NEVER) {
      message.setOldest(Math.max(0, now - stats.headSince()));
    }
    if (!stats.chains().suspended().equals(SuspendedStats.NONE)) {
      message.setSuspended(JoinCodec.message(stats.chains().suspended()));
    }
    PartitionReport.Flow flow = stats.flow();
    if (flow != null) {
      message.setOldestFree(Math.max(0, now - flow.freeSince())).setHeldBack(flow.heldBack());
      message.setHoldLeft(Math.max(0, flow.heldUntil() - now));
    }
    return message
        .setPartition(stats.index())
        .setEpoch(stats.epoch())
        .setNotServed(!stats.served())
        .setStalled(stats.stalled())
        .setCounting(!stats.exact())
        .setWaiting(stats.waiting())
        .setLeased(stats.leased())
        .setScheduled(stats.scheduled())
        .setRetryingScheduled(stats.retrying().scheduled())
        .setRetryingInGroups(stats.retrying().inGroups())
        .setBlockedGroups(stats.retrying().blockedGroups())
        .setDueSoon(stats.dueSoon())
        .setCancelled(stats.chains().cancelled())
        .setKept(stats.chains().kept())
        .setOutgoing(stats.chains().outgoing())
        .setWaitsFor(stats.chains().waitsFor())
        .setBehind(stats.chains().behindMicros())
        .setPendingKind(PENDING_KINDS.of(stats.pending().kind()))
        .setPendingName(stats.pending().name())
        .setPendingAge(Micros.of(stats.pending().age(now)))
        .setReturning(stats.returning())
        .setSendsDead(stats.sendsDead())
        .build();
  }

  static QueueStats stats(Wire.QueueStats message, long now) {
    return new QueueStats(
        message.getQueue(),
        message.getPartitionsList().stream().map(one -> stats(one, now)).toList(),
        message.getLeaseCalls(),
        new HashSet<>(message.getConsumersList()),
        RecentWork.of(kind -> points(message, kind)));
  }

  private static int[] points(Wire.QueueStats message, Kind kind) {
    return numbers(
        switch (kind) {
          case PRODUCED -> message.getProducedList();
          case LEASED -> message.getLeasedList();
          case COMPLETED -> message.getCompletedList();
          case FAILED -> message.getFailedList();
          case WAITING -> message.getWaitingList();
        });
  }

  private static int[] numbers(List<Integer> points) {
    int[] numbers = new int[points.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = points.get(i);
    }
    return numbers;
  }

  static Wire.Holder message(LeaseHolder holder, long now) {
    return Wire.Holder.newBuilder()
        .setClient(holder.client())
        .setItems(holder.items())
        .setHeld(now - holder.since())
        .setLeft(holder.until() - now)
        .build();
  }

  static LeaseHolder holder(Wire.Holder message, long now) {
    return new LeaseHolder(
        message.getClient(), message.getItems(), now - message.getHeld(), now + message.getLeft());
  }

  private static PartitionReport stats(Wire.PartitionStats message, long now) {
    return new PartitionReport(
        message.getPartition(),
        message.getEpoch(),
        !message.getNotServed(),
        message.getStalled(),
        !message.getCounting(),
        message.getWaiting(),
        message.getLeased(),
        message.getScheduled(),
        RetryCounts.of(
            message.getRetryingScheduled(),
            message.getRetryingInGroups(),
            message.getBlockedGroups()),
        message.getDueSoon(),
        message.hasNextDue() ? now + message.getNextDue() : PartitionReport.NEVER,
        since(message.getOldest(), now),
        message.hasOldestFree()
            ? new PartitionReport.Flow(
                since(message.getOldestFree(), now),
                message.getHeldBack(),
                message.getHoldLeft() == 0 ? 0 : now + message.getHoldLeft())
            : null,
        message.getReturning(),
        message.getSendsDead(),
        new ChainStats(
            message.getKept(),
            message.getOutgoing(),
            message.getWaitsFor(),
            0,
            message.getCancelled(),
            message.getBehind(),
            JoinCodec.stats(message.getSuspended())),
        pending(message, now));
  }

  /// A kind that only a newer node knows is reported as a transfer.
  private static PendingWork pending(Wire.PartitionStats message, long now) {
    return message.getPendingAge() == 0
        ? PendingWork.NONE
        : new PendingWork(
            PENDING_KINDS.constant(message.getPendingKind(), PendingWork.Kind.TRANSFER),
            message.getPendingName(),
            now - message.getPendingAge());
  }

  private static long since(long age, long now) {
    return age == 0 ? PartitionReport.NEVER : now - age;
  }
}
