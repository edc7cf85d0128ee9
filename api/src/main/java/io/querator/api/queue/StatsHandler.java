package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.api.route.NodeCall;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueLogicalStats;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueStatsResponse;
import io.querator.queue.PartitionStats;
import io.querator.queue.model.SuspendedCounts;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Handles `queue.stats`.
public record StatsHandler(
    QueueLookup queues, InstantSource clock, NodeCall<QueueStatsRequest, QueueStatsResponse> nodes)
    implements CallHandler<QueueStatsRequest, QueueStatsResponse> {
  private static final int NOT_READY = -1;

  @Override
  public QueueStatsResponse handle(QueueStatsRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    return merged(
        own(queue, false),
        nodes.askOthers(request, context).stream().flatMap(Optional::stream).toList());
  }

  /// The part that each node answers about its own partitions.
  QueueStatsResponse part(QueueStatsRequest request, RequestContext context) {
    return own(queues.find(request.getQueueName(), context.access()), true);
  }

  /// @param hereOnly whether to leave out the partitions that are not open on this node
  private QueueStatsResponse own(ServedQueue queue, boolean hereOnly) {
    ServedQueue.Waiting waiting = queue.waiting();
    QueueLogicalStats.Builder logical =
        QueueLogicalStats.newBuilder()
            .setProduceWaiting(waiting.produces())
            .setLeaseWaiting(waiting.leases())
            .setCompleteWaiting(waiting.completes())
            .setInFlight(waiting.inFlight());
    Pause pause = queue.record().definition().pause();
    if (!pause.equals(Pause.NONE)) {
      logical.setPaused(QueueInfos.paused(pause));
    }
    long now = clock.instant().toEpochMilli();
    Duration expireTimeout = queue.view().settings().expireTimeout();
    queue.partitions().stream()
        .filter(slot -> !hereOnly || slot.isServedHere())
        .forEach(slot -> logical.addPartitions(stats(slot, expireTimeout, now)));
    return QueueStatsResponse.newBuilder()
        .setQueueName(queue.name())
        .addLogicalQueues(logical)
        .build();
  }

  private static QueueStatsResponse merged(
      QueueStatsResponse own, List<QueueStatsResponse> others) {
    QueueLogicalStats.Builder sum = own.getLogicalQueues(0).toBuilder();
    Map<Integer, QueuePartitionStats> elsewhere = new HashMap<>();
    for (QueueStatsResponse other : others) {
      QueueLogicalStats stats = other.getLogicalQueues(0);
      sum.setProduceWaiting(sum.getProduceWaiting() + stats.getProduceWaiting())
          .setLeaseWaiting(sum.getLeaseWaiting() + stats.getLeaseWaiting())
          .setCompleteWaiting(sum.getCompleteWaiting() + stats.getCompleteWaiting())
          .setInFlight(sum.getInFlight() + stats.getInFlight());
      stats.getPartitionsList().forEach(one -> elsewhere.put(one.getPartition(), one));
    }
    for (int i = 0; i < sum.getPartitionsCount(); i++) {
      QueuePartitionStats there = elsewhere.get(sum.getPartitions(i).getPartition());
      if (there != null) {
        // Previous release: its nodes do not send `un_leased`.
        int waiting = clamped(there.getTotal() - there.getTotalLeased());
        sum.setPartitions(i, there.toBuilder().setUnLeased(waiting));
      }
    }
    return own.toBuilder().setLogicalQueues(0, sum).build();
  }

  private static QueuePartitionStats stats(PartitionSlot slot, Duration expireTimeout, long now) {
    QueuePartitionStats.Builder answer =
        QueuePartitionStats.newBuilder().setPartition(slot.index());
    PartitionStats stats = slot.stats();
    if (stats == null || slot.health() != PartitionSlot.Health.SERVING) {
      int failures = slot.failures();
      return answer
          .setFailures(failures == 0 ? NOT_READY : failures)
          .setAverageAge(GoDuration.format(Duration.ZERO))
          .setAverageLeasedAge(GoDuration.format(Duration.ZERO))
          .build();
    }
    SuspendedCounts suspended = stats.chains().suspended().counts();
    return answer
        .setTotal(clamped(stats.total()))
        .setTotalLeased(stats.leased())
        .setScheduled(clamped(stats.scheduled()))
        .setUnLeased(clamped(stats.total() - stats.leased()))
        .setNextLifecycleRun(untilExpiryCheck(stats, expireTimeout, now))
        .setRetrying(clamped(stats.retrying().total()))
        .setWaitingForParts(clamped(suspended.parts()))
        .setWaitingForSignal(clamped(suspended.signal()))
        .setSleeping(clamped(suspended.sleep()))
        .setOutgoing(clamped(stats.chains().outgoing()))
        .setKept(clamped(stats.chains().kept()))
        .setFailures(stats.exact() ? 0 : NOT_READY)
        .setAverageAge(age(stats, now))
        .setAverageLeasedAge(timeLeft(stats, now))
        .build();
  }

  private static int clamped(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  private static String age(PartitionStats stats, long now) {
    if (stats.total() <= 0) {
      return GoDuration.format(Duration.ZERO);
    }
    long createdAt = stats.baseMillis() + Math.floorDiv(stats.createdSumMillis(), stats.total());
    return format(now - createdAt);
  }

  private static String timeLeft(PartitionStats stats, long now) {
    if (stats.leased() <= 0) {
      return GoDuration.format(Duration.ZERO);
    }
    long deadline = stats.baseMillis() + Math.floorDiv(stats.deadlineSumMillis(), stats.leased());
    return format(deadline - now);
  }

  /// An item that is produced now needs a check after `expireTimeout`, so that is the upper limit.
  private static String untilExpiryCheck(PartitionStats stats, Duration expireTimeout, long now) {
    long millis = stats.nextExpiryCheck() / 1_000 - stats.clockOffset() / 1_000 - now;
    return GoDuration.format(
        Collections.min(List.of(Duration.ofMillis(Math.max(1, millis)), expireTimeout)));
  }

  private static String format(long millis) {
    return GoDuration.format(Duration.ofMillis(Math.max(0, millis)));
  }
}
