package io.querator.service.join;

import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.RowState;
import io.querator.storage.job.JobPhase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Interprets the row of a part, together with what the partition loop knows about it.
record PartRow(
    ItemHead head,
    ItemExtra extra,
    InspectCommand.@Nullable LeaseState lease,
    InspectCommand.Description now) {

  PartState state() {
    if (head.state() == RowState.OUTGOING) {
      return PartState.OUTGOING;
    }
    if (head.isKept()) {
      return ItemChain.Ending.CANCELLED.equals(extra.chain().ending())
          ? PartState.CANCELLED
          : PartState.GONE;
    }
    boolean cleared = lease == null && now.marks().isCleared(head);
    JobPhase phase = now.phase(head, extra.chain(), lease);
    if (isDeadLetter()) {
      return stateOfDeadLetter(phase, cleared);
    }
    if (cleared) {
      return PartState.REPORTING;
    }
    return switch (phase) {
      case WAITING -> PartState.WAITING;
      case DELAYED -> PartState.DELAYED;
      case RETRYING -> PartState.RETRYING;
      case LEASED -> PartState.LEASED;
      case CANCELLING -> PartState.CANCELLING;
      case WAITING_FOR_PARTS -> PartState.WAITING_FOR_PARTS;
      case WAITING_FOR_SIGNAL -> PartState.WAITING_FOR_SIGNAL;
      case SLEEPING -> PartState.SLEEPING;
      case DEAD_LETTERING, REDRIVING, COMPLETED, DEAD, CANCELLED -> PartState.REPORTING;
    };
  }

  private PartState stateOfDeadLetter(JobPhase phase, boolean cleared) {
    ItemChain.Part part = extra.chain().part();
    if (part == null || !part.required()) {
      return PartState.REPORTING;
    }
    if (cleared) {
      return PartState.MISSING;
    }
    return phase == JobPhase.REDRIVING ? PartState.OUTGOING : PartState.DEAD;
  }

  private boolean isDeadLetter() {
    return !extra.death().equals(ItemExtra.Death.NONE);
  }

  /// Returns when the lease or the delay ends, or 0 if the part has neither.
  long until() {
    if (lease != null) {
      return lease.leaseDeadline();
    }
    return Objects.requireNonNullElse(now.delayedUntil(head), 0L);
  }

  String origin(PartitionKey partition) {
    return extra.origin().isEmpty() && head.isItem()
        ? ItemId.of(partition, head).toString()
        : extra.origin();
  }

  /// Returns the queue in which the part runs.
  ///
  /// @param here the queue that has the row
  String queue(String here) {
    if (isDeadLetter()) {
      return extra.death().from();
    }
    ItemChain.Send send = extra.chain().send();
    return send == null ? here : send.queue();
  }

  SeenPart.Attempts attempts() {
    if (isDeadLetter()) {
      return new SeenPart.Attempts(extra.death().attempts(), "", "");
    }
    return lease == null
        ? new SeenPart.Attempts(head.attempts(), "", "")
        : new SeenPart.Attempts(lease.attempts(), lease.client(), lease.progress());
  }
}
