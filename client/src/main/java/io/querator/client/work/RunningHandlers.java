package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The handlers that have not returned. A handler is *stuck* if it ignores an interrupt for longer
/// than the cancel timeout. Its job can then be delivered again, and must not take another slot.
/// Owned by the [WorkLoop].
final class RunningHandlers {
  /// How long a refused item is held, so that a queue without a back-off does not spin.
  private static final Duration REFUSAL_DELAY = Duration.ofSeconds(1);

  private static final String STILL_RUNNING =
      "an earlier attempt of this job is still running in this worker";

  private final Mailbox mailbox;
  private final WorkerSettings settings;
  private final Map<Exclusive, Held> running = new HashMap<>();

  /// The interrupted handlers that are not stuck yet, and when they will be.
  private final Map<Held, Long> interrupted = new HashMap<>();

  /// The stuck handlers, and from when each counts against the worker's health.
  private final Map<Held, Long> stuck = new HashMap<>();

  private final Map<Held, Refusal> refusals = new HashMap<>();
  private boolean allStuck;

  /// What only one handler may work on at a time: a group, or a job that has no group.
  private record Exclusive(String queue, String tenant, String group, String origin) {
    static Exclusive of(Item<?> item) {
      return new Exclusive(
          item.queue(), item.tenant(), item.group(), item.group().isEmpty() ? jobOf(item) : "");
    }
  }

  private record Refusal(Held blocker, long dueAt) {}

  RunningHandlers(Mailbox mailbox, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.settings = settings;
  }

  private static String jobOf(Item<?> item) {
    return item.origin().isEmpty() ? item.id() : item.origin();
  }

  /// Returns whether the item's handler may start. If not, [#turn] gives the item its ending.
  boolean admit(Held held) {
    Held blocker = running.putIfAbsent(Exclusive.of(held.item), held);
    // The items of one response cannot be earlier attempts of each other.
    if (blocker == null || blocker.delivery.equals(held.delivery)) {
      held.startedAt = mailbox.now();
      return true;
    }
    refusals.put(held, new Refusal(blocker, mailbox.after(REFUSAL_DELAY)));
    return false;
  }

  void interrupt(Held held, Cancellation reason) {
    if (held.handler != null && held.item.cancellation().isEmpty()) {
      held.item.cancel(reason);
      held.handler.interrupt();
      interrupted.put(held, mailbox.after(settings.patience().cancelTimeout()));
    }
  }

  void ended(Held held) {
    running.remove(Exclusive.of(held.item), held);
    interrupted.remove(held);
    if (stuck.remove(held) != null) {
      Log.warn("a stuck handler has returned", held.item);
    }
  }

  /// Returns the number of refused items that are still held. They occupy no slot.
  int refused() {
    return refusals.size();
  }

  boolean areAllStuck() {
    return allStuck;
  }

  void turn() {
    for (Held held : List.copyOf(refusals.keySet())) {
      Refusal refusal = requireNonNull(refusals.get(held));
      if (held.settled || held.ending != null) {
        refusals.remove(held);
      } else if (mailbox.due(refusal.dueAt())) {
        refusals.remove(held);
        held.ending = refuse(held.item, refusal.blocker());
      }
    }
    for (Held held : List.copyOf(interrupted.keySet())) {
      if (mailbox.due(requireNonNull(interrupted.get(held)))) {
        interrupted.remove(held);
        stuck.put(held, unhealthyAt(held));
        Log.stuck(held.item, requireNonNull(held.handler).stackTrace());
      }
    }
    boolean before = allStuck;
    allStuck =
        stuck.size() >= settings.concurrency() && stuck.values().stream().allMatch(mailbox::due);
    if (allStuck && !before) {
      Log.allStuck(settings.name());
    }
  }

  /// Refusing the stuck job itself uses an attempt, so that the job eventually ends.
  private static Ending refuse(Item<?> item, Held blocker) {
    if (blocker.handler == null || blocker.item.cancellation().isEmpty()) {
      return Ending.RELEASED;
    }
    if (jobOf(item).equals(jobOf(blocker.item))) {
      Log.warn("job refused, because " + STILL_RUNNING, item);
      return Ending.retried(STILL_RUNNING);
    }
    if (!blocker.hasBlockedItsGroup) {
      blocker.hasBlockedItsGroup = true;
      Log.warn("an earlier job of the group is still running; the job is given back", item);
    }
    return Ending.RELEASED;
  }

  /// An outage of the cluster ends all leases, and must not make a busy worker look dead.
  private long unhealthyAt(Held held) {
    if (held.isJobCancelled() || held.abandonFor != Cancellation.LEASE_LOST) {
      return mailbox.now();
    }
    Duration limit = settings.patience().maxRuntime();
    return limit == null ? Mailbox.NEVER : held.startedAt + limit.toNanos();
  }
}
