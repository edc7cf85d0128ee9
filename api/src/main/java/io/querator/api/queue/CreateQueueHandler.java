package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.FlowFields;
import io.querator.api.field.KeepFields;
import io.querator.api.quota.Quotas;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.Reply;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.QueueOptions;
import java.time.Duration;

/// Handles `queues.create`.
public record CreateQueueHandler(
    QueueLookup queues,
    QueueDefinitions definitions,
    QueueChecks checks,
    Namespaces namespaces,
    Quotas quotas,
    Deadlines deadlines)
    implements CallHandler<QueueInfo, Reply> {
  private static final RetryRule RETRIES = new RetryRule(Duration.ZERO, Duration.ZERO, 0, true);

  @Override
  public Reply handle(QueueInfo info, RequestContext context) {
    String name = info.getQueueName();
    String namespace = checkName(info, context.access());
    checks.deadQueue(info, namespace, "", context.access());
    QueueDefinition definition = definition(info, context.access());
    IgnoredSettings.checkRepeated(info, definition);
    quotas.checkQueues(namespace, 1);
    return Refusals.changed(name, create(name, namespace, definition), "");
  }

  /// Makes the checks that come before the check of the dead-letter queue.
  ///
  /// @return the namespace of the new queue
  private String checkName(QueueInfo info, CallAccess access) {
    String name = info.getQueueName();
    QueueChecks.syntax(info);
    String namespace = Namespaces.orDefault(info.getNamespace());
    access.checkChosen(namespace, name);
    namespaces.checkExists(namespace);
    queues.checkLoaded();
    if (queues.queues().find(name) != null) {
      throw Refusals.exists(name);
    }
    QueueChecks.newName("queue name", name);
    return namespace;
  }

  /// Makes the checks that come after the check of the dead-letter queue, and returns the
  /// definition.
  QueueDefinition definition(QueueInfo info, CallAccess access) {
    checkInherits(info.getQueueName(), access);
    return definition(info);
  }

  /// As [#definition(QueueInfo, CallAccess)], for a queue that no caller has asked for.
  QueueDefinition definition(QueueInfo info) {
    boolean dropDead = info.hasDeadQueue() && info.getDeadQueue().isEmpty();
    QueueChecks.Timeouts timeouts = QueueChecks.Timeouts.of(info);
    QueueDefinition definition =
        new QueueDefinition(
                info.getDeadQueue(),
                info.getReference(),
                timeouts.lease(),
                timeouts.expire(),
                info.getMaxAttempts(),
                info.getRequestedPartitions(),
                RetryRules.of(info, RETRIES),
                Pause.NONE,
                null,
                FlowFields.flow(info, Flow.NONE))
            .withOptions(OptionFields.of(info, QueueOptions.NONE))
            .withDeadQueue(info.getDeadQueue(), new DeadLetterRule(dropDead, false, false));
    QueueChecks.sqsAttempts(null, definition);
    checks.definition(definition);
    return KeepFields.created(info, definition);
  }

  /// Queues keep referring to a dead-letter queue after it has been deleted. A new queue with that
  /// name would receive their dead items, so the caller must also have the permission to create
  /// those queues.
  private void checkInherits(String name, CallAccess access) {
    queues
        .queues()
        .withDeadQueue(name)
        .forEach(queue ->
            access.check(Permission.QUEUE_CREATE, queue.record().namespace(), queue.name()));
  }

  /// Creates the queue, and deletes it again if its namespace was deleted concurrently.
  /// [io.querator.access.AccessCalls] handles the other side of this race.
  DefinitionResult create(String name, String namespace, QueueDefinition definition) {
    DefinitionResult created =
        definitions.create(name, namespace, definition, deadlines.ofDefinition());
    if (created == DefinitionResult.DONE
        && !namespace.equals(Limits.SYSTEM_NAMESPACE)
        && namespaces.isGone(namespace)) {
      var _ = definitions.delete(name, false, deadlines.ofDefinition());
      throw Namespaces.missing(namespace);
    }
    return created;
  }
}
