package io.querator.api.checkpoint;

import io.querator.api.CallHandlers;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.service.NodeService;

/// Registers the calls for checkpoints and signals.
public final class CheckpointCalls {
  private CheckpointCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      Routes routes,
      RecentGiveBacks giveBacks,
      AfterOutbox afterOutbox) {
    CheckpointHandler checkpoint = new CheckpointHandler(service, routes, giveBacks);
    SignalHandler signal = new SignalHandler(service, routes, afterOutbox);
    ListCheckpointsHandler list = new ListCheckpointsHandler(service, routes);
    calls
        .on(Call.QUEUE_CHECKPOINT, checkpoint, checkpoint.part())
        .onChange(
            Call.QUEUE_CHECKPOINT_BATCH,
            new CheckpointBatchHandler(service, checkpoint).onOwner(routes))
        .on(Call.QUEUE_SIGNAL, signal, signal.part())
        .on(Call.QUEUE_CHECKPOINTS, list, list.part());
  }
}
