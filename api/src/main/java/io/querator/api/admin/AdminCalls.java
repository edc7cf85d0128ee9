package io.querator.api.admin;

import io.querator.access.AccessCalls;
import io.querator.access.AccessData;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.queue.Namespaces;
import io.querator.client.Call;
import io.querator.service.health.ClusterFindings;
import io.querator.service.wiring.NodeService;

/// Registers the calls of administrators.
public final class AdminCalls {
  private AdminCalls() {}

  public static void register(
      CallHandlers.Builder calls, NodeService service, QueueLookup queues, AccessData access) {
    MoveChecks moves = new MoveChecks(service.moves());
    ClusterFindings findings = service.clusterFindings();

    calls
        .on(Call.CLUSTER_DRAIN, new DrainHandler(service.member(), findings::isUnreachable, true))
        .on(
            Call.CLUSTER_UNDRAIN,
            new DrainHandler(service.member(), findings::isUnreachable, false))
        .onChange(Call.PARTITIONS_MOVE, new MovePartitionHandler(service.moves(), queues, moves))
        .onChange(Call.STORAGES_DRAIN, new DrainStorageHandler(service.moves(), queues, moves))
        .on(Call.ACCESS_ME, new AccessMeHandler());
    new BackendCalls(queues, service::allNodesAreNew)
        .register(calls, service.storages(), service.moves(), service.stats(), access);
    new AccessCalls(access, new Namespaces(access, queues)).bind(new AccessHandlers(calls));
  }
}
