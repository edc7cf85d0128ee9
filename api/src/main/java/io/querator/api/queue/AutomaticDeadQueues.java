package io.querator.api.queue;

import io.querator.api.QueueLookup;
import io.querator.api.field.Deadlines;
import io.querator.api.quota.Quotas;
import io.querator.client.Limits;
import io.querator.client.QueueDeclaration;
import io.querator.client.Text;
import io.querator.cluster.Release;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.util.Optional;
import java.util.function.Predicate;

/// Gives a queue the dead-letter queue `NAME-dead` when its first item has died, unless it has
/// another one or deletes its dead items. Until then the dead items wait in their partitions, which
/// ask again from time to time. Thread-safe.
public final class AutomaticDeadQueues {
  private final QueueLookup lookup;
  private final Deadlines deadlines;
  private final QueueDefinitions definitions;
  private final Predicate<Release> clusterSupports;
  private final Quotas quotas;
  private final NameLocks providing = new NameLocks();

  public AutomaticDeadQueues(
      QueueLookup lookup,
      Deadlines deadlines,
      QueueDefinitions definitions,
      Predicate<Release> clusterSupports,
      Quotas quotas) {
    this.lookup = lookup;
    this.deadlines = deadlines;
    this.definitions = definitions;
    this.clusterSupports = clusterSupports;
    this.quotas = quotas;
  }

  /// Creates the dead-letter queue if necessary, and names it in the queue's definition. It does
  /// nothing while there is an [#obstacle]. Blocks.
  void provide(String name, CreateQueueHandler creates) {
    providing.run(
        name,
        () -> {
          ServedQueue queue = lookup.queues().find(name);
          return queue != null
              && canProvide(queue.record())
              && createIfAbsent(queue.record(), creates)
              && assign(name);
        });
  }

  private boolean canProvide(QueueRecord queue) {
    return queue.definition().deadQueue().isEmpty()
        && !queue.definition().dropsDead()
        && obstacle(queue).isEmpty();
  }

  /// @return whether this node knows the dead-letter queue afterwards
  private boolean createIfAbsent(QueueRecord queue, CreateQueueHandler creates) {
    String dead = nameFor(queue);
    if (lookup.queues().find(dead) == null) {
      QueueDefinition definition =
          creates.definition(QueueDeclaration.newDeadQueue(dead, queue.namespace()));
      var _ = creates.create(dead, queue.namespace(), definition);
    }
    return lookup.knownUnlessNew(dead) != null;
  }

  private boolean assign(String name) {
    DefinitionResult result =
        definitions.updateIfNeeded(
            name,
            stored -> Optional.of(stored).filter(this::canProvide).map(this::withDeadQueue),
            deadlines.ofDefinition());
    return result == DefinitionResult.DONE;
  }

  private QueueDefinition withDeadQueue(QueueRecord queue) {
    boolean expiryChosen = queue.definition().deadLetters().expiryChosen();
    return queue
        .definition()
        .withDeadQueue(nameFor(queue), new DeadLetterRule(false, true, expiryChosen));
  }

  public static String nameFor(QueueRecord queue) {
    return queue.name() + DeadLetterRule.SUFFIX;
  }

  /// Returns why a queue cannot get its default dead-letter queue now, as the end of a sentence
  /// about that dead-letter queue. It does not block.
  public Optional<String> obstacle(QueueRecord queue) {
    Queues queues = lookup.queues();
    String name = nameFor(queue);
    ServedQueue dead = queues.find(name);
    if (queues.isDeadQueue(queue.name())) {
      return Optional.of("is not created for a queue that is itself a dead-letter queue");
    }
    // Previous release: its nodes do not store the wish to delete dead items.
    if (!clusterSupports.test(Release.V0_9)) {
      return Optional.of("is not created until all nodes have been upgraded");
    }
    if (Text.utf8Bytes(name) > Limits.DEAD_QUEUE_BYTES_MAX) {
      return Optional.of("would have too long a name");
    }
    if (queues.isDamaged(name)) {
      return Optional.of("has a damaged definition");
    }
    if (dead == null) {
      return obstacleToCreation(name, queue.namespace());
    }
    if (!dead.record().namespace().equals(queue.namespace())) {
      return Optional.of("belongs to another namespace");
    }
    return dead.settings().keeping().topic() ? Optional.of("is a topic") : Optional.empty();
  }

  private Optional<String> obstacleToCreation(String name, String namespace) {
    // A new queue would receive the dead items of those queues too.
    if (lookup.queues().withDeadQueue(name).stream()
        .anyMatch(other -> !other.record().namespace().equals(namespace))) {
      return Optional.of("is the dead-letter queue of a queue in another namespace");
    }
    if (!quotas.takesQueues(namespace, 1)) {
      return Optional.of("would exceed the namespace's quota of queues");
    }
    return switch (definitions.roomFor(1, 1)) {
      case DONE -> Optional.empty();
      case NO_STORAGE -> Optional.of("is not created while every storage has the affinity 0");
      default -> Optional.of("would exceed queue.queues-max or queue.partitions-max");
    };
  }
}
