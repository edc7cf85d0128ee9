package io.querator.client.internal.worker;

import io.querator.client.internal.base.Endings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The leased items that wait for a handler. Their limit adapts to the number of items that were
/// recently completed in one [#PERIOD]. Owned by the [WorkLoop].
final class Prefetch {
  private static final Duration PERIOD = Duration.ofMillis(200);

  /// Prefetching is off below this many items per period, because calls are not the bottleneck.
  private static final int COMPLETED_MIN = 20;

  /// Items that have waited this long are released for other workers.
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  /// How long prefetching stays off after an item with a tenant or a group. Prefetching such items
  /// would use up their tenant's share and limits, and block their groups, while they sit idle.
  private static final Duration SUSPENSION = Duration.ofMinutes(1);

  private record Waiting(Held held, long until) {}

  private final Mailbox mailbox;
  private final int itemsMax;
  private final @Nullable IntSupplier rule;
  private final Duration slotWait;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long period;
  private long suspendedUntil;
  private int completedNow;
  private int completedBefore;

  /// An item in a later attempt must not be prefetched.
  private int attemptMax;

  /// @param rule supplies the highest attempt to prefetch, and is asked only while the worker is
  ///   busy. Without it, any item may be prefetched
  /// @param slotWait how long an item waits in a worker that does not prefetch. That happens if an
  ///   idle queue has delivered the item while no slot was free
  Prefetch(Mailbox mailbox, int itemsMax, @Nullable IntSupplier rule, Duration slotWait) {
    this.mailbox = mailbox;
    this.itemsMax = itemsMax;
    this.rule = rule;
    this.slotWait = slotWait;
    this.attemptMax = rule == null ? Integer.MAX_VALUE : 0;
  }

  /// Whether the worker is known to be allowed to prefetch.
  boolean isOn() {
    return itemsMax > 0 && attemptMax > 0;
  }

  int slots(long now) {
    advance(now);
    if (itemsMax == 0 || completedBefore < COMPLETED_MIN || now < suspendedUntil) {
      return 0;
    }
    if (rule != null) {
      attemptMax = rule.getAsInt();
    }
    return isOn() ? Math.min(completedBefore, itemsMax) : 0;
  }

  /// Whether an item is too near its last attempt to wait here. If so, prefetching pauses, so that
  /// the item's next lease finds an idle handler.
  boolean refuses(Held held) {
    if (!isOn() || held.item.attempts() <= attemptMax) {
      return false;
    }
    suspendedUntil = Math.max(suspendedUntil, mailbox.after(WAIT_MAX));
    return true;
  }

  void countCompleted(long now) {
    advance(now);
    completedNow++;
  }

  private void advance(long now) {
    long present = now / PERIOD.toNanos();
    if (present != period) {
      completedBefore = present == period + 1 ? completedNow : 0;
      completedNow = 0;
      period = present;
    }
  }

  void add(Held held) {
    if (!held.item.tenant().isEmpty() || !held.item.group().isEmpty()) {
      suspendedUntil = mailbox.after(SUSPENSION);
    }
    held.prefetched = true;
    waiting.add(new Waiting(held, mailbox.after(isOn() ? WAIT_MAX : slotWait)));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Whether completes can be delayed: handlers have more items, and no group or tenant is blocked.
  boolean allowsGathering() {
    return isOn() && !isEmpty() && mailbox.now() >= suspendedUntil;
  }

  Held takeOldest() {
    Held held = waiting.remove().held();
    held.prefetched = false;
    return held;
  }

  void remove(Held held) {
    waiting.removeIf(one -> one.held().equals(held));
  }

  /// Whether the oldest item has waited too long. All are then released, so that newer items do not
  /// overtake it.
  boolean isOverdue() {
    return !isEmpty() && mailbox.due(waiting.element().until());
  }

  /// @return the items that were waiting
  List<Held> releaseAll() {
    List<Held> released = waiting.stream().map(Waiting::held).toList();
    released.forEach(held -> held.ending = Endings.RELEASED);
    waiting.clear();
    return released;
  }
}
