package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.Reply;
import io.querator.service.NodeService;
import io.querator.service.catalog.DefinitionResult;

/// Handles `queues.delete`.
public record DeleteQueueHandler(NodeService service, QueueLookup queues, Deadlines deadlines)
    implements CallHandler<QueuesDeleteRequest, Reply> {
  @Override
  public Reply handle(QueuesDeleteRequest request, RequestContext context) {
    String name = request.getQueueName();
    QueueChecks.name(name);
    queues.existing(name, context.access());
    boolean needsForce = context.optedIn() || service.definitions().deleteNeedsForce();
    boolean ifUnused = needsForce && !request.getForce();
    DefinitionResult result =
        service.definitions().delete(name, ifUnused, deadlines.ofDefinition());
    if (result == DefinitionResult.DONE) {
      SubscriptionChanges.targetDeleted(service, name, deadlines.ofDefinition());
    }
    return Refusals.changed(name, result, service.queues().deadQueueOf(name));
  }
}
