package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Telemetry;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.transport.Queues;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.Cancellation;
import io.querator.client.work.Ending;
import io.querator.client.work.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The items that a worker has leased, and their handlers. An item occupies a slot until its
/// handler has ended and it is settled. The items of a group share one slot. Owned by the
/// [WorkLoop].
public final class HeldItems implements Holder {
  private final Mailbox mailbox;
  private final Queues queues;
  private final WorkerSettings settings;
  private final Set<Held> items = new LinkedHashSet<>();
  private final Prefetch prefetch;
  private final Followers followers = new Followers();
  private final RunningHandlers handlers;
  private final Tally tally;
  private final Holds holds;
  private final Set<String> passedOver = new LinkedHashSet<>();

  /// Handlers that have not ended.
  private int running;

  /// The last item that a node has asked to be run alone.
  private @Nullable Held isolated;

  /// Items that were released because they could not start, or to make way for an isolated item.
  private long displaced;

  HeldItems(Mailbox mailbox, Queues queues, WorkerSettings settings, Tally tally) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.settings = settings;
    WorkerSettings.Prefetching wanted = settings.polling().prefetching();
    PrefetchRule rule =
        wanted.byDefault() ? new PrefetchRule(mailbox, queues, wanted.handlersAttempts()) : null;
    this.prefetch = new Prefetch(mailbox, wanted.itemsMax(), rule, settings.patience().slotWait());
    this.handlers = new RunningHandlers(mailbox, settings);
    this.tally = tally;
    this.holds = new Holds(mailbox);
  }

  @Override
  public int room() {
    int slots = settings.concurrency() + prefetch.slots(mailbox.now());
    return slots
        - (items.size() - followers.waiting() - handlers.refused())
        - Math.max(0, tally.telling() - slots);
  }

  @Override
  public boolean isStuck() {
    return handlers.areAllStuck();
  }

  Prefetch prefetch() {
    return prefetch;
  }

  Holds holds() {
    return holds;
  }

  Followers followers() {
    return followers;
  }

  @Override
  public void stop() {
    prefetch.releaseAll();
    items.forEach(followers::dropBehind);
    if (isolated != null && isolated.prefetched) {
      isolated.ending = Endings.RELEASED;
    }
  }

  @Override
  public boolean isIsolating() {
    return isolated != null && isolated.ending == null && !isolated.settled;
  }

  @Override
  public long uncounted() {
    return followers.dropped() + displaced;
  }

  @Override
  public List<Held> unsettled() {
    List<Held> unsettled = new ArrayList<>(items);
    unsettled.removeIf(held -> held.settled);
    return unsettled;
  }

  @Override
  public boolean isDone() {
    return items.stream().allMatch(Held::isDone);
  }

  @Override
  public void take(Polls.Order order, QueueLeaseResponse answer, boolean wanted) {
    List<Held> taken = new ArrayList<>(answer.getItemsCount());
    for (Held held : Held.allOf(order, answer, mailbox)) {
      items.add(held);
      if (!wanted) {
        held.ending = Endings.RELEASED;
      } else if (isIsolating() || holds.cover(held)) {
        held.prefetched = true;
        held.ending = Endings.RELEASED;
        displaced++;
      } else if (attemptOf(held.item).leased.getIsolated()) {
        isolate(held);
      } else {
        taken.add(held);
      }
    }
    List<Held> admitted = followers.lineUp(taken);
    admitted.forEach(this::admit);
    startHandlers();
    for (Held held : admitted) {
      if (held.prefetched && held.ending == null && prefetch.refuses(held)) {
        giveBack(held);
        passedOver.add(held.item.queue());
      }
    }
  }

  /// The item may have crashed its last worker. Another crash must not cost other items an attempt,
  /// so those that have not started are released, and it waits for the rest to be settled.
  private void isolate(Held held) {
    displaced += prefetch.releaseAll().size();
    items.forEach(followers::dropBehind);
    held.prefetched = true;
    isolated = held;
  }

  /// Starts the isolated item if it is the only one left. No lease call may be in flight.
  private void startIsolated() {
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
    while (running < settings.concurrency() && !prefetch.isEmpty()) {
      Held held = prefetch.takeOldest();
      // While the item waited, it may have lost its lease or been cancelled.
      if (held.settled || held.ending != null) {
        continue;
      }
      if (mailbox.due(held.leaseEndsAt)) {
        giveBack(held);
      } else if (handlers.admit(held)) {
        running++;
        held.overdueAt = mailbox.wakeAfter(settings.patience().overdueAfter());
        held.handler = mailbox.run(() -> handle(held));
      }
    }
  }

  /// Releases an item that has not started, and the later items of its group.
  private void giveBack(Held held) {
    if (held.leader != null) {
      followers.dropBehind(held.leader);
      return;
    }
    prefetch.remove(held);
    held.prefetched = true;
    held.ending = Endings.RELEASED;
    displaced++;
    followers.dropBehind(held);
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
    process.endHandler(thrown);
    attemptOf(held.item).noteHold(thrown);
    Ending ending =
        cancellation
            .map(settings.patience()::after)
            .orElse(thrown == null ? Endings.COMPLETED : endingOf(held, thrown));
    Throwable failure = thrown;
    return () -> {
      held.thrown = failure;
      handled(held, ending, process.context());
    };
  }

  private Ending endingOf(Held held, Throwable thrown) {
    Ending ending = attemptOf(held.item).endingOf(thrown);
    return settings.stackTraces() ? Endings.withStackTrace(ending, thrown) : ending;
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
      held.ending = held.isJobCancelled() ? Endings.RELEASED : ending;
      held.trace = trace;
      if (holds.begin(held, held.ending)) {
        giveBackCovered();
      }
    }
  }

  private void giveBackCovered() {
    for (Held held : items) {
      if (held.prefetched && held.ending == null && holds.cover(held)) {
        giveBack(held);
      }
    }
  }

  @Override
  public void turn(Polls polls) {
    startHandlers();
    if (prefetch.isOverdue()) {
      releaseOverdue();
    }
    for (Held held : items) {
      while (mailbox.due(held.overdueAt)) {
        held.overdueAt = Mailbox.NEVER;
        if (held.abandonFor != null) {
          held.ending = settings.patience().after(held.abandonFor);
          attemptOf(held.item).close();
        } else if (settings.patience().maxRuntime() == null) {
          Log.warn("handler has run for an hour", held.item);
        } else {
          Log.warn("handler cancelled, since it has run too long", held.item);
          cancel(held, Cancellation.MAX_RUNTIME);
        }
      }
    }
    handlers.turn();
    if (polls.isQuiet()) {
      startIsolated();
    }
  }

  private void releaseOverdue() {
    List<Held> released = prefetch.releaseAll();
    if (!prefetch.isOn()) {
      displaced += released.size();
      released.forEach(held -> passedOver.add(held.item.queue()));
    }
  }

  @Override
  public Set<String> passedOver() {
    return passedOver;
  }

  @Override
  public void cancelAll() {
    items.forEach(held -> cancel(held, Cancellation.STOPPING));
  }

  private void cancel(Held held, Cancellation reason) {
    if (held.handler != null && held.abandonFor == null) {
      held.abandonFor = reason;
      handlers.interrupt(held, reason);
      held.overdueAt = mailbox.after(settings.patience().cancelTimeout());
    }
  }

  @Override
  public void leaseReported(Held held, QueueExtendedItem report) {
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
    attemptOf(held.item).cancelMessage = message;
    if (held.handler != null) {
      handlers.interrupt(held, Cancellation.LEASE_LOST);
    } else if (held.leader != null) {
      followers.dropBehind(held.leader);
    } else {
      held.ending = Endings.RELEASED;
    }
  }

  @Override
  public void leaseRanOut(Held held) {
    if (held.prefetched) {
      giveBack(held);
    } else {
      lose(held);
    }
  }

  @Override
  public void lose(Held held) {
    if (held.leader != null) {
      followers.dropBehind(held.leader);
      settle(held, Endings.RELEASED);
    } else if (!held.settled) {
      Log.lost(held.item);
      attemptOf(held.item).close();
      cancel(held, Cancellation.LEASE_LOST);
      settle(held, Endings.LOST);
    }
  }

  @Override
  public void settle(Held held, Ending ending) {
    if (held.settled) {
      return;
    }
    held.settled = true;
    holds.settled(held);
    goOnBehind(held, ending);
    if (held.handler == null) {
      items.remove(held);
    }
    if (!held.prefetched || ending.kind() != Ending.Kind.RELEASED) {
      tally.settled(held, ending);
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
}
