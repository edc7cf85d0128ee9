package io.querator.api.queue;

import static java.util.Objects.requireNonNull;

import io.querator.api.CallAccess;
import io.querator.api.Refusals;
import io.querator.api.field.Deadlines;
import io.querator.api.field.KeepFields;
import io.querator.api.field.QueueFlows;
import io.querator.api.field.Timestamps;
import io.querator.api.push.PushDefinitions;
import io.querator.client.QueueDeclaration;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueInfo;
import io.querator.cluster.Release;
import io.querator.service.Queues;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Changes an existing queue for `queues.update` and `queues.put`. A setting that the request does
/// not name keeps its value.
record DefinitionChanges(
    Queues queues,
    QueueDefinitions definitions,
    WorkAtRisk workAtRisk,
    Predicate<Release> clusterSupports,
    QueueChecks checks,
    Deadlines deadlines) {
  /// A definition that has passed the checks.
  ///
  /// @param lacksDeadQueue whether the dead-letter queue that it names does not exist
  record Change(QueueDefinition definition, boolean lacksDeadQueue) {}

  /// @param warnings about the work that the change puts at risk
  record Stored(DefinitionResult result, List<String> warnings) {}

  /// Checks the request's `if_updated_at`, if it has one.
  ///
  /// @param stored the record that the compare-and-set will replace, or null for a new queue
  static void checkUnchanged(QueueInfo request, @Nullable QueueRecord stored) {
    if (isConditional(request)
        && (stored == null
            || !request.getIfUpdatedAt().equals(Timestamps.of(stored.updatedAt())))) {
      throw Refusals.invalid(
          RefusalCode.CHANGED,
          "queue has changed; read '" + request.getQueueName() + "' again, and repeat your change");
    }
  }

  static boolean isConditional(QueueInfo request) {
    return Timestamps.isSet(request.hasIfUpdatedAt(), request.getIfUpdatedAt());
  }

  /// Applies a request to `before`, and checks the result. It writes nothing.
  ///
  /// @param before provides the settings that the request leaves out
  /// @param lookup returns the queue with a name, or null
  Change check(
      QueueRecord stored,
      QueueDefinition before,
      QueueInfo request,
      CallAccess access,
      Function<String, @Nullable QueueRecord> lookup) {
    checkUnchanged(request, stored);
    QueueInfo named =
        request.hasDeadQueue()
            ? request
            : request.toBuilder().setDeadQueue(before.deadQueue()).build();
    boolean missing =
        checks.isDeadQueueMissing(
            named, stored.namespace(), stored.definition().deadQueue(), access, lookup);
    QueueDefinition current = queues.effective(stored.name(), before);
    QueueDefinition after = applied(current, request);
    after = after.withDeadQueue(after.deadQueue(), choices(current, request, after));
    return new Change(queues.effective(stored.name(), after), missing);
  }

  /// A request that repeats what `queues.info` has shown makes no new choice.
  private DeadLetterRule choices(QueueDefinition before, QueueInfo request, QueueDefinition after) {
    DeadLetterRule rule = before.deadLetters();
    boolean asksToDrop = request.hasDeadQueue() && !before.dropsDead();
    boolean keepsDefaultName =
        after.deadQueue().equals(request.getQueueName() + DeadLetterRule.SUFFIX);
    // Previous release: its nodes show the default timeout of a dead-letter queue as if it were
    // set.
    boolean setsExpiry =
        !after.expireTimeout().equals(before.expireTimeout()) && clusterSupports.test(Release.V0_9);
    return new DeadLetterRule(
        after.deadQueue().isEmpty() && (rule.dropDead() || asksToDrop),
        keepsDefaultName && rule.automaticDeadQueue(),
        after.expireTimeout().equals(DeadLetterRule.DEFAULT_EXPIRY)
            && (rule.expiryChosen() || setsExpiry));
  }

  /// Changes a copy of `before`, so a component that is not named here keeps its value.
  private QueueDefinition applied(QueueDefinition before, QueueInfo info) {
    QueueChecks.Timeouts timeouts = QueueChecks.Timeouts.of(info);
    QueueDefinition after =
        before
            .withBasics(
                info.hasDeadQueue() ? info.getDeadQueue() : before.deadQueue(),
                info.hasReference() ? info.getReference() : before.reference(),
                given(timeouts.lease(), before.leaseTimeout()),
                given(timeouts.expire(), before.expireTimeout()),
                info.hasMaxAttempts() ? info.getMaxAttempts() : before.maxAttempts(),
                info.getRequestedPartitions() == 0
                    ? before.partitions()
                    : info.getRequestedPartitions())
            .withRetries(RetryRules.of(info, before.retries()))
            .withFlow(flow(info, before.flow()))
            .withOptions(OptionFields.of(info, before.options()));
    QueueChecks.sqsAttempts(before, after);
    checks.definition(after);
    return PushDefinitions.adapted(KeepFields.updated(info, after, before.keeping()));
  }

  private static Duration given(Duration timeout, Duration before) {
    return timeout.isZero() ? before : timeout;
  }

  private static Flow flow(QueueInfo info, Flow before) {
    return info.hasFlow()
        ? QueueFlows.read(QueueDeclaration.withPauses(info.getFlow(), QueueFlows.write(before)))
        : before;
  }

  /// Stores a change, and waits until it is in force.
  ///
  /// @param change returns the new definition, or empty if nothing has to be written. It may be
  ///   called several times, and an exception from it aborts the change
  Stored store(String name, Function<QueueRecord, Optional<QueueDefinition>> change) {
    AtomicReference<List<String>> risks = new AtomicReference<>(List.of());
    Function<QueueRecord, Optional<QueueDefinition>> withRisks =
        stored -> {
          Optional<QueueDefinition> after = change.apply(stored);
          after.ifPresent(one -> risks.set(workAtRisk.ofChange(name, stored.definition(), one)));
          return after;
        };
    DefinitionResult result = definitions.updateIfNeeded(name, withRisks, deadlines.ofDefinition());
    return new Stored(result, requireNonNull(risks.get()));
  }
}
