package io.querator.api.admin;

import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.CallHandler;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.client.Call;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.relocation.PartitionMoves;
import io.querator.service.storage.Storages;
import java.util.function.BooleanSupplier;

/// Registers the calls about the storages' affinities, and makes the checks that they share.
record BackendCalls(QueueLookup queues, BooleanSupplier allNodesAreNew) {
  void register(
      CallHandlers.Builder calls,
      Storages storages,
      PartitionMoves moves,
      ClusterStats stats,
      AccessData saved) {
    storages.overrideAffinitiesBy(saved.book()::affinities);
    calls
        .on(
            Call.STORAGE_BACKENDS_LIST,
            checked(
                "storage/backends.list",
                new ListBackendsHandler(storages, queues.queues(), stats, moves)))
        .onChange(
            Call.STORAGE_BACKENDS_UPDATE,
            checked("storage/backends.update", new UpdateBackendHandler(storages, saved)))
        .onChange(
            Call.QUEUES_REBALANCE,
            checked("queues.rebalance", new RebalanceHandler(storages, moves, saved)));
  }

  private <Q extends Message, A extends Message> CallHandler<Q, A> checked(
      String name, CallHandler<Q, A> handler) {
    return (request, context) -> {
      context.access().checkSystem();
      queues.checkLoaded();
      // Previous release: its nodes do not have these calls, and ignore saved affinities.
      if (!allNodesAreNew.getAsBoolean()) {
        throw Refusals.tooOld(name);
      }
      return handler.handle(request, context);
    };
  }
}
