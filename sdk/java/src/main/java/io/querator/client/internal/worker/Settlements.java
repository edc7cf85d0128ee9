package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.transport.Failures;
import io.querator.client.internal.transport.QueueCalls;
import io.querator.client.internal.transport.Queues;
import io.querator.client.work.Ending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports the outcomes of items to the node. An outcome is sent immediately unless a call is in
/// flight, in which case it is batched into the next call. The fast handlers of a [Delivery] also
/// share a call. Owned by the [WorkLoop].
final class Settlements {
  /// The delay between calls while prefetched items keep the handlers busy.
  private static final Duration GATHER = Duration.ofMillis(25);

  /// The results and follow-ups of several items share a call up to this size.
  private static final int OUTPUT_BYTES_MAX = 1_000_000;

  private final Mailbox mailbox;
  private final Queues queues;
  private final HeldItems heldItems;
  private final Polls polls;
  private final Receipts receipts;

  /// Lanes in which a call is under way or has failed, and when the next may begin.
  private final Map<Lane, Long> closedUntil = new HashMap<>();

  /// The batching key: items in the same lane can share a call.
  ///
  /// @param targets the queues that get follow-ups. A quota there must not hold up other items
  /// @param alone the item if it needs a call of its own, as a split does
  private record Lane(
      QueueCalls calls,
      int partition,
      Ending.Kind kind,
      Release release,
      Set<String> targets,
      @Nullable Held alone) {
    static Lane of(QueueCalls calls, Held held) {
      return new Lane(
          calls,
          held.item.partition(),
          held.decided().kind(),
          held.release(),
          held.hasOutputs() ? attemptOf(held.item).outputs.targets() : Set.of(),
          held.splits() || held.suspected ? held : null);
    }
  }

  Settlements(Mailbox mailbox, Queues queues, HeldItems heldItems, Polls polls) {
    this.mailbox = mailbox;
    this.queues = queues;
    this.heldItems = heldItems;
    this.polls = polls;
    this.receipts = new Receipts(mailbox, heldItems, polls);
  }

  void turn() {
    closedUntil.values().removeIf(mailbox::due);
    Map<Lane, List<Held>> ready = new LinkedHashMap<>();
    for (Held held : heldItems.unsettled()) {
      Lane lane =
          held.ending == null
                  || held.delivery.isGathering(mailbox)
                  || heldItems.holds().postpone(held)
              ? null
              : Lane.of(queues.of(held), held);
      if (lane != null && isOpen(lane)) {
        ready.computeIfAbsent(lane, absent -> new ArrayList<>()).add(held);
      }
    }
    ready.forEach((lane, items) ->
        send(lane, Batch.of(fitting(items, Batch.itemsMax(lane.kind())), mailbox.now())));
  }

  /// Returns the first items that fit into one call, at least one.
  private static List<Held> fitting(List<Held> items, int itemsMax) {
    int count = 0;
    long followUps = 0;
    long bytes = 0;
    for (Held held : items.subList(0, Math.min(items.size(), itemsMax))) {
      if (held.hasOutputs()) {
        followUps += attemptOf(held.item).outputs.items();
        bytes += attemptOf(held.item).outputs.bytes();
      }
      if (count > 0 && (followUps > Limits.FOLLOW_UPS_MAX || bytes > OUTPUT_BYTES_MAX)) {
        break;
      }
      count++;
    }
    return items.subList(0, count);
  }

  private boolean isOpen(Lane lane) {
    // A stopping worker must not lease the released items again through its own pending poll.
    return !closedUntil.containsKey(lane)
        && !(lane.kind() == Ending.Kind.RELEASED && polls.isClosing());
  }

  private void send(Lane lane, Batch batch) {
    closedUntil.put(lane, Mailbox.NEVER);
    Optional<Polls.Order> refill =
        lane.kind() == Ending.Kind.COMPLETED && lane.alone() == null
            ? polls.refill(batch.queue(), batch.slotsFreed())
            : Optional.empty();
    if (refill.isPresent()) {
      completeAndLease(lane, batch, refill.get());
    } else {
      mailbox.call(
          () -> lane.calls().settle(batch),
          missed -> answered(lane, batch, missed),
          e -> failed(lane, batch, e));
    }
  }

  private void completeAndLease(Lane lane, Batch batch, Polls.Order order) {
    mailbox.call(
        () -> lane.calls().next(batch, order),
        answer -> {
          answered(
              lane,
              batch,
              new QueueCalls.Missed(
                  Set.copyOf(answer.getLostList()), Set.copyOf(answer.getCancelledList())));
          polls.delivered(order, answer);
        },
        failure -> {
          // Fall back to a plain complete, which can be retried and will report the error.
          closedUntil.remove(lane);
          polls.undelivered(order);
        });
  }

  private void answered(Lane lane, Batch batch, QueueCalls.Missed missed) {
    Set<String> gone = missed.gone();
    if (lane.kind() == Ending.Kind.COMPLETED && heldItems.prefetch().allowsGathering()) {
      closedUntil.put(lane, mailbox.after(GATHER));
    } else {
      closedUntil.remove(lane);
    }
    for (Held held : batch.items()) {
      if (gone.contains(held.item.id())) {
        // Another client may have returned the item to the queue, along with its group.
        heldItems.followers().dropBehind(held);
      }
    }
    receipts.answered(batch, missed);
  }

  /// Retries the items whose result, follow-ups or parts the node has refused, with its message. If
  /// the refusal does not say which of several items it is about, each is sent again by itself.
  ///
  /// @return false if the failure is not about those
  private static boolean retryRefused(Batch batch, QueratorException failure) {
    if (!Failures.isOfContent(failure) && !Failures.isLasting(failure)) {
      return false;
    }
    String named = failure.details().getOrDefault("ids", "");
    List<Held> refused =
        batch.items().stream()
            .filter(
                held -> held.hasOutputs() && (named.isEmpty() || named.contains(held.item.id())))
            .toList();
    if (named.isEmpty() && refused.size() > 1) {
      refused.forEach(held -> held.suspected = true);
      return true;
    }
    for (Held held : refused) {
      Log.warn(
          "the node refuses what the handler has returned: " + failure.getMessage(), held.item);
      held.ending = Endings.retried(failure.getLocalizedMessage());
    }
    return !refused.isEmpty();
  }

  private void failed(Lane lane, Batch batch, QueratorException failure) {
    if (retryRefused(batch, failure)) {
      closedUntil.remove(lane);
      return;
    }
    closedUntil.put(lane, batch.againAt(mailbox.now()));
    receipts.failed(lane.calls(), batch, failure);
  }
}
