package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;
import static java.util.Objects.requireNonNull;

import io.querator.client.work.Cancellation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The handlers of single items that have not returned. The job of a [stuck][StuckHandlers] handler
/// can be delivered again, and must not take another slot. Owned by the [WorkLoop].
final class RunningHandlers {
  private final Mailbox mailbox;
  private final StuckHandlers stuck;
  private final Map<Exclusive, Held> running = new HashMap<>();
  private final Map<Held, Refusal> refusals = new HashMap<>();

  private record Refusal(Held blocker, long dueAt) {}

  RunningHandlers(Mailbox mailbox, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.stuck = new StuckHandlers(mailbox, settings);
  }

  /// Returns whether the item's handler may start. If not, [#turn] gives the item its ending.
  boolean admit(Held held) {
    Held blocker = running.putIfAbsent(Exclusive.of(held.item), held);
    // The items of one response cannot be earlier attempts of each other.
    if (blocker == null || blocker.delivery.equals(held.delivery)) {
      held.startedAt = mailbox.now();
      return true;
    }
    refusals.put(held, new Refusal(blocker, mailbox.wakeAfter(Exclusive.REFUSAL_DELAY)));
    return false;
  }

  void interrupt(Held held, Cancellation reason) {
    if (held.handler != null && held.item.cancellation().isEmpty()) {
      attemptOf(held.item).cancel(reason);
      stuck.interrupt(
          held.handler,
          held.item,
          held.startedAt,
          () -> held.abandonFor == Cancellation.LEASE_LOST);
    }
  }

  void ended(Held held) {
    running.remove(Exclusive.of(held.item), held);
    if (held.handler != null && held.item.cancellation().isPresent()) {
      stuck.ended(held.handler);
    }
  }

  /// Returns the number of refused items that are still held. They occupy no slot.
  int refused() {
    return refusals.size();
  }

  boolean areAllStuck() {
    return stuck.areAllStuck();
  }

  void turn() {
    for (Held held : List.copyOf(refusals.keySet())) {
      Refusal refusal = requireNonNull(refusals.get(held));
      if (held.settled || held.ending != null) {
        refusals.remove(held);
      } else if (mailbox.due(refusal.dueAt())) {
        refusals.remove(held);
        held.ending = Exclusive.refuse(held.item, refusal.blocker());
      }
    }
    stuck.turn();
  }
}
