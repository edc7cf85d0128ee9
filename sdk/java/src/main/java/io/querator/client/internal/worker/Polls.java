package io.querator.client.internal.worker;

import static java.util.Objects.requireNonNull;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Failures;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.message.QueueLeaseResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Leases as many items as the worker has free slots. Owned by the [WorkLoop].
///
/// A worker with one queue has one long poll for all free slots, or two while answers are full.
/// With several queues, a long poll must not tie up slots that another queue could use. An idle
/// queue therefore polls for a single item and reserves no slot, while the busy queues take turns
/// and split the free slots between short calls.
///
/// For a batch worker, a slot in this sense is the room for one item. It has one call for each
/// queue, which asks for at most one batch.
public final class Polls {
  /// The shortest long poll.
  public static final Duration SHORT = Duration.ofMillis(500);

  /// How long one of several busy queues may hold slots while it waits for items.
  private static final Duration BUSY_TIMEOUT = Duration.ofMillis(100);

  /// `queue.next` stays with its partition while that has items. After this many calls, a lease
  /// call gives the other partitions their turn.
  private static final int REFILLS_MAX = 8;

  /// A healthy long poll can be silent for minutes, so a failure counts only for this long.
  private static final Duration FAILURE_KEPT = Duration.ofSeconds(10);

  /// How long a batch worker asks only the queue that returns [suspects][BatchRecovery].
  private static final Duration FOCUS_MAX = Duration.ofSeconds(5);

  private final Mailbox mailbox;
  private final Holder holder;
  private final WorkerSettings.Polling settings;
  private final WorkerSettings.Batching batching;

  /// By queue name. The queue that has waited longest for its turn comes first.
  private final Map<String, Source> sources = new LinkedHashMap<>();

  private final Map<Order, Mailbox.Errand> waiting = new HashMap<>();

  /// Free slots that calls in flight may fill.
  private int reserved;

  /// Items that may still be asked for.
  private long allowed;

  private int orders;

  /// Answers that contained items.
  private long deliveries;

  /// The only queue that is asked for now.
  private @Nullable Source focus;

  private long focusUntil;
  private long failingUntil;
  private boolean closed;
  private @Nullable QueratorException refusal;

  /// The items that a call asks for.
  ///
  /// @param slots how many of them go into slots that were free when the call began
  public record Order(Source source, String clientId, int items, int slots, long begunAt) {}

  private record Polled(QueueLeaseResponse answer, boolean queueEmpty) {}

  Polls(Mailbox mailbox, Collection<QueueCalls> queues, Holder holder, WorkerSettings worker) {
    this.mailbox = mailbox;
    this.holder = holder;
    this.settings = worker.polling();
    this.batching = worker.batching();
    this.allowed = settings.maxItems();
    queues.forEach(calls -> sources.put(calls.queue(), new Source(mailbox, calls, settings)));
  }

  /// Stops asking for items.
  void close() {
    closed = true;
  }

  void giveUp(QueratorException reason) {
    refusal = reason;
    close();
  }

  /// Why the worker cannot continue.
  Optional<QueratorException> refusal() {
    return Optional.ofNullable(refusal);
  }

  /// Whether a call still waits for items that the worker no longer wants.
  boolean isClosing() {
    return isSuspended() && !waiting.isEmpty();
  }

  /// Whether no call that could bring items is in flight.
  boolean isQuiet() {
    return orders == 0;
  }

  /// Whether a lease call has failed recently, and none has succeeded since.
  boolean isFailing() {
    return !mailbox.due(failingUntil);
  }

  /// Whether no more items will come.
  boolean isDone() {
    return isQuiet() && (closed || left() == 0);
  }

  /// Whether no more items will be passed to handlers.
  boolean isExhausted() {
    return closed || isDone();
  }

  private boolean isSuspended() {
    return closed || holder.isIsolating();
  }

  private long left() {
    // An unlimited worker must not overflow.
    return allowed + Math.min(holder.uncounted(), Long.MAX_VALUE - Math.max(0, allowed));
  }

  private int free() {
    return holder.room() - reserved;
  }

  void turn() {
    if (!holder.passedOver().isEmpty()) {
      giveNextTurnTo(holder.passedOver());
      holder.passedOver().clear();
    }
    if (mailbox.now() >= focusUntil) {
      focus = null;
    }
    if (isSuspended()) {
      waiting.forEach((order, call) -> {
        // Let a recent call finish: if its response is on the way, the items would stay leased.
        if (mailbox.due(order.begunAt() + SHORT.toNanos())) {
          call.interrupt();
        }
      });
    } else if (sources.size() == 1) {
      pollOnly(sources.values().iterator().next());
    } else if (focus != null) {
      pollFocus(focus);
    } else if (free() > 0) {
      pollInTurns();
    }
  }

  private void giveNextTurnTo(Set<String> queues) {
    for (Source source : List.copyOf(sources.values())) {
      if (queues.contains(source.calls.queue())) {
        source.busy = true;
      } else {
        moveToEnd(source);
      }
    }
  }

  private void moveToEnd(Source source) {
    sources.remove(source.calls.queue());
    sources.put(source.calls.queue(), source);
  }

  private void pollFocus(Source source) {
    if (source.waiting == 0 && source.isDue()) {
      order(source, free(), 0).ifPresent(order -> poll(order, BUSY_TIMEOUT));
    }
  }

  private void pollOnly(Source source) {
    if (source.waiting < (source.cameFull && !batching.isOn() ? 2 : 1) && source.isDue()) {
      order(source, free(), 0).ifPresent(order -> poll(order, longPollTimeout(source)));
    }
  }

  private void pollInTurns() {
    int busy = (int) sources.values().stream().filter(source -> source.busy).count();
    int share = (free() + busy - 1) / Math.max(1, busy);
    for (Source source : List.copyOf(sources.values())) {
      if (source.waiting > 0 || !source.isDue()) {
        continue;
      }
      if (source.busy) {
        order(source, Math.min(share, free()), 0).ifPresent(order -> poll(order, BUSY_TIMEOUT));
      } else {
        order(source, 1, 1).ifPresent(order -> poll(order, longPollTimeout(source)));
      }
    }
  }

  private Duration longPollTimeout(Source source) {
    // With maxItems, a long poll on an empty queue must not tie up the remaining allowance.
    boolean rationed = sources.size() > 1 && settings.maxItems() != Long.MAX_VALUE;
    return settings.stopWhenEmpty() || rationed ? SHORT : source.longPollTimeout();
  }

  /// What a call that completes items should lease in their place. It is empty unless this queue,
  /// and no other one, is busy.
  Optional<Order> refill(String queue, int completed) {
    Source source = requireNonNull(sources.get(queue), queue);
    boolean othersWait =
        sources.values().stream().anyMatch(other -> other.busy && !other.equals(source));
    if (isSuspended() || !source.cameFull || source.refills >= REFILLS_MAX || othersWait) {
      return Optional.empty();
    }
    source.refills++;
    return order(source, completed + free(), completed);
  }

  /// @param unreserved how many of the items need no slot that is free now
  private Optional<Order> order(Source source, int wanted, int unreserved) {
    int itemsMax = batching.isOn() ? batching.size() : Limits.LEASE_ITEMS_MAX;
    int items = (int) Math.min(Math.min(wanted, itemsMax), left());
    if (items <= 0) {
      return Optional.empty();
    }
    Order order =
        new Order(source, source.clientId(), items, Math.max(0, items - unreserved), mailbox.now());
    orders++;
    reserved += order.slots();
    allowed -= items;
    return Optional.of(order);
  }

  private void poll(Order order, Duration timeout) {
    Source source = order.source();
    QueueCalls calls = source.calls;
    moveToEnd(source);
    source.refills = 0;
    source.waiting++;
    // A leased item may be retried, so an empty poll counts only if the worker held no items.
    boolean last = settings.stopWhenEmpty() && holder.unsettled().isEmpty();
    long deliveriesBefore = deliveries;
    Supplier<Polled> call =
        () -> {
          if (source.wasMissing.get()) {
            settings.afterMissingQueue().accept(calls.queue());
            source.wasMissing.set(false);
          }
          QueueLeaseResponse answer = calls.lease(order, timeout);
          return new Polled(answer, last && answer.getItemsCount() == 0 && !calls.holdsItemsBack());
        };
    Consumer<Polled> answered =
        polled -> {
          delivered(order, polled.answer());
          if (polled.queueEmpty() && source.waiting == 0) {
            foundEmpty(source, deliveriesBefore);
          }
        };
    waiting.put(order, mailbox.call(call, answered, e -> failed(order, e)));
  }

  /// A delivery from any queue voids the finding, since its handler may produce into the others.
  private void foundEmpty(Source source, long deliveriesBefore) {
    source.emptyAfterDeliveries = deliveriesBefore;
    closed |= sources.values().stream().allMatch(one -> one.emptyAfterDeliveries == deliveries);
  }

  void delivered(Order order, QueueLeaseResponse answer) {
    ended(order, answer.getItemsCount());
    failingUntil = 0;
    order.source().answered(order.clientId());
    deliveries += answer.getItemsCount() > 0 ? 1 : 0;
    holder.take(order, answer, !closed);
  }

  void undelivered(Order order) {
    ended(order, 0);
  }

  /// Asks only this queue until it is empty, for up to [#FOCUS_MAX]. Each of its responses would
  /// otherwise have to wait until the polls of the other queues have been hung up.
  void focusOn(String queue) {
    Source source = requireNonNull(sources.get(queue), queue);
    if (!source.equals(focus)) {
      focus = source;
      focusUntil = mailbox.after(FOCUS_MAX);
    }
  }

  private void ended(Order order, int items) {
    Source source = order.source();
    source.waiting -= waiting.remove(order) == null ? 0 : 1;
    source.busy = items > 0;
    source.cameFull = items == order.items();
    if (items == 0 && source.equals(focus)) {
      focus = null;
    }
    orders--;
    reserved -= order.slots();
    allowed += order.items() - items;
  }

  private void failed(Order order, QueratorException failure) {
    boolean cancelled = requireNonNull(waiting.get(order)).isInterrupted();
    undelivered(order);
    if (closed || cancelled) {
      return;
    }
    QueueCalls calls = order.source().calls;
    boolean lasting;
    if (failure.is(RefusalCode.NO_QUEUE)) {
      order.source().wasMissing.set(true);
      lasting = settings.failWithoutQueue();
    } else {
      // The new queue may still get the settings that `afterMissingQueue` needs.
      lasting =
          order.source().wasMissing.get()
              ? Failures.isOfAccess(failure)
              : Failures.isLasting(failure);
    }
    if (lasting || calls.client().isClosed()) {
      giveUp(failure);
    } else {
      Log.warn("lease call failed; trying again", calls.queue(), failure);
      failingUntil = mailbox.after(FAILURE_KEPT);
      order.source().failed(failure, mailbox.now() - order.begunAt());
    }
  }
}
