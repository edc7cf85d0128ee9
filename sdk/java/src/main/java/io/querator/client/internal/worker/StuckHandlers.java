package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;

import io.querator.client.internal.base.Log;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Interrupts handlers, and finds those that are *stuck*, which means that they ignore the
/// interrupt for longer than the cancel timeout. Owned by the [WorkLoop].
final class StuckHandlers {
  private final Mailbox mailbox;
  private final WorkerSettings settings;

  /// The interrupted handlers that are not stuck yet.
  private final Map<Mailbox.Errand, Interrupted> interrupted = new HashMap<>();

  private final Map<Mailbox.Errand, Stuck> stuck = new HashMap<>();
  private boolean allStuck;

  private record Interrupted(Item<?> item, long startedAt, BooleanSupplier lost, long stuckAt) {}

  /// @param unhealthyAt from when the handler counts against the worker's health
  private record Stuck(Item<?> item, long unhealthyAt) {}

  StuckHandlers(Mailbox mailbox, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.settings = settings;
  }

  /// @param item a cancelled item of the handler, for the log
  /// @param lost whether a lost lease is the only reason why the handler must end
  void interrupt(Mailbox.Errand handler, Item<?> item, long startedAt, BooleanSupplier lost) {
    handler.interrupt();
    long stuckAt = mailbox.after(settings.patience().cancelTimeout());
    interrupted.put(handler, new Interrupted(item, startedAt, lost, stuckAt));
  }

  void ended(Mailbox.Errand handler) {
    interrupted.remove(handler);
    Stuck returned = stuck.remove(handler);
    if (returned != null) {
      Log.unstuck(returned.item());
    }
  }

  boolean areAllStuck() {
    return allStuck;
  }

  void turn() {
    for (Mailbox.Errand handler : List.copyOf(interrupted.keySet())) {
      Interrupted one = requireNonNull(interrupted.get(handler));
      if (mailbox.due(one.stuckAt())) {
        interrupted.remove(handler);
        stuck.put(handler, new Stuck(one.item(), unhealthyAt(one)));
        Log.stuck(one.item(), handler.stackTrace());
      }
    }
    boolean before = allStuck;
    allStuck =
        stuck.size() >= settings.concurrency()
            && stuck.values().stream().allMatch(one -> mailbox.due(one.unhealthyAt()));
    if (allStuck && !before) {
      Log.allStuck(settings.name());
    }
  }

  /// An outage of the cluster ends all leases, and must not make a busy worker look dead.
  private long unhealthyAt(Interrupted one) {
    if (one.item().cancelMessage().isPresent() || !one.lost().getAsBoolean()) {
      return mailbox.now();
    }
    Duration limit = settings.patience().maxRuntime();
    return limit == null ? Mailbox.NEVER : one.startedAt() + limit.toNanos();
  }
}
