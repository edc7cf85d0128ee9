package io.querator.api.checkpoint;

import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.route.PartitionOfIds;
import io.querator.api.route.Placements;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.service.wiring.NodeService;

/// Registers the calls for checkpoints and signals.
public final class CheckpointCalls {
  private CheckpointCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      QueueLookup queues,
      Routes routes,
      JobRoutes jobs,
      ListCheckpointsHandler list,
      RecentGiveBacks giveBacks,
      AfterOutbox afterOutbox) {
    Deadlines deadlines = new Deadlines(service.clock());
    CheckpointUse use = new CheckpointUse(jobs, service.items());
    CheckpointHandler checkpoint =
        new CheckpointHandler(
            queues, deadlines, routes, use, new RefusedIds(service.items()), giveBacks);
    SignalHandler signal = new SignalHandler(queues, deadlines, routes, jobs, use, afterOutbox);
    PartitionOfIds byIds = new PartitionOfIds(queues, service.definitions().partitionsMax());
    Placements placements =
        new Placements(service.queues(), service.member(), service.router(), service.calendar());
    calls
        .on(Call.QUEUE_CHECKPOINT, checkpoint, checkpoint.part())
        .onChange(
            Call.QUEUE_CHECKPOINT_BATCH,
            new CheckpointBatchHandler(queues, deadlines, checkpoint)
                .onOwner(routes, byIds, placements))
        .on(Call.QUEUE_SIGNAL, signal, signal.part())
        .on(Call.QUEUE_CHECKPOINTS, list, list.part());
  }
}
