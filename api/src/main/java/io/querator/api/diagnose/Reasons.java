package io.querator.api.diagnose;

import static java.util.stream.Collectors.groupingBy;

import io.querator.api.diagnose.QueueCondition.Unserved;
import io.querator.client.message.QueueReason;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.model.SuspendedStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Explains why a queue is not delivering items, in sentences that an operator on call can act on.
/// The reasons that block the whole queue come first, followed by where its items are.
///
/// @param heldBack the reasons from [FlowReasons]
record Reasons(QueueCondition queue, List<QueueReason> heldBack) {
  static final String PAUSED = "paused";
  static final String STORAGE_AWAY = "storage_away";
  static final String NOT_SERVED = "not_served";
  static final String COUNTING = "counting";
  static final String NO_CONSUMER = "no_consumer";
  static final String BUSY = "busy";
  static final String LEASED = "leased";
  static final String SCHEDULED = "scheduled";
  static final String FAILING = "failing";
  static final String RETRYING = "retrying";
  static final String DYING = "dying";
  static final String NO_ITEMS = "no_items";
  static final String DELIVERIES_HELD = "deliveries_held";

  static final String NOBODY_ASKS = "Items are ready, but no consumer asks for them.";

  static QueueReason reason(String code, long count, String text, String advice) {
    return QueueReason.newBuilder()
        .setCode(code)
        .setCount(Math.clamp(count, 0, Integer.MAX_VALUE))
        .setText(text)
        .setAdvice(advice)
        .build();
  }

  /// Returns the one-sentence summary.
  String answer() {
    QueueStats stats = queue.stats();
    if (queue.pause().lease()) {
      return "Nothing is delivered: the queue is paused.";
    }
    if (stats.partitions().stream().noneMatch(one -> one.served() && !one.stalled())) {
      return "Nothing is delivered: the queue is not served right now.";
    }
    if (stats.isStalled()) {
      return "The queue is partly unavailable: some of its partitions are failing.";
    }
    if (held().size() == stats.partitions().size()) {
      return "Nothing is delivered: a worker has asked for a hold.";
    }
    if (isFailing()) {
      return lastMinute(Kind.COMPLETED) == 0 ? "Every attempt fails." : "Most attempts fail.";
    }
    if (stats.waiting() == 0 && stats.retrying().total() > 0) {
      return "No item is ready: " + retryingItems() + ".";
    }
    if (suspended().counts().total() > 0 && waiting() == 0) {
      return WorkflowReasons.answer(suspended());
    }
    if (stats.waiting() == 0) {
      return stats.leaseCalls() == 0
          ? "No item is ready, and nobody waits for one."
          : "No item is ready, and " + waits(stats.leaseCalls()) + ".";
    }
    if (stats.isHeldBack() && !held().isEmpty()) {
      return "The items that wait are held back: more workers would not help.";
    }
    if (stats.isHeldBack()) {
      return "Limits or groups hold back all items that wait: more workers would not help.";
    }
    if (queue.isAsked()) {
      return "Items are being delivered.";
    }
    return queue.holders().isEmpty()
        ? NOBODY_ASKS
        : "Items are ready, but the consumers are busy with what they have.";
  }

  private SuspendedStats suspended() {
    return queue.stats().chains().suspended();
  }

  /// Counts the waiting items without those that are suspended in their groups.
  private long waiting() {
    return queue.stats().waiting() - suspended().inGroups();
  }

  private boolean isFailing() {
    return Notice.fails(queue.stats().recent());
  }

  private long lastMinute(Kind kind) {
    return queue.stats().recent().sum(kind, RecentWork.MINUTE_POINTS);
  }

  private QueueReason failing() {
    long completed = lastMinute(Kind.COMPLETED);
    return reason(
        FAILING,
        lastMinute(Kind.FAILED),
        "In the last minute, %s failed and %s succeeded."
            .formatted(
                Words.count(lastMinute(Kind.FAILED), "attempt"),
                completed == 0 ? "none" : Words.number(completed)),
        "Fix the cause of the errors. More workers would not help.");
  }

  private String retryingItems() {
    long retrying = queue.stats().retrying().total();
    return Words.count(retrying, "item")
        + (retrying == 1 ? " has failed and waits" : " have failed and wait")
        + " for the next attempt";
  }

  private static String waits(int calls) {
    return Words.count(calls, "consumer") + (calls == 1 ? " waits" : " wait");
  }

  List<QueueReason> all() {
    List<QueueReason> reasons = new ArrayList<>(blocking());
    QueueStats stats = queue.stats();
    reasons.addAll(WorkflowReasons.of(suspended()));
    if (stats.isHeldBack()
        && heldBack.isEmpty()
        && held().isEmpty()
        && waiting() > 0
        && !queue.pause().lease()) {
      reasons.add(
          reason(
              FlowReasons.HELD_BACK,
              stats.waiting(),
              "Which limit or group it is cannot be told right now.",
              "Ask again in a few seconds."));
    }
    if (stats.leased() > 0) {
      reasons.add(leased());
    }
    if (stats.retrying().total() > 0) {
      reasons.add(
          reason(
              RETRYING,
              stats.retrying().total(),
              retryingItems() + ".",
              "Once the cause is fixed, retry them now or let their back-off end."));
    }
    if (stats.scheduled() > suspended().scheduled()) {
      reasons.add(scheduled());
    }
    long items = stats.waiting() + stats.leased() + stats.scheduled();
    if (items == 0 && queue.unserved().isEmpty() && queue.counting().isEmpty()) {
      reasons.add(noItems());
    }
    return reasons;
  }

  /// Returns the reasons that prevent ready items from being delivered.
  private List<QueueReason> blocking() {
    return blocking(heldBack, true);
  }

  /// Returns the reasons that prevent one waiting item from being delivered, apart from its tenant
  /// and group.
  ///
  /// @param free whether its tenant and group allow it to be delivered
  List<QueueReason> blockingItem(boolean free) {
    return blocking(
        heldBack.stream().filter(one -> one.getCode().equals(FlowReasons.QUEUE_LIMIT)).toList(),
        free);
  }

  private List<QueueReason> blocking(List<QueueReason> limits, boolean free) {
    List<QueueReason> reasons = new ArrayList<>();
    Pause pause = queue.pause();
    if (pause.lease() || pause.produce()) {
      reasons.add(paused(pause));
    }
    new TreeMap<>(
            queue.unserved().stream()
                .filter(Unserved::storageUnavailable)
                .collect(groupingBy(Unserved::storage)))
        .forEach((storage, partitions) -> reasons.add(storageAway(storage, partitions)));
    List<Unserved> moving =
        queue.unserved().stream().filter(one -> !one.storageUnavailable()).toList();
    if (!moving.isEmpty()) {
      reasons.add(notServed(moving));
    }
    if (!held().isEmpty()) {
      reasons.add(deliveriesHeld(held()));
    }
    if (isFailing()) {
      reasons.add(failing());
    }
    if (!queue.counting().isEmpty()) {
      reasons.add(
          reason(
              COUNTING,
              queue.counting().size(),
              "The items of "
                  + Words.partitions(queue.counting())
                  + " are still being counted, so there may be more.",
              "Ask again in a few seconds."));
    }
    if (queue.stats().waiting() > 0 && !pause.lease()) {
      if (free && waiting() > 0 && !queue.stats().isHeldBack()) {
        reasons.add(ready());
      }
      reasons.addAll(limits);
    }
    return reasons;
  }

  private QueueReason paused(Pause pause) {
    String what =
        pause.lease()
            ? "The queue is paused: it gives no items to consumers"
                + (pause.produce() ? ", and takes no new ones." : ".")
            : "The queue is paused for producers: it takes no new items.";
    String note = pause.note().isEmpty() ? "" : " The note says: " + pause.note();
    return reason(
        PAUSED, queue.stats().waiting(), what + note, "Resume the queue to end the pause.");
  }

  /// Returns the partitions in which a worker has released items with `hold`.
  private List<PartitionReport> held() {
    return queue.stats().partitions().stream().filter(one -> one.heldUntil() != 0).toList();
  }

  private QueueReason deliveriesHeld(List<PartitionReport> partitions) {
    long end = partitions.stream().mapToLong(PartitionReport::heldUntil).max().orElseThrow();
    return reason(
        DELIVERIES_HELD,
        partitions.size(),
        "Nothing comes from %s for up to %s, because a worker has released an item with hold."
            .formatted(
                Words.partitions(partitions.stream().map(PartitionReport::index).toList()),
                Words.time(Micros.duration(Math.max(0, end - queue.now())))),
        "Workers usually ask for a hold when they meet a rate limit. Deliveries resume by themselves, or at once if you resume the queue.");
  }

  private static QueueReason storageAway(String storage, List<Unserved> partitions) {
    return reason(
        STORAGE_AWAY,
        partitions.size(),
        "Nothing comes from %s, because reads or writes fail in the storage '%s'."
            .formatted(Words.partitions(indices(partitions)), storage),
        "If this lasts, `querator doctor` shows the error and the remedy.");
  }

  private static QueueReason notServed(List<Unserved> partitions) {
    Duration longest =
        partitions.stream().map(Unserved::since).max(Duration::compareTo).orElse(Duration.ZERO);
    List<String> next =
        partitions.stream().map(one -> one.next() == null ? "" : one.next()).distinct().toList();
    String time = longest.isZero() ? "" : " for " + Words.time(longest);
    String taker =
        next.size() == 1 && !next.getFirst().isEmpty()
            ? ": " + next.getFirst() + " takes over."
            : ".";
    return reason(
        NOT_SERVED,
        partitions.size(),
        (longest.isZero() ? "Nobody answers for " : "No node has served ")
            + Words.partitions(indices(partitions))
            + time
            + taker,
        "Ask again in a few seconds. If it stays so, run `querator doctor`.");
  }

  private static List<Integer> indices(List<Unserved> partitions) {
    return partitions.stream().map(Unserved::index).toList();
  }

  /// Describes the ready items of a queue that has waiting items and is not paused.
  private QueueReason ready() {
    QueueStats stats = queue.stats();
    long waiting = waiting();
    String ready =
        heldBack.isEmpty()
            ? Words.count(waiting, "item") + (waiting == 1 ? " is" : " are") + " ready"
            : "Of " + Words.count(waiting, "waiting item") + " some may go";
    if (queue.isAsked()) {
      double rate = stats.recent().completedPerSecond();
      String last =
          rate == 0
              ? " None was completed in the last five minutes."
              : " At the rate of the last minutes they last for " + time(waiting / rate) + ".";
      return reason(
          BUSY,
          waiting,
          ready
              + ", and consumers take them: "
              + leasedLately()
              + "."
              + (heldBack.isEmpty() ? last : ""),
          isFailing() ? "Fix the errors first." : "Start more workers if that is too slow.");
    }
    if (!queue.holders().isEmpty()) {
      return reason(
          BUSY,
          waiting,
          ready
              + ", but nobody asks for them now: "
              + holders()
              + " still "
              + (queue.holders().size() == 1 ? "has" : "have")
              + " other items.",
          isFailing()
              ? "Fix the errors first."
              : "Start more workers, or look why these are slow.");
    }
    return reason(
        NO_CONSUMER,
        waiting,
        ready
            + ", and no consumer asks for them. The first has waited for "
            + time(stats.oldestFreeSeconds(queue.now()))
            + ".",
        "Start a worker. If one runs, look whether it leases from this queue.");
  }

  private String leasedLately() {
    long leased = queue.leasedLately();
    return leased == 0
        ? waits(queue.stats().leaseCalls())
        : Words.number(leased) + " in the last minute";
  }

  static String time(double seconds) {
    return Words.time(Duration.ofMillis((long) (seconds * 1_000)));
  }

  private QueueReason leased() {
    long leased = queue.stats().leased();
    String text = Words.count(leased, "item") + (leased == 1 ? " is" : " are") + " leased";
    if (!queue.holders().isEmpty()) {
      LeaseHolder longest = queue.holders().getFirst();
      long first = queue.holders().stream().mapToLong(LeaseHolder::until).min().orElse(0);
      String since = Words.time(Micros.duration(Math.max(0, queue.now() - longest.since())));
      text +=
          (queue.holders().size() == 1
                  ? " by " + holders() + " for " + since
                  : " by " + holders() + ", the longest by " + name(longest) + " for " + since)
              + ". Unless completed, the first comes back in "
              + Words.time(Micros.duration(Math.max(0, first - queue.now())));
    }
    return reason(
        LEASED,
        leased,
        text + ".",
        "Wait until they are completed. If a worker hangs, stop it: its items come back.");
  }

  private String holders() {
    return queue.holders().size() == 1
        ? name(queue.holders().getFirst())
        : Words.count(queue.holders().size(), "consumer");
  }

  /// Returns the holder's name for a sentence. An imported lease has no client.
  private static String name(LeaseHolder holder) {
    return holder.client().isEmpty() ? "an import" : Words.quoted(holder.client());
  }

  private QueueReason scheduled() {
    QueueStats stats = queue.stats();
    long scheduled = stats.scheduled() - suspended().scheduled();
    // The next due time may be the timeout of a suspended item.
    String due =
        suspended().scheduled() == 0 ? "; the next is due in " : "; none is due for at least ";
    long retrying = stats.retrying().scheduled();
    String items = Words.count(scheduled, "item") + (scheduled == 1 ? " is" : " are");
    return stats.nextDue() == PartitionReport.NEVER
        ? reason(
            DYING,
            scheduled,
            items + " dead, and on the way to the dead queue.",
            "Look whether the dead queue exists and is served.")
        : reason(
            SCHEDULED,
            scheduled,
            items
                + " scheduled"
                + (retrying == 0 ? "" : ", including " + Words.number(retrying) + " retrying")
                + due
                + Words.time(Micros.duration(Math.max(0, stats.nextDue() - queue.now())))
                + ".",
            "Wait, or look at them with storage/scheduled.list.");
  }

  private QueueReason noItems() {
    long produced = queue.stats().recent().sum(Kind.PRODUCED, RecentWork.POINTS);
    return reason(
        NO_ITEMS,
        0,
        "The queue has no items."
            + (produced == 0
                ? ""
                : " " + Words.number(produced) + " came in the last five minutes, and are gone."),
        "Look whether your producers send to this queue.");
  }
}
