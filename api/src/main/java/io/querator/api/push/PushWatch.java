package io.querator.api.push;

import io.querator.client.message.PushStatus;
import io.querator.queue.PendingWork;
import io.querator.queue.ProgressTimer;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.ownership.OwnerTask;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Notices when a queue has items to push and none of them moves. It runs apart from [PushTask] and
/// reads the queue's own counters, so it also notices a pusher that hangs or has never started.
public record PushWatch(ClusterStats clusterStats, InstantSource calendar, LocalPush local)
    implements OwnerTask {
  @Override
  public String name() {
    return "push-watch";
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return queue.record().definition().push() != null;
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    return PushTask.pushingPartitions(queue);
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    ProgressTimer timer = new ProgressTimer(PendingWork.Kind.PUSH);
    return new Job() {
      @Override
      public Optional<Duration> step() {
        if (partitionsWithWork(queue).isEmpty()) {
          return Optional.empty();
        }
        PushStatus status =
            local.statuses().apply(queue.name()).orElse(PushStatus.getDefaultInstance());
        boolean isPending =
            !queue.settings().paused() && isPending(status, clusterStats.ofOwners(queue));
        slot.reportPush(timer.observe(isPending, "", Micros.of(calendar.instant())));
        return Optional.of(RecentWork.STEP);
      }

      @Override
      public void stop() {
        slot.reportPush(PendingWork.NONE);
      }
    };
  }

  /// A slow or failing receiver is no stall: each request ends at its timeout, and failures have
  /// their own notices.
  static boolean isPending(PushStatus status, QueueStats stats) {
    long settled = stats.recent().sum(Kind.COMPLETED, 1) + stats.recent().sum(Kind.FAILED, 1);
    if (settled > 0 || status.getInFlight() > 0) {
      return false;
    }
    boolean hasReady = stats.waiting() > 0 && !stats.isHeldBack();
    // A pusher that has stopped asking for items may be holding leased items that it cannot send.
    return status.getStalledSeconds() > 0
        ? hasReady || stats.leased() > 0
        : hasReady && status.getResting() == 0;
  }
}
