package io.querator.api.admin;

import io.querator.access.AccessData;
import io.querator.api.CallHandler;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.queue.QueuePlacements;
import io.querator.client.message.QueuesRebalanceRequest;
import io.querator.client.message.QueuesRebalanceResponse;
import io.querator.service.relocation.PartitionMoves;
import io.querator.service.relocation.RebalancePlan;
import io.querator.service.storage.Storages;
import java.time.Duration;
import java.util.List;

/// Handles `queues.rebalance`, which moves partitions so that they follow the affinities.
record RebalanceHandler(Storages storages, PartitionMoves moves, AccessData saved)
    implements CallHandler<QueuesRebalanceRequest, QueuesRebalanceResponse> {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  @Override
  public QueuesRebalanceResponse handle(QueuesRebalanceRequest request, RequestContext context) {
    // This node may have missed an affinity that another node has just saved.
    if (!saved.catchUp(READ_TIMEOUT)) {
      throw Refusals.notReady("the saved affinities could not be read in time");
    }
    if (!storages.takePartitions()) {
      throw Refusals.invalid(QueuePlacements.REBALANCE_REFUSED);
    }
    RebalancePlan started = moves.rebalance();
    int partitions = started.byQueue().values().stream().mapToInt(List::size).sum();
    return QueuesRebalanceResponse.newBuilder()
        .setQueuesChanged(started.byQueue().size())
        .setPartitionsCreated(partitions)
        .setPartitionsDraining(partitions)
        .build();
  }
}
