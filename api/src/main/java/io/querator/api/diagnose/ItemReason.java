package io.querator.api.diagnose;

import io.querator.client.message.QueueReason;
import io.querator.queue.inspect.ItemLocation;
import io.querator.queue.inspect.ItemLocation.Dying;
import io.querator.queue.inspect.ItemLocation.Leased;
import io.querator.queue.inspect.ItemLocation.NotInMemory;
import io.querator.queue.inspect.ItemLocation.Redriven;
import io.querator.queue.inspect.ItemLocation.Scheduled;
import io.querator.queue.inspect.ItemLocation.Waiting;
import io.querator.queue.inspect.Lineup;
import io.querator.storage.Micros;
import io.querator.storage.item.Subqueue;
import java.util.Optional;

/// Explains in a sentence where one item is.
final class ItemReason {
  static final String WAITING = "waiting";
  static final String REDRIVEN = "redriven";
  static final String GONE = "gone";

  private ItemReason() {}

  /// @param partition the index of the item's partition
  /// @param deadQueue the name of the queue's dead-letter queue, or empty
  /// @param now microseconds since 1970
  static QueueReason of(Optional<ItemLocation> found, int partition, String deadQueue, long now) {
    return found
        .map(where -> there(where, partition, deadQueue, now))
        .orElseGet(() -> gone(deadQueue));
  }

  private static QueueReason there(ItemLocation found, int partition, String deadQueue, long now) {
    return switch (found) {
      case Waiting waiting -> waiting(partition, waiting);
      case ItemLocation.InSubqueue subqueue -> inSubqueue(partition, subqueue);
      case NotInMemory beyond -> waiting(partition, beyond.waiting(Subqueue.PRIORITY_NORMAL));
      case Leased leased ->
          Reasons.reason(
              Reasons.LEASED,
              leased.attempts(),
              "%s has had it for %s; the lease ends in %s. This is attempt %s."
                  .formatted(
                      leased.client().isEmpty() ? "An import" : Words.quoted(leased.client()),
                      span(now - leased.since()),
                      span(leased.until() - now),
                      Words.number(leased.attempts())),
              "Wait until it is completed. If the worker hangs, stop it: the item comes back.");
      case Scheduled(var dueAt, var attempts) when attempts > 0 ->
          Reasons.reason(
              Reasons.SCHEDULED,
              attempts,
              "It is retrying: it has failed %s, and its next attempt is in %s."
                  .formatted(Words.count(attempts, "time"), span(dueAt - now)),
              "Once the cause is fixed, retry it now or let its back-off end.");
      case Scheduled(var dueAt, _) ->
          Reasons.reason(
              Reasons.SCHEDULED,
              0,
              "It is scheduled, and due in %s.".formatted(span(dueAt - now)),
              "Wait until then, or run it now.");
      case Dying() ->
          Reasons.reason(
              Reasons.DYING,
              0,
              "It is dead, and on the way to the dead queue " + Words.quoted(deadQueue) + ".",
              "Look for it there.");
      case Redriven() ->
          Reasons.reason(
              REDRIVEN,
              0,
              "It is on the way to another queue, by a redrive.",
              "Look for its origin in that queue.");
    };
  }

  private static String span(long micros) {
    return Words.time(Micros.duration(Math.max(0, micros)));
  }

  private static QueueReason waiting(int partition, Waiting waiting) {
    long before = waiting.before();
    boolean exact = waiting.exact();
    String text =
        before > 0
            ? "It waits in partition "
                + partition
                + " behind "
                + (exact ? "" : "at least ")
                + Words.count(before, "item")
            : (exact ? "It is the next one of partition " : "It waits in partition ") + partition;
    if (waiting.higher() > 0) {
      return Reasons.reason(
          WAITING,
          before,
          "%s, %s of higher priority.".formatted(text, Words.number(waiting.higher())),
          "Start more workers, or lower the queue's flow.patience: items that have waited longer get every eighth delivery.");
    }
    return Reasons.reason(
        WAITING,
        before,
        text + ".",
        "It is delivered after those. Start more workers if that is too slow.");
  }

  private static QueueReason inSubqueue(int partition, ItemLocation.InSubqueue item) {
    Lineup.Tally before = item.before();
    String names = FlowReasons.names(item.names().tenant(), item.names().group());
    String place;
    if (before.items() > 0) {
      place =
          "behind "
              + (before.more() ? "at least " : "")
              + Words.count(before.items(), "waiting item");
    } else {
      place = before.more() ? "among the items" : "as the next item";
    }
    long first = item.tenantsBefore();
    String others =
        first == 0
            ? ""
            : " %s %s first."
                .formatted(Words.count(first, "other tenant"), first == 1 ? "is" : "are");
    String advice =
        item.names().group().isEmpty()
            ? "Tenants take turns; a higher weight in flow.tenants gives one more of them."
            : "The items of a group go one after the other, however many workers there are.";
    return Reasons.reason(
        WAITING,
        before.items(),
        "It waits in partition %s %s of %s.%s".formatted(partition, place, names, others),
        advice);
  }

  static QueueReason gone(String deadQueue) {
    return Reasons.reason(
        GONE,
        0,
        "The queue has no item with this id: it was completed, deleted or died, or it came back to"
            + " the queue under a new id.",
        "Search the queue's items for its reference or origin"
            + (deadQueue.isEmpty()
                ? "."
                : ", and also those of the dead-letter queue " + Words.quoted(deadQueue) + "."));
  }
}
