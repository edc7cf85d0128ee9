package io.querator.api.queue;

import io.querator.queue.transfer.TransferTargets;
import io.querator.service.NodeService;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.DefinitionResult;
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

final class SubscriptionChanges {
  private static final Logger log = LoggerFactory.getLogger(SubscriptionChanges.class);

  private SubscriptionChanges() {}

  /// Returns the subscriptions of a queue whose target queues still exist.
  static List<Subscription> current(NodeService service, QueueRecord queue) {
    return queue.definition().keeping().subscriptions().stream()
        .filter(one -> hasTarget(service, one))
        .toList();
  }

  private static boolean hasTarget(NodeService service, Subscription subscription) {
    PartitionKey anchor = new PartitionKey(subscription.anchor());
    return service.transfers().availability(subscription.to(), anchor)
        != TransferTargets.Availability.GONE;
  }

  /// Changes the subscriptions of a queue, and removes those whose target has been deleted.
  ///
  /// @param change gets the subscriptions by name. It runs again if another change was faster
  static DefinitionResult apply(
      NodeService service,
      String queue,
      long deadline,
      BiConsumer<QueueRecord, Map<String, Subscription>> change) {
    return service
        .definitions()
        .updateIfNeeded(
            queue,
            record -> {
              Map<String, Subscription> all = new HashMap<>();
              current(service, record).forEach(one -> all.put(one.name(), one));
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
  static void targetDeleted(NodeService service, String target, long deadline) {
    for (ServedQueue queue : service.queues().all()) {
      if (queue.settings().keeping().subscriptions().stream()
          .anyMatch(one -> one.to().equals(target))) {
        try {
          var _ = apply(service, queue.name(), deadline, (_, _) -> {});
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
