package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The items that a worker has leased, and their handlers. An item occupies a slot until its
/// handler has ended and it is settled. The items of a group share one slot. Owned by the
/// [WorkLoop].
final class HeldItems {
  private static final Duration WARN_AFTER = Duration.ofHours(1);

  private final Mailbox mailbox;
  private final Queues queues;
  private final WorkerSettings settings;
  private final Set<Held> items = new LinkedHashSet<>();
  private final Prefetch prefetch;
  private final Followers followers = new Followers();
  private final RunningHandlers handlers;
  private final LastFailures failures;

  /// Handlers that have not ended.
  private int running;

  /// Calls of the user's listeners that have not returned.
  private int telling;

  /// The last item that a node has asked to be run alone.
  private @Nullable Held isolated;

  /// Items that were released to make way for an isolated item.
  private long displaced;

  /// Read by any thread.
  private final AtomicReference<Summary> summary = new AtomicReference<>(Summary.NONE);

  HeldItems(Mailbox mailbox, Queues queues, WorkerSettings settings) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.settings = settings;
    this.prefetch = new Prefetch(mailbox, settings.polling().prefetch());
    this.handlers = new RunningHandlers(mailbox, settings);
    this.failures = new LastFailures(mailbox, queues);
  }

  /// Negative while a slow listener holds the worker up.
  int freeSlots() {
    int slots = settings.concurrency() + prefetch.slots(mailbox.now());
    return slots
        - (items.size() - followers.waiting() - handlers.refused())
        - Math.max(0, telling - slots);
  }

  boolean isStuck() {
    return handlers.areAllStuck();
  }

  Prefetch prefetch() {
    return prefetch;
  }

  Followers followers() {
    return followers;
  }

  /// Releases all items that no handler has received.
  void releaseWaiting() {
    prefetch.releaseAll();
    items.forEach(followers::dropBehind);
    if (isolated != null && isolated.prefetched) {
      isolated.ending = Ending.RELEASED;
    }
  }

  /// Whether an isolated item is waiting or running, so that no other item may be leased.
  boolean isIsolating() {
    return isolated != null && isolated.ending == null && !isolated.settled;
  }

  /// How many leased items do not count towards `maxItems`, because they were released unstarted
  /// behind a failed item of their group or to make way for an isolated item.
  long uncounted() {
    return followers.dropped() + displaced;
  }

  /// Returns a copy, in the order in which the items were leased.
  List<Held> unsettled() {
    List<Held> unsettled = new ArrayList<>(items);
    unsettled.removeIf(held -> held.settled);
    return unsettled;
  }

  /// Whether nothing is left to wait for. Handlers that ignore cancellation may still be running.
  boolean isDone() {
    return telling == 0 && failures.isDone() && items.stream().allMatch(Held::isDone);
  }

  Summary summary() {
    return requireNonNull(summary.get());
  }

  /// @param wanted true to pass the items to handlers, false to release them
  void take(String queue, QueueLeaseResponse answer, boolean wanted) {
    Delivery delivery = new Delivery(mailbox);
    List<Held> taken = new ArrayList<>(answer.getItemsCount());
    for (QueueLeaseItem leased : answer.getItemsList()) {
      String id = leased.getId();
      Item<byte[]> item =
          Item.of(
              queue,
              answer.getPartition(),
              leased,
              new RemoteJobStore(
                  queues.of(queue).client(),
                  queue,
                  id,
                  leased.getReleases(),
                  queues.of(queue).times(),
                  queues.of(queue).steps().of(answer.getPartition())));
      item.outputs().onProgress(() -> mailbox.post(() -> {}));
      Held held = new Held(item, delivery);
      held.leased(mailbox.now(), leased.getLeaseLeft());
      held.checkAt = answer.getCancellable() ? CancelChecks.firstAt(mailbox.now()) : Mailbox.NEVER;
      items.add(held);
      if (!wanted) {
        held.ending = Ending.RELEASED;
      } else if (isIsolating()) {
        held.prefetched = true;
        held.ending = Ending.RELEASED;
        displaced++;
      } else if (leased.getIsolated()) {
        isolate(held);
      } else {
        taken.add(held);
      }
    }
    followers.lineUp(taken).forEach(this::admit);
    startHandlers();
  }

  /// The item may have crashed its last worker. Another crash must not cost other items an attempt,
  /// so those that have not started are released, and it waits for the rest to be settled.
  private void isolate(Held held) {
    displaced += prefetch.releaseAll();
    items.forEach(followers::dropBehind);
    held.prefetched = true;
    isolated = held;
  }

  /// Starts the isolated item if it is the only one left. No lease call may be in flight.
  void startIsolated() {
    Held alone = isolated;
    if (alone != null
        && alone.prefetched
        && isIsolating()
        && running < settings.concurrency()
        && items.stream().allMatch(held -> held.equals(alone) || held.isDone())) {
      admit(alone);
      startHandlers();
    }
  }

  private void admit(Held held) {
    held.delivery.handlerComes();
    prefetch.add(held);
  }

  private void startHandlers() {
    Duration maxRuntime = settings.patience().maxRuntime();
    while (running < settings.concurrency() && !prefetch.isEmpty()) {
      Held held = prefetch.takeOldest();
      // While the item waited, it may have lost its lease or been cancelled.
      if (!held.settled && held.ending == null && handlers.admit(held)) {
        running++;
        held.overdueAt = mailbox.after(maxRuntime == null ? WARN_AFTER : maxRuntime);
        held.handler = mailbox.run(() -> handle(held));
      }
    }
  }

  /// Runs on the handler's thread, and returns the action with which the loop records the outcome.
  @SuppressWarnings("try") // the scope is only opened and closed
  private Runnable handle(Held held) {
    Telemetry.Operation process = queues.of(held).telemetry().process(held.item);
    Throwable thrown = null;
    try (Scope scope = process.context().makeCurrent()) {
      settings.handlers().handle(held.item);
    } catch (Throwable e) {
      thrown = Throwables.normalize(e);
    }
    Optional<Cancellation> cancellation = held.item.cancellation();
    if (thrown != null && !(thrown instanceof Verdict) && cancellation.isEmpty()) {
      Log.handlerFailed(held.item, thrown);
    }
    TaskRules rules = held.item.attempt().rules;
    process.end(thrown instanceof GiveBack || thrown instanceof RetryLater ? null : thrown, rules);
    Ending ending =
        cancellation
            .map(this::after)
            .orElse(thrown == null ? Ending.COMPLETED : endingOf(thrown, rules));
    Throwable failure = thrown;
    return () -> {
      held.thrown = failure;
      handled(held, ending, process.context());
    };
  }

  private Ending endingOf(Throwable thrown, TaskRules rules) {
    return settings.stackTraces() ? Ending.withStackTrace(thrown, rules) : Ending.of(thrown, rules);
  }

  private Ending after(Cancellation reason) {
    return switch (reason) {
      case LEASE_LOST -> Ending.LOST;
      case STOPPING -> Ending.RELEASED;
      case MAX_RUNTIME ->
          Ending.retried(
              "the handler ran longer than "
                  + GoDuration.format(requireNonNull(settings.patience().maxRuntime())));
    };
  }

  private void handled(Held held, Ending ending, Context trace) {
    held.delivery.handlerEnded();
    running--;
    handlers.ended(held);
    if (ending.kind() == Ending.Kind.COMPLETED) {
      prefetch.countCompleted(mailbox.now());
    }
    held.handler = null;
    held.overdueAt = Mailbox.NEVER;
    if (held.settled) {
      items.remove(held);
    } else if (held.ending == null) {
      held.ending = held.isJobCancelled() ? Ending.RELEASED : ending;
      held.trace = trace;
    }
  }

  /// Starts handlers, and warns about, cancels or abandons those that are overdue.
  void turn() {
    prefetch.turn();
    startHandlers();
    for (Held held : items) {
      while (mailbox.due(held.overdueAt)) {
        held.overdueAt = Mailbox.NEVER;
        if (held.abandonFor != null) {
          held.ending = after(held.abandonFor);
          held.item.attempt().close();
        } else if (settings.patience().maxRuntime() == null) {
          Log.warn("handler has run for an hour", held.item);
        } else {
          Log.warn("handler cancelled, since it has run too long", held.item);
          cancel(held, Cancellation.MAX_RUNTIME);
        }
      }
    }
    handlers.turn();
  }

  void cancelAll() {
    items.forEach(held -> cancel(held, Cancellation.STOPPING));
  }

  private void cancel(Held held, Cancellation reason) {
    if (held.handler != null && held.abandonFor == null) {
      held.abandonFor = reason;
      handlers.interrupt(held, reason);
      held.overdueAt = mailbox.after(settings.patience().cancelTimeout());
    }
  }

  /// Acts on what an extension or a check has reported about an item.
  void leaseReported(Held held, QueueExtendedItem report) {
    // An item that has an outcome is not lost: its settlement may have overtaken the call.
    if (held.ending != null || held.settled) {
      return;
    }
    if (report.getCancelled()) {
      jobCancelled(held, report.getCancelMessage());
    } else if (report.getLost()) {
      lose(held);
    }
  }

  /// A running handler keeps its lease until it returns, so that the next job of its group cannot
  /// overlap with it.
  private void jobCancelled(Held held, String message) {
    held.item.setCancelMessage(message);
    if (held.handler != null) {
      handlers.interrupt(held, Cancellation.LEASE_LOST);
    } else if (held.leader != null) {
      followers.dropBehind(held.leader);
    } else {
      held.ending = Ending.RELEASED;
    }
  }

  void lose(Held held) {
    if (held.leader != null) {
      followers.dropBehind(held.leader);
      settle(held, Ending.RELEASED);
    } else if (!held.settled) {
      if (!held.isJobCancelled()) {
        Log.warn("lease lost; the item may be delivered again", held.item);
      }
      held.item.attempt().close();
      cancel(held, Cancellation.LEASE_LOST);
      settle(held, Ending.LOST);
    }
  }

  void settle(Held held, Ending ending) {
    if (held.settled) {
      return;
    }
    held.settled = true;
    goOnBehind(held, ending);
    if (held.handler == null) {
      items.remove(held);
    }
    if (held.prefetched && ending.kind() == Ending.Kind.RELEASED) {
      return;
    }
    summary.set(summary().plus(ending.kind()));
    if (settings.logLastFailures()) {
      failures.settled(held, ending);
    }
    BiConsumer<Item<byte[]>, Ending> listener = settings.onSettled();
    if (listener != null) {
      tell(() -> listener.accept(held.item, ending));
    } else if (ending.kind() == Ending.Kind.REJECTED) {
      // Without a dead-letter queue, this log line is the only record of the item.
      Log.rejected(held.item, ending.error());
    }
  }

  /// A group continues only after the node has confirmed that an item is gone. Otherwise that item
  /// could be delivered again after later items were processed.
  private void goOnBehind(Held held, Ending ending) {
    if (held.splits()
        || (ending.kind() != Ending.Kind.COMPLETED && ending.kind() != Ending.Kind.REJECTED)) {
      followers.dropBehind(held);
    } else {
      Optional.ofNullable(followers.takeBehind(held)).ifPresent(this::admit);
    }
  }

  /// Calls a listener, on another thread because it may block.
  void tell(Runnable listener) {
    telling++;
    mailbox.run(() -> {
      try {
        listener.run();
      } catch (Throwable e) {
        Log.listenerFailed(settings.name(), Throwables.normalize(e));
      }
      return () -> telling--;
    });
  }
}
