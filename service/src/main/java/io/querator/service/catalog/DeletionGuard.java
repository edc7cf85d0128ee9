package io.querator.service.catalog;

import io.querator.cluster.NodeId;
import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueSeals.Answer;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Peers;
import io.querator.storage.Parallel;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes sure that a queue is empty, and stays empty until it is deleted. Thread-safe; all methods
/// block.
///
/// [#refusalUnlessEmpty] only reads counts, so a queue that has items is never disturbed. An item
/// can still arrive after that, which [#refusalUnlessSealed] rules out with the owners'
/// [QueueSeals].
public record DeletionGuard(
    Catalogue catalogue,
    CatalogueFollower follower,
    QueueSeals seals,
    CataloguePeers peers,
    PartitionRouter router) {
  private static final Outcome<Boolean> HAS_NO_ITEMS = new Outcome.Done<>(true);
  private static final Outcome<Boolean> HAS_ITEMS = new Outcome.Done<>(false);

  /// Returns null if the queue has no items. While a partition is changing owners or being counted,
  /// it asks all partitions again, so that none of the answers is old.
  @Nullable DefinitionResult refusalUnlessEmpty(ServedQueue queue, long deadline) {
    List<Outcome<Boolean>> answers =
        router.retry(
            deadline,
            _ -> Parallel.map(queue.partitions(), slot -> checkEmpty(slot, deadline)),
            all -> !all.contains(HAS_ITEMS) && all.stream().anyMatch(PartitionRouter::isMoved));
    if (answers.contains(HAS_ITEMS)) {
      return DefinitionResult.NOT_EMPTY;
    }
    return answers.stream().allMatch(HAS_NO_ITEMS::equals) ? null : DefinitionResult.CONTENDED;
  }

  private Outcome<Boolean> checkEmpty(PartitionSlot slot, long deadline) {
    return router.tryOnOwner(
        slot,
        0,
        slot::checkEmpty,
        owner -> peers.checkEmpty(Peers.Target.of(owner, slot), deadline));
  }

  /// Returns null if the version of `stored` may be deleted. Otherwise the owners serve the
  /// partitions again.
  @Nullable DefinitionResult refusalUnlessSealed(ServedQueue queue, QueueRecord stored) {
    // The owners raise the version after a failed attempt, so the next one must not begin too soon.
    if (catalogue.queue(stored.name()).filter(now -> now.version() == stored.version()).isEmpty()) {
      return DefinitionResult.CONTENDED;
    }
    Answer answer = sealOnAllOwners(queue, stored);
    if (stored.partitions().stream().allMatch(p -> answer.sealed().contains(p.location().key()))) {
      return null;
    }
    // A new version tells the owners that they need not wait for their timeouts.
    if (catalogue.replace(stored.with(stored.partitions()))) {
      var _ = follower.changedHere(stored.name());
    }
    return answer.foundItems() ? DefinitionResult.NOT_EMPTY : DefinitionResult.CONTENDED;
  }

  private Answer sealOnAllOwners(ServedQueue queue, QueueRecord stored) {
    Duration timeout = QueueSeals.timeout(stored.partitions().size());
    List<Supplier<Answer>> requests = new ArrayList<>();
    requests.add(() -> seals.seal(stored.name(), stored.version()));
    for (NodeId owner : router.ownersOf(queue.partitions())) {
      requests.add(() -> peers.seal(owner, stored, timeout));
    }
    return Answer.sum(Parallel.map(requests, Supplier::get));
  }
}
