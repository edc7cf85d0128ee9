package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.Reply;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.Subscription;
import java.util.List;

/// Handles `queues.delete`.
record DeleteQueueHandler(
    QueueLookup queues,
    Deadlines deadlines,
    QueueDefinitions definitions,
    WorkAtRisk workAtRisk,
    SubscriptionChanges subscriptions)
    implements CallHandler<QueuesDeleteRequest, Reply> {
  private static final int WARNINGS_MAX = 200;

  @Override
  public Reply handle(QueuesDeleteRequest request, RequestContext context) {
    String name = request.getQueueName();
    QueueChecks.name(name);
    ServedQueue queue = queues.existing(name, context.access());
    List<String> warnings = endingSubscriptions(name, context.access());
    boolean ifUnused = !request.getForce();
    List<String> risks = ifUnused ? List.of() : workAtRisk.ofDeletion(queue);
    DefinitionResult result = definitions.delete(name, ifUnused, deadlines.ofDefinition());
    if (result == DefinitionResult.DONE) {
      subscriptions.targetDeleted(name, deadlines.ofDefinition());
    }
    return Refusals.changed(name, result, queues.queues().deadQueueOf(name)).toBuilder()
        .addAllWarnings(warnings)
        .addAllWarnings(risks)
        .build();
  }

  /// Describes the subscriptions from and to a queue.
  private List<String> endingSubscriptions(String deleted, CallAccess access) {
    return queues.queues().all().stream()
        .flatMap(source ->
            source.settings().keeping().subscriptions().stream()
                .filter(one -> source.name().equals(deleted) || one.to().equals(deleted))
                .map(one -> describe(source, one, access)))
        .map(subscription ->
            "%s was deleted with '%s'. If you create the queue again, subscribe again."
                .formatted(subscription, deleted))
        .limit(WARNINGS_MAX)
        .toList();
  }

  private static String describe(ServedQueue source, Subscription subscription, CallAccess access) {
    String namespace = source.record().namespace();
    boolean isVisible =
        access.may(namespace, source.name()) || access.mayLearnOf(namespace, source.name());
    return isVisible
        ? "Subscription '%s' of '%s'".formatted(subscription.name(), source.name())
        : "A subscription of another queue";
  }
}
