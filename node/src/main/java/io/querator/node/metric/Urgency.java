package io.querator.node.metric;

import static java.util.Comparator.comparing;

import io.querator.queue.PendingWork;
import java.time.Duration;
import java.util.Comparator;

/// How much a queue deserves a label when there are more queues than labels.
///
/// @param magnitude the binary logarithm of the age or count that goes with the state, so that
///   small changes do not move a label to another queue
record Urgency(State state, int magnitude) implements Comparable<Urgency> {
  private static final Duration LATE_AFTER = Duration.ofMinutes(1);
  private static final Comparator<Urgency> ORDER =
      comparing(Urgency::state).thenComparingInt(Urgency::magnitude);

  /// From the best state to the worst. Each shipped alert that names a queue has a state here.
  enum State {
    /// Other nodes own all of the queue's partitions.
    ELSEWHERE,
    IDLE,
    IN_USE,
    FAILING,
    LATE,
    /// More items wait for a retry than were completed. In the shared series, the completions of
    /// other queues would hide this, whereas they do not hide the age of a late item.
    RETRYING,
    BLOCKED,
    STALLED,
    /// This comes last because it is an event, which a later scrape could no longer attribute.
    LOSING_ITEMS
  }

  /// @param increase what the queue has counted since the previous scrape
  /// @param now microseconds since 1970
  static Urgency of(QueueReading queue, Counts increase, long now) {
    Level level = Level.of(queue);
    long lost = increase.get(Count.DROPPED);
    if (lost > 0) {
      return of(State.LOSING_ITEMS, lost);
    }
    if (level.stalledSeconds(now) >= PendingWork.STALLED_AFTER.toSeconds()) {
      return of(State.STALLED, (long) level.stalledSeconds(now));
    }
    long blocked = level.suspended().blocked().joins() + level.blockedGroups();
    if (blocked > 0) {
      return of(State.BLOCKED, blocked);
    }
    if (level.retrying() > increase.get(Count.COMPLETED)) {
      return of(State.RETRYING, level.retrying());
    }
    if (!queue.holdsDeadLetters() && level.oldestSeconds(now) >= LATE_AFTER.toSeconds()) {
      return of(State.LATE, (long) level.oldestSeconds(now));
    }
    long failed =
        level.retrying()
            + increase.get(Count.DEAD)
            + increase.get(Count.EXPIRED)
            + increase.get(Count.SKIPPED_RUNS);
    if (failed > 0) {
      return of(State.FAILING, failed);
    }
    long items =
        level.waiting() + level.leased() + level.scheduled() + increase.get(Count.COMPLETED);
    if (items > 0) {
      return of(State.IN_USE, items);
    }
    boolean isOpenHere = queue.partitions().stream().anyMatch(one -> one.stats() != null);
    return of(isOpenHere ? State.IDLE : State.ELSEWHERE, queue.waiters());
  }

  private static Urgency of(State state, long size) {
    return new Urgency(state, Long.SIZE - Long.numberOfLeadingZeros(size));
  }

  @Override
  public int compareTo(Urgency other) {
    return ORDER.compare(this, other);
  }
}
