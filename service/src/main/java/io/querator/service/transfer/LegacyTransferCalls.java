package io.querator.service.transfer;

import io.querator.queue.AddCommand;
import io.querator.queue.CronRun;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.legacy.LegacyArrivals;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.ReceivedRecord;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends items with the per-item protocol, to this node or another. Thread-safe.
final class LegacyTransferCalls implements LegacyTransfers {
  private static final int TAKEN_MAX = 100_000;
  private static final Logger log = LoggerFactory.getLogger(LegacyTransferCalls.class);

  private final TransferDirectory directory;
  private final PartitionRouter router;
  private final InstantSource clock;

  /// For each item with an affinity key, the index of the partition that stores the item's
  /// deduplication key, until that partition is asked to delete the key.
  private final Map<KeyHash, Integer> takenAt = new ConcurrentHashMap<>();

  LegacyTransferCalls(TransferDirectory directory, PartitionRouter router, InstantSource clock) {
    this.directory = directory;
    this.router = router;
    this.clock = clock;
  }

  @Override
  public Delivery deliver(TransferTarget target, List<TransferItem> items) {
    ServedQueue queue = directory.find(target.queue());
    Outcome<Boolean> outcome =
        queue == null
            ? new Outcome.NotExecuted<>(Outcome.Reason.DELETED)
            : take(queue, slot(queue, target.partition()), items);
    return switch (outcome) {
      case Outcome.Done<Boolean> _ -> Delivery.TAKEN;
      case Outcome.NotExecuted<Boolean> _ ->
          directory.isGone(target.queue()) ? Delivery.NO_SUCH_QUEUE : Delivery.FAILED;
      case Outcome.Unknown<Boolean> _ -> Delivery.FAILED;
      case Outcome.Refused<Boolean>(var message) -> {
        TransferCalls.logRefusal(target.queue(), message, items);
        yield Delivery.REFUSED;
      }
    };
  }

  /// Returns the partition even if it is draining, because no other partition has the deduplication
  /// keys of the items that it has received.
  private static PartitionSlot slot(ServedQueue queue, int index) {
    PartitionSlot slot = queue.partition(index);
    return slot == null ? queue.partitions().getFirst() : slot;
  }

  /// @param slot the partition for the items without an affinity key, which include all dead items
  private Outcome<Boolean> take(ServedQueue queue, PartitionSlot slot, List<TransferItem> items) {
    List<TransferItem> plain = new ArrayList<>();
    List<TransferItem> keyed = new ArrayList<>();
    items.forEach(item -> (AffinityKey.of(item.content()).isNone() ? plain : keyed).add(item));
    if (!keyed.isEmpty()) {
      if (takenAt.size() > TAKEN_MAX) {
        takenAt.clear(); // These belong to senders that have moved to other nodes.
      }
      Outcome<Boolean> outcome =
          queue
              .affinityKeys()
              .legacyRedrive(
                  keyed,
                  (item, index) -> takenAt.put(ReceivedRecord.hash(item.sourceId()), index),
                  deadline());
      if (plain.isEmpty() || !(outcome instanceof Outcome.Done<Boolean>)) {
        return outcome;
      }
    }
    return router.tryOnOwner(slot, new TransferCommand.LegacyTakeDead(plain), deadline());
  }

  @Override
  public Outcome<Optional<CronRun.Ended>> runResult(TransferTarget target, TransferItem run) {
    ServedQueue queue = directory.find(target.queue());
    if (queue == null) {
      return new Outcome.NotExecuted<>(Outcome.Reason.DELETED);
    }
    ItemFlow flow = ItemExtra.decode(run.content().extra()).flow();
    for (PartitionSlot slot : queue.affinityKeys().candidates(flow.tenant(), flow.group())) {
      for (KeyHash key : ReceivedRecord.hashes(run.sourceId())) {
        if (!(router.tryOnOwner(slot, new AddCommand.FindKey(key), deadline())
            instanceof Outcome.Done<Optional<KeyEntry>>(var found))) {
          return new Outcome.NotExecuted<>(Outcome.Reason.FAILING);
        }
        if (found.isPresent()) {
          return new Outcome.Done<>(found.map(one -> LegacyArrivals.runResult(one, slot.key())));
        }
      }
    }
    return new Outcome.Done<>(Optional.empty());
  }

  @Override
  public void forget(TransferTarget target, List<KeyHash> keys) {
    Map<Integer, List<KeyHash>> byPartition = new HashMap<>();
    for (KeyHash key : keys) {
      int index = Objects.requireNonNullElse(takenAt.remove(key), target.partition());
      byPartition.computeIfAbsent(index, _ -> new ArrayList<>()).add(key);
    }
    ServedQueue queue = directory.find(target.queue());
    if (queue != null) {
      byPartition.forEach((index, some) -> forget(queue, slot(queue, index), some));
    }
  }

  private void forget(ServedQueue queue, PartitionSlot slot, List<KeyHash> keys) {
    Outcome<Boolean> outcome =
        router.tryOnOwner(slot, new TransferCommand.LegacyForgetDead(keys), deadline());
    if (!(outcome instanceof Outcome.Done<Boolean>)) {
      log.atDebug()
          .addKeyValue("queue", queue.name())
          .addKeyValue("keys", keys.size())
          .log("failed to delete the transfer keys of dead-lettered items");
    }
  }

  private long deadline() {
    return Micros.of(clock.instant().plus(TransferCalls.TIMEOUT));
  }
}
