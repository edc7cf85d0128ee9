package io.querator.api.push;

import io.querator.api.field.Deadlines;
import io.querator.client.Limits;
import io.querator.queue.budget.Account;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A queue that this node pushes, with the settings that it had when pushing began. Thread-safe.
public final class PushedQueue {
  /// The owner of this partition pushes the items of all partitions. It is never drained.
  public static final int PARTITION = 0;

  /// With fewer attempts, items are not prefetched, because a crash costs each of them one.
  private static final int PREFETCH_ATTEMPTS_MIN = 3;

  private static final Logger audit = LoggerFactory.getLogger("audit");

  private final QueueDefinitions definitions;
  private final Deadlines deadlines;
  private final ServedQueue queue;
  private final PartitionSlot slot;
  private final PushTarget target;
  private final boolean allowsPrefetch;

  PushedQueue(
      QueueDefinitions definitions,
      Deadlines deadlines,
      ServedQueue queue,
      PartitionSlot slot,
      PushTarget target) {
    this.definitions = definitions;
    this.deadlines = deadlines;
    this.queue = queue;
    this.slot = slot;
    this.target = target;
    allowsPrefetch = allowsPrefetch(queue.record().definition());
  }

  public String name() {
    return queue.name();
  }

  public Account account() {
    return queue.account();
  }

  public PushTarget target() {
    return target;
  }

  /// Whether items may be leased shortly before their requests can begin. That is not the case if
  /// they would use up a limit meanwhile.
  public boolean allowsPrefetch() {
    return allowsPrefetch;
  }

  private static boolean allowsPrefetch(QueueDefinition definition) {
    Flow flow = definition.flow();
    int attempts = definition.maxAttempts();
    return !flow.limit().limits()
        && flow.tenants().isEmpty()
        && (attempts == 0 || attempts >= PREFETCH_ATTEMPTS_MIN);
  }

  /// Whether the queue still exists, and this node still owns its first partition.
  public boolean isOwnedHere() {
    return slot.isServedHere() && !queue.isClosed();
  }

  /// Whether this node should continue to push with these settings.
  public boolean isCurrent() {
    QueueDefinition now = queue.record().definition();
    return isOwnedHere() && target.equals(now.push()) && allowsPrefetch == allowsPrefetch(now);
  }

  /// Whether the queue keeps completed items, so that their results can be read.
  public boolean keepsItems() {
    return queue.record().definition().keeping().keeps();
  }

  /// When the queue's settings were last written, which `queue.resume` always does.
  public Instant updatedAt() {
    return queue.record().updatedAt();
  }

  /// How many items of a tenant can be leased at a time.
  public int maxLeased(String tenant) {
    Flow flow = queue.record().definition().flow();
    int ofQueue = flow.limit().maxLeased() > 0 ? flow.limit().maxLeased() : Integer.MAX_VALUE;
    return flow.tenants().stream()
        .filter(rule -> rule.name().equals(tenant) || rule.name().isEmpty())
        .max(Comparator.comparing(TenantRule::name))
        .map(rule -> Math.min(rule.limit().maxLeased(), ofQueue))
        .orElse(ofQueue);
  }

  /// Returns the delay after a failed attempt whose receiver has asked for `retryAfter`. If the
  /// attempts are limited, a short `Retry-After` must not use them up faster than the back-off.
  public Duration retryDelay(int attempt, Duration retryAfter) {
    if (queue.record().definition().maxAttempts() == 0) {
      return retryAfter;
    }
    long backOffMicros = queue.settings().drawRetryDelay(attempt, ThreadLocalRandom.current());
    return Duration.ofMillis(
        Math.clamp(backOffMicros / 1000, retryAfter.toMillis(), Limits.DELAY_MAX.toMillis()));
  }

  public boolean isPaused() {
    return queue.record().definition().pause().lease();
  }

  /// Pauses leasing because the `url` is gone. The catalogue's compare-and-set ensures that this
  /// undoes no concurrent change.
  ///
  /// @return false if the pause is still needed
  /// @throws io.querator.storage.StorageException if the catalogue is unavailable
  public boolean pause() {
    DefinitionResult result =
        definitions.updateIfNeeded(
            name(),
            stored -> PushDefinitions.paused(stored.definition(), target),
            deadlines.ofDefinition());
    if (result == DefinitionResult.DONE) {
      audit
          .atWarn()
          .addKeyValue("caller", "push")
          .addKeyValue("name", name())
          .log("paused a queue whose url responded with 410");
    }
    return result == DefinitionResult.DONE || result == DefinitionResult.UNCHANGED;
  }
}
