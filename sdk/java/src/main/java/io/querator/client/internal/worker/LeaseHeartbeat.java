package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.work.Ending;
import java.time.Duration;
import java.util.List;

/// Extends leases after a third of their time, with one call per partition, and detects lost
/// leases. Owned by the [WorkLoop].
record LeaseHeartbeat(Mailbox mailbox, Queues queues, Holder holder) {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  void turn() {
    List<Held> unsettled = holder.unsettled();
    for (Held held : unsettled) {
      if (held.ending == null && mailbox.due(held.leaseEndsAt)) {
        holder.leaseRanOut(held);
      } else if (mayExtend(held) && mailbox.due(held.extendAt)) {
        extend(unsettled, held);
      } else if (held.ending == null
          && mayExtend(held)
          && attemptOf(held.item).outputs.hasNewProgress()
          && mailbox.due(held.progressAt)) {
        extend(List.of(held), held);
      }
    }
  }

  /// False while an extension is in flight, and for an item that is being released. Previous
  /// release: its nodes lease that item again under the same id.
  private static boolean mayExtend(Held held) {
    return !held.settled
        && held.extendAt != Mailbox.NEVER
        && (held.ending == null || held.ending.kind() != Ending.Kind.RELEASED);
  }

  private void extend(List<Held> unsettled, Held due) {
    QueueCalls calls = queues.of(due);
    // A call has one progress for all its items. It is repeated, because a failover forgets it.
    String progress = attemptOf(due.item).outputs.takeProgress();
    due.progressAt = progress.isEmpty() ? due.progressAt : mailbox.after(PROGRESS_INTERVAL);
    List<Held> all =
        unsettled.stream()
            .filter(held -> held.sharesPartitionWith(due) && mayExtend(held))
            .filter(held ->
                held.equals(due) || attemptOf(held.item).outputs.progress().equals(progress))
            .toList();
    for (int from = 0; from < all.size(); from += Limits.COMPLETE_ITEMS_MAX) {
      List<Held> items = all.subList(from, Math.min(all.size(), from + Limits.COMPLETE_ITEMS_MAX));
      items.forEach(held -> held.extendAt = Mailbox.NEVER);
      Batch batch = Batch.of(items, mailbox.now());
      mailbox.call(
          () -> calls.extend(batch, progress),
          answer -> extended(items, answer),
          e -> failed(batch, e));
    }
  }

  private void extended(List<Held> items, QueueExtendResponse answer) {
    for (int i = 0; i < items.size(); i++) {
      Held held = items.get(i);
      QueueExtendedItem extended = answer.getItems(i);
      if (!extended.getLost() || extended.getCancelled()) {
        held.leased(mailbox.now(), extended.getLeaseLeft());
      }
      holder.leaseReported(held, extended);
    }
  }

  private void failed(Batch batch, QueratorException failure) {
    Log.warn("leases not extended; trying again", batch.queue(), failure);
    batch.items().forEach(held -> held.extendAt = batch.againAt(mailbox.now()));
  }
}
