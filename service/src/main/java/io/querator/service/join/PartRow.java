package io.querator.service.join;

import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.suspend.Suspension;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.RowState;
import org.jspecify.annotations.Nullable;

/// Interprets the row of a part, together with what the partition loop knows about it.
record PartRow(
    ItemHead head, ItemExtra extra, Command.@Nullable LeaseState lease, Command.Description now) {

  PartState state() {
    if (head.state() == RowState.OUTGOING) {
      return PartState.OUTGOING;
    }
    boolean cleared = lease == null && now.marks().isCleared(head);
    if (isDeadLetter()) {
      return stateOfDeadLetter(cleared);
    }
    if (cleared || head.state() == RowState.REDRIVEN) {
      return PartState.REPORTING;
    }
    if (lease != null) {
      return lease.cancelling() ? PartState.CANCELLING : PartState.LEASED;
    }
    if (until() == 0) {
      return PartState.WAITING;
    }
    return switch (Suspension.of(extra.chain(), head.position())) {
      case PARTS -> PartState.WAITING_FOR_PARTS;
      case SIGNAL -> PartState.WAITING_FOR_SIGNAL;
      case SLEEP -> PartState.SLEEPING;
      case null -> head.attempts() > 0 ? PartState.RETRYING : PartState.DELAYED;
    };
  }

  private PartState stateOfDeadLetter(boolean cleared) {
    ItemChain.Part part = extra.chain().part();
    if (part == null || !part.required()) {
      return PartState.REPORTING;
    }
    if (cleared) {
      return PartState.MISSING;
    }
    return head.state() == RowState.REDRIVEN ? PartState.OUTGOING : PartState.DEAD;
  }

  private boolean isDeadLetter() {
    return !extra.death().equals(ItemExtra.Death.NONE);
  }

  /// Returns when the lease or the delay ends, or 0 if the part has neither.
  long until() {
    if (lease != null) {
      return lease.leaseDeadline();
    }
    return head.isScheduled()
        ? head.delayedUntil()
        : now.groupDelays().getOrDefault(head.position(), 0L);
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
