package io.querator.api.queue;

import io.querator.api.QueueLookup;
import io.querator.api.Wiring;
import io.querator.api.field.Deadlines;
import io.querator.client.Call;
import io.querator.service.NodeService;
import java.time.Duration;

/// Registers the calls about whole queues.
public final class QueueCalls {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);

  private QueueCalls() {}

  public static void register(Wiring wiring) {
    SubscriptionHandlers.register(wiring);
    NodeService service = wiring.service();
    QueueLookup queues = wiring.queues();
    Deadlines deadlines = wiring.deadlines();
    QueueChecks checks = new QueueChecks(service);
    Namespaces namespaces = new Namespaces(wiring.access(), service);
    CreateQueueHandler create =
        new CreateQueueHandler(service, checks, namespaces, wiring.quotas(), deadlines);
    UpdateQueueHandler update = new UpdateQueueHandler(service, queues, checks, deadlines);
    PauseHandler pause = new PauseHandler(service.definitions(), queues, deadlines);
    ClearHandler clear = ClearHandler.of(wiring);
    ReloadHandler reload = ReloadHandler.of(wiring);
    StatsHandler stats =
        new StatsHandler(
            queues, service.clock(), wiring.routes().onNodes(Call.QUEUE_STATS, NODE_TIMEOUT));
    ListPartitionsHandler partitions =
        new ListPartitionsHandler(
            queues, wiring.routes().onNodes(Call.PARTITIONS_LIST, NODE_TIMEOUT));

    wiring
        .calls()
        .onChange(Call.QUEUES_PUT, new PutQueueHandler(create, update))
        .onChange(Call.QUEUES_CREATE, create)
        .onChange(Call.QUEUES_UPDATE, update)
        .onChange(Call.QUEUES_DELETE, new DeleteQueueHandler(service, queues, deadlines))
        .on(Call.QUEUES_LIST, new ListQueuesHandler(queues))
        .on(Call.QUEUES_INFO, new QueueInfoHandler(queues))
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
