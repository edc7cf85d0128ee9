package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Failures;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.work.Ending;

/// Acts on the response to a call that reports outcomes. Owned by the [WorkLoop].
record Receipts(Mailbox mailbox, Holder holder, Polls polls) {
  void answered(Batch batch, QueueCalls.Missed missed) {
    for (Held held : batch.items()) {
      if (missed.cancelled().contains(held.item.id())) {
        attemptOf(held.item).cancelMessage = "";
        holder.settle(held, Endings.RELEASED);
      } else if (held.leaseEndsAt <= mailbox.now() && missed.gone().contains(held.item.id())) {
        holder.lose(held);
      } else {
        // If the item is gone before its lease ends, a call whose response was lost has settled it.
        holder.settle(held, held.decided());
      }
    }
  }

  /// Gives up on the items whose outcomes must not, or need not, be sent again.
  void failed(QueueCalls calls, Batch batch, QueratorException failure) {
    Log.warn("results not delivered", batch.queue(), failure);
    // A second release would take the items from whoever has leased them since.
    boolean harmful =
        batch.ending().kind() == Ending.Kind.RELEASED && failure.outcome() == Outcome.UNKNOWN;
    boolean useless = Failures.isLasting(failure) || calls.client().isClosed();
    for (Held held : batch.items()) {
      if (harmful || useless || held.leaseEndsAt <= mailbox.now()) {
        holder.lose(held);
      }
    }
    if (Failures.isOfAccess(failure) || failure.is(RefusalCode.TOO_OLD)) {
      // A worker that cannot settle items would otherwise process them again and again.
      polls.giveUp(failure);
    }
  }
}
