package io.querator.api.queue;

import io.querator.access.AccessData;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.field.Deadlines;
import io.querator.api.plan.PlanHandler;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.wiring.NodeService;
import java.time.Duration;

/// Registers the calls about whole queues.
public final class QueueCalls {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);

  private QueueCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      PlanHandler.Builder plans,
      NodeService service,
      QueueLookup queues,
      Routes routes,
      AutomaticDeadQueues deadQueues,
      AccessData access,
      Quotas quotas) {
    Deadlines deadlines = new Deadlines(service.clock());
    QueueDefinitions definitions = service.definitions();
    QueueChecks checks = new QueueChecks(queues, definitions.partitionsMax());
    SubscriptionChanges subscribed =
        new SubscriptionChanges(service.queues(), definitions, service.transfers());
    WorkAtRisk workAtRisk = new WorkAtRisk(service.queues(), service.stats(), subscribed);
    Namespaces namespaces = new Namespaces(access, queues);
    CreateQueueHandler create =
        new CreateQueueHandler(queues, definitions, checks, namespaces, quotas, deadlines);
    DefinitionChanges changes =
        new DefinitionChanges(
            service.queues(), definitions, workAtRisk, service::clusterSupports, checks, deadlines);
    PauseHandler pause = new PauseHandler(queues, deadlines, definitions, service::clusterSupports);
    ClearHandler clear = ClearHandler.of(queues, deadlines, routes);
    ReloadHandler reload = ReloadHandler.of(queues, deadlines, routes, service::reopen);
    StatsHandler stats =
        new StatsHandler(
            queues, service.calendar(), routes.onNodes(Call.QUEUE_STATS, NODE_TIMEOUT));
    ListPartitionsHandler partitions =
        new ListPartitionsHandler(queues, routes.onNodes(Call.PARTITIONS_LIST, NODE_TIMEOUT));

    QueuePlacements placements =
        new QueuePlacements(service.storages(), service.moves(), service::allNodesAreNew);

    PutQueueHandler put = new PutQueueHandler(create, changes, queues, definitions, workAtRisk);
    SubscriptionHandlers subscriptions =
        new SubscriptionHandlers(queues, deadlines, routes, subscribed);

    service.transfers().provideDeadQueuesBy(queue -> deadQueues.provide(queue, create));
    subscriptions.register(calls);
    plans.on(Call.QUEUES_PUT, put::plan).on(Call.SUBSCRIPTIONS_PUT, subscriptions::plan);
    calls
        .onChange(Call.QUEUES_PUT, put)
        .onChange(Call.QUEUES_CREATE, create)
        .onChange(Call.QUEUES_UPDATE, new UpdateQueueHandler(queues, changes))
        .onChange(
            Call.QUEUES_DELETE,
            new DeleteQueueHandler(queues, deadlines, definitions, workAtRisk, subscribed))
        .on(Call.QUEUES_LIST, new ListQueuesHandler(queues, placements))
        .on(Call.QUEUES_INFO, new QueueInfoHandler(queues, placements))
        .onChange(Call.QUEUE_PAUSE, pause)
        .onChange(
            Call.QUEUE_RESUME,
            (request, context) -> pause.resume(request.getQueueName(), context.access()))
        .on(Call.QUEUE_CLEAR, clear, clear.part())
        .on(Call.QUEUE_RELOAD, reload, reload.part())
        .on(Call.QUEUE_STATS, stats, stats::part)
        .on(Call.PARTITIONS_LIST, partitions, partitions::part);
  }
}
