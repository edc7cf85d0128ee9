package io.querator.client.internal.worker;

import io.querator.client.Limits;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueExtendResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Asks every two seconds whether the worker's items have been cancelled, because their next
/// extension may be minutes away. An item that is settled within two seconds causes no call. Owned
/// by the [WorkLoop].
final class CancelChecks {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// Checks are due at multiples of this time, so that the items of a partition share calls.
  private static final long TICK_NANOS = Duration.ofMillis(500).toNanos();

  private final Mailbox mailbox;
  private final Queues queues;
  private final Holder holder;

  CancelChecks(Mailbox mailbox, Queues queues, Holder holder) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.holder = holder;
  }

  /// Returns when an item that was just leased is checked for the first time.
  static long firstAt(long now) {
    return nextAt(now) + TICK_NANOS;
  }

  private static long nextAt(long now) {
    return now - now % TICK_NANOS + INTERVAL.toNanos();
  }

  void turn() {
    Map<Partition, List<Held>> due = new HashMap<>();
    for (Held held : holder.unsettled()) {
      if (held.ending == null && mailbox.due(held.checkAt) && !held.isJobCancelled()) {
        held.checkAt = nextAt(mailbox.now());
        due.computeIfAbsent(Partition.of(held.item), absent -> new ArrayList<>()).add(held);
      }
    }
    due.values().forEach(this::check);
  }

  private void check(List<Held> all) {
    QueueCalls calls = queues.of(all.get(0));
    for (int from = 0; from < all.size(); from += Limits.COMPLETE_ITEMS_MAX) {
      int to = Math.min(all.size(), from + Limits.COMPLETE_ITEMS_MAX);
      Batch batch = new Batch(all.subList(from, to), INTERVAL);
      // The extensions report outages, and also detect cancelled items.
      mailbox.call(() -> calls.check(batch), answer -> checked(batch, answer), failure -> {});
    }
  }

  private void checked(Batch batch, QueueExtendResponse answer) {
    for (int i = 0; i < Math.min(batch.items().size(), answer.getItemsCount()); i++) {
      holder.leaseReported(batch.items().get(i), answer.getItems(i));
    }
  }
}
