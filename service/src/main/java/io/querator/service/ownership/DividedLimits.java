package io.querator.service.ownership;

import io.querator.queue.Partition;
import io.querator.queue.flow.limit.LimitCoordinator;
import io.querator.service.ServedQueue;
import io.querator.service.lease.LeasePeers;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Runs a [LimitCoordinator] for each queue whose limits are divided among several partitions. It
/// runs on the owner of the queue's first partition.
public record DividedLimits(LeasePeers peers, InstantSource clock) implements OwnerTask {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  @Override
  public String name() {
    return "division of limits";
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public boolean appliesTo(ServedQueue queue) {
    return queue.settings().scope().divided();
  }

  @Override
  public List<PartitionSlot> partitionsWithWork(ServedQueue queue) {
    return List.of(queue.partitions().getFirst());
  }

  @Override
  public Job start(ServedQueue queue, PartitionSlot slot) {
    Partition first = slot.partitionNow();
    if (first == null) {
      return Optional::empty;
    }
    LimitedPartitions partitions =
        new LimitedPartitions(queue, first, new PartitionRouter(peers, clock), clock);
    LimitCoordinator coordinator = new LimitCoordinator(queue.settings(), partitions);
    return () -> {
      if (!partitions.areOf(queue)) {
        return Optional.empty();
      }
      peers.notifyLeasing(queue.name()); // Makes the other owners report their demand.
      coordinator.round();
      return Optional.of(INTERVAL);
    };
  }
}
