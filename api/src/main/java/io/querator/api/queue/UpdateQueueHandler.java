package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.Reply;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// Handles `queues.update`. Unlike `queues.put`, it creates neither the queue nor its dead-letter
/// queue.
record UpdateQueueHandler(QueueLookup queues, DefinitionChanges changes)
    implements CallHandler<QueueInfo, Reply> {
  @Override
  public Reply handle(QueueInfo info, RequestContext context) {
    String name = info.getQueueName();
    QueueChecks.syntax(info.toBuilder().clearNamespace().build());
    QueueRecord queue = queues.existing(name, context.access()).record();
    QueueChecks.staysWhatItIs(info.getTopic(), queue);
    Function<QueueRecord, QueueInfo> request =
        Objects.requireNonNullElse(context.queueEdit(), _ -> info);
    DefinitionChanges.Stored stored =
        changes.store(
            name, before -> Optional.of(changed(before, request.apply(before), context.access())));
    return Refusals.changed(name, stored.result(), "").toBuilder()
        .addAllWarnings(IgnoredSettings.of(info, queue))
        .addAllWarnings(stored.warnings())
        .build();
  }

  private QueueDefinition changed(QueueRecord stored, QueueInfo request, CallAccess access) {
    QueueChecks checks = changes.checks();
    checks.deadQueue(request, stored.namespace(), stored.definition().deadQueue(), access);
    DefinitionChanges.Change change =
        changes.check(stored, kept(stored.definition(), request), request, access, checks::known);
    IgnoredSettings.checkRepeated(request, stored.definition());
    return change.definition();
  }

  /// Returns the settings that apply if the request leaves them out. A request with `if_updated_at`
  /// is an edited response of `queues.info`, which omits empty values and lists every paused
  /// tenant.
  private static QueueDefinition kept(QueueDefinition stored, QueueInfo request) {
    return DefinitionChanges.isConditional(request)
        ? stored
            .withBasics(
                "", "", stored.leaseTimeout(), stored.expireTimeout(), 0, stored.partitions())
            .withFlow(request.hasFlow() ? Flow.NONE : stored.flow())
        : stored;
  }
}
