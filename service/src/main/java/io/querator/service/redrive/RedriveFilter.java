package io.querator.service.redrive;

import io.querator.queue.ItemId;
import io.querator.queue.PartitionStats;
import io.querator.queue.chain.RedriveArrivals;
import io.querator.queue.model.TransferTarget;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.browse.Selection;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.Redrive;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobRules;
import io.querator.storage.state.redrive.JobHistory;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which items of a dead-letter queue a redrive sends, and to which queues. Thread-safe.
///
/// @param deadQueue the name of the dead-letter queue
/// @param source the partition of that queue whose items are examined
record RedriveFilter(
    Queues queues,
    AdmissionRules admission,
    InstantSource clock,
    String deadQueue,
    PartitionSlot source,
    Redrive redrive) {
  /// What the redrive does with an item.
  sealed interface Fate {
    /// The item is not selected.
    record Other() implements Fate {}

    /// The item is sent to the queue `to`.
    ///
    /// @param target the job's own partition, or null if any partition will do
    record Sent(String to, @Nullable TransferTarget target) implements Fate {}

    /// The item is selected, but stays in the dead-letter queue.
    ///
    /// @param count has a 1 for the reason
    record Stays(Kept count) implements Fate {}

    /// The item would be sent to the queue `to`, but its failure handler could not be looked up.
    record Unchecked(String to) implements Fate {}
  }

  /// Returns the rows of a partition that may be selected. Items that are named by id are read
  /// directly.
  Selection rows() {
    Set<String> ids = redrive.selection().ids();
    return ids == null
        ? new Selection(ItemReader.Kind.READY, null, false)
        : Selection.of(
            ItemReader.Kind.READY,
            ids.stream()
                .map(ItemId::parse)
                .filter(id -> id.partition().equals(source.key()))
                .toList());
  }

  /// Returns whether the item arrived before the redrive's cutoff time.
  boolean isOld(ListedItem listed) {
    // An item that the request has named existed by then, whatever the clock of its node said.
    boolean named =
        redrive.selection().ids() != null
            && redrive.selection().cameBefore().equals(redrive.startedAt());
    return named || arrival(listed.item().head()) <= Micros.of(redrive.selection().cameBefore());
  }

  /// Returns when an item arrived, by this node's clock. Its creation time is too late if it was
  /// produced through a node whose clock is ahead. Its placement is timed by the database's clock,
  /// but is too late if a consumer of the dead-letter queue has retried the item.
  private long arrival(ItemHead head) {
    PartitionStats stats = source.stats();
    return stats != null && stats.status() == PartitionStats.Status.SERVING
        ? Math.min(head.createdAt(), head.placedAt() - stats.clockOffset())
        : head.createdAt();
  }

  Fate of(ListedItem listed) {
    if (!isOld(listed) || !redrive.selection().matches(listed.id().toString(), listed.item())) {
      return new Fate.Other();
    }
    return switch (JobRules.redrive(listed.phase(), listed.item().head().hasGroup())) {
      case SEND -> send(listed);
      case REPORT_LEASED -> new Fate.Stays(Kept.ONE_LEASED);
      case IGNORE -> new Fate.Other();
    };
  }

  private Fate send(ListedItem listed) {
    String to = queueOf(listed.item());
    ServedQueue queue = to.isEmpty() || to.equals(deadQueue) ? null : queues.find(to);
    if (queue == null || !takes(queue)) {
      return new Fate.Stays(Kept.ONE_HOMELESS);
    }
    ItemExtra job = listed.item().extra();
    if (redrive.selection().resumes(job.chain())) {
      return resume(job, queue);
    }
    Optional<PartitionSlot> own =
        RedriveArrivals.partitionOf(job, key -> queue.partition(key) != null).map(queue::partition);
    // In another partition, a handler's job would lose the checkpoints of its failed job.
    if (job.chain().readsFailedJob() && own.filter(slot -> !slot.isActive()).isPresent()) {
      return resume(job, queue);
    }
    return new Fate.Sent(
        to,
        own.filter(PartitionSlot::isActive)
            .map(slot -> new TransferTarget(to, slot.index()))
            .orElse(null));
  }

  /// Leaves a job untouched if the queue's definition shows that it cannot be resumed. Otherwise
  /// the job's partition decides, in the commit that accepts the job. That partition may be
  /// draining, because it is not dropped while it has kept rows.
  private Fate resume(ItemExtra job, ServedQueue queue) {
    if (TransferTarget.of(job.redrivenTo()).resumedBy().equals(redrive.id())) {
      return new Fate.Other(); // The job was refused, and was counted when it came back.
    }
    if (job.chain().isUndone()) {
      return new Fate.Stays(Kept.ONE_UNDONE);
    }
    ItemChain.Event death = new JobHistory(job.chain()).death().orElse(null);
    if (death == null) {
      // A job that has not died would leave its progress behind in this queue.
      boolean isAlive = job.death().equals(ItemExtra.Death.NONE);
      return new Fate.Stays(isAlive ? Kept.ONE_DISPLACED : Kept.ONE_EXPIRED);
    }
    PartitionSlot slot = queue.partition(new PartitionKey(death.partition()));
    if (slot == null) {
      return new Fate.Stays(Kept.ONE_DISPLACED);
    }
    if (death.at() + Micros.of(queue.settings().keeping().keep()) <= Micros.of(clock.instant())) {
      return new Fate.Stays(Kept.ONE_EXPIRED);
    }
    return queue.affinityKeys().candidates(job.flow().tenant(), job.flow().group()).contains(slot)
        ? new Fate.Sent(queue.name(), new TransferTarget(queue.name(), slot.index(), redrive.id()))
        : new Fate.Stays(Kept.ONE_DISPLACED);
  }

  /// Returns whether items may be sent to `queue`. If the redrive names no target, the caller's
  /// permission was only checked for the queues that use this dead-letter queue. Any other queue
  /// may belong to someone else who has reused the name of a deleted queue.
  private boolean takes(ServedQueue queue) {
    return !redrive.to().isEmpty() || queue.record().definition().deadQueue().equals(deadQueue);
  }

  /// Returns the partition of the queue `to` that should receive items now.
  TransferTarget target(String to) {
    ServedQueue queue = queues.find(to);
    return new TransferTarget(to, queue == null ? 0 : queue.partitionForNew());
  }

  /// Returns whether the items for the queue `to` have to wait, as they do while it is paused.
  boolean mustWait(String to) {
    ServedQueue queue = queues.find(to);
    return queue != null && !admission.accepts(queue, Source.REDRIVE, 0);
  }

  private String queueOf(StoredItem item) {
    return redrive.to().isEmpty() ? item.extra().death().from() : redrive.to();
  }
}
