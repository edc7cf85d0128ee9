package io.querator.api.queue;

import io.querator.queue.transfer.TransferTargets;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.transfer.TransferCalls;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the subscriptions in the definitions of queues.

record SubscriptionChanges(Queues queues, QueueDefinitions definitions, TransferCalls transfers) {
  private static final Logger log = LoggerFactory.getLogger(SubscriptionChanges.class);

  /// Returns the subscriptions of a queue whose target queues still exist.
  List<Subscription> current(QueueRecord queue) {
    return queue.definition().keeping().subscriptions().stream().filter(this::hasTarget).toList();
  }

  private boolean hasTarget(Subscription subscription) {
    PartitionKey anchor = new PartitionKey(subscription.anchor());
    return transfers.availability(subscription.to(), anchor) != TransferTargets.Availability.GONE;
  }

  /// Changes the subscriptions of a queue, and removes those whose target has been deleted.
  ///
  /// @param change gets the subscriptions by name. It runs again if another change was faster
  DefinitionResult apply(
      String queue, long deadline, BiConsumer<QueueRecord, Map<String, Subscription>> change) {
    return definitions.updateIfNeeded(
        queue,
        record -> {
          Map<String, Subscription> all = new HashMap<>();
          current(record).forEach(one -> all.put(one.name(), one));
          change.accept(record, all);
          KeepRule before = record.definition().keeping();
          KeepRule after = before.with(List.copyOf(all.values()));
          return after.equals(before)
              ? Optional.empty()
              : Optional.of(record.definition().withKeeping(after));
        },
        deadline);
  }

  /// Removes the subscriptions to a queue that has just been deleted. Any that remain after a
  /// failure copy nothing, are not listed, and are removed with the next change.
  void targetDeleted(String target, long deadline) {
    for (ServedQueue queue : queues.all()) {
      if (queue.settings().keeping().subscriptions().stream()
          .anyMatch(one -> one.to().equals(target))) {
        try {
          var _ = apply(queue.name(), deadline, (_, _) -> {});
        } catch (StorageException e) {
          log.atWarn()
              .addKeyValue("queue", queue.name())
              .setCause(e)
              .log("cannot remove a subscription to a deleted queue");
        }
      }
    }
  }
}
