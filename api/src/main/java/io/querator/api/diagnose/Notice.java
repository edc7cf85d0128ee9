package io.querator.api.diagnose;

import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// A warning about a queue that an operator should look at. The constants are sorted from most to
/// least severe. Most of them only appear after several minutes, because an alert that flaps is
/// soon ignored.
enum Notice {
  /// Some of the queue's partitions are not served by any node.
  NOT_SERVED(queue -> queue.notServed() > 0),
  /// Push delivery, a subscription or a transfer has work and makes no progress. [StallReasons]
  /// also gives this notice for an outbox.
  STALLED(queue -> queue.stats().pending().isStalled(queue.now())),
  PAUSED(queue -> queue.definition().pause().lease() || queue.definition().pause().produce()),
  /// Items have been waiting for a minute, during which no client has asked for any.
  NO_CONSUMER(Notice::lacksConsumers),
  /// The queue pushes to one `url`, which is down or overloaded.
  ENDPOINT_RESTING(Subject::resting),
  /// The queue has `strict_order`, and the first item of a group keeps failing or being released.
  GROUP_BLOCKED(queue -> queue.stats().retrying().blockedGroups() > 0),
  /// The queue has workers and items, but nothing has been completed for five minutes.
  STUCK(Notice::isStuck),
  /// In the last minute, at least ten attempts failed, and more failed than succeeded.
  FAILING(queue -> fails(queue.stats().recent())),
  /// The number of waiting items has grown in each of the last five minutes.
  GROWING(queue -> grows(queue) && !queue.isThrottled()),
  /// A blocked join holds up the later runs of a schedule.
  SCHEDULE_BLOCKED(queue -> queue.stats().chains().suspended().blocked().schedules() > 0),
  /// Workers have been giving a job back for minutes, because their code cannot read it.
  UNREADABLE(queue -> queue.giveBacks().unreadable()),
  /// Like [#FAILING], for steps with their own attempts, whose errors fail no attempt of the job.
  STEPS_FAILING(queue -> fails(queue.giveBacks().stepErrors(), queue.stats().recent())),
  /// An item waits for parts that make no progress; see [io.querator.service.join.Obstacle].
  JOIN_BLOCKED(queue -> queue.stats().chains().suspended().blocked().joins() > 0),
  /// More items wait for their backoff to end than were completed in the last minute.
  RETRYING(Notice::isRetrying),
  /// The oldest deliverable item has waited for ten lease timeouts, and for at least five minutes.
  LATE(queue -> isLate(queue, queue.oldestSeconds())),
  /// The queue is growing or late because of limits or groups, so more workers would not help.
  HELD_BACK(Notice::isHeldBack),

  /// A subscription is behind by more than half of the time for which the queue keeps its items.
  BEHIND(queue ->
      queue.stats().chains().behindMicros() > Micros.of(queue.definition().keeping().keep()) / 2);

  private static final List<Notice> ALL = List.of(values());
  private static final int GROWTH_MIN = 10;
  private static final int FAILURES_MIN = 10;
  private static final int LATE_LEASES = 10;
  private static final int KEEPS_UP_SECONDS = 30;

  private final Predicate<Subject> holds;

  Notice(Predicate<Subject> holds) {
    this.holds = holds;
  }

  /// The facts about a queue that the notices are computed from.
  ///
  /// @param notServed the number of partitions that no node serves
  /// @param dead whether it is a dead-letter queue, which is not expected to have workers
  /// @param now microseconds since 1970
  /// @param resting whether its push `url` is resting
  record Subject(
      QueueStats stats,
      QueueDefinition definition,
      int notServed,
      boolean dead,
      long now,
      boolean resting,
      GiveBackReports.Summary giveBacks) {
    boolean isLeasedFrom() {
      return !dead && !definition.keeping().topic() && !definition.pause().lease();
    }

    /// Returns the age of the oldest item that no limit or group holds back.
    double oldestSeconds() {
      return stats.oldestFreeSeconds(now);
    }

    /// Returns whether flow control is the bottleneck: the workers keep up with the deliverable
    /// items, while older items are held back.
    boolean isThrottled() {
      return stats.isHeldBack()
          || (oldestSeconds() < KEEPS_UP_SECONDS
              && stats.oldestSeconds(now) > oldestSeconds() + KEEPS_UP_SECONDS);
    }
  }

  /// Returns the name of the notice in the API.
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The inverse of [#text].
  static Notice of(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }

  /// Returns a number that is higher for more severe notices.
  int urgency() {
    return ALL.size() - ordinal();
  }

  static List<Notice> of(Subject queue) {
    List<Notice> notices = new ArrayList<>();
    for (Notice notice : ALL) {
      if (notice.holds.test(queue)) {
        notices.add(notice);
      }
    }
    return notices;
  }

  private static boolean lacksConsumers(Subject queue) {
    return queue.isLeasedFrom()
        && queue.definition().push() == null
        && queue.stats().waiting() > 0
        && queue.stats().consumers().isEmpty()
        && queue.oldestSeconds() >= Duration.ofMinutes(1).toSeconds()
        && queue.stats().recent().sum(Kind.LEASED, RecentWork.MINUTE_POINTS) == 0;
  }

  private static boolean isStuck(Subject queue) {
    RecentWork recent = queue.stats().recent();
    if (!queue.isLeasedFrom()
        || queue.stats().consumers().isEmpty()
        || recent.sum(Kind.COMPLETED, RecentWork.POINTS) > 0) {
      return false;
    }
    double patience =
        Math.max(Duration.ofMinutes(5).toSeconds(), queue.definition().leaseTimeout().toSeconds());
    // An item's waiting time restarts after each failure, so its age does not reveal repeated
    // failures.
    long failedFirst =
        recent.points(Kind.FAILED).limit(RecentWork.MINUTE_POINTS).asLongStream().sum();
    boolean fails = failedFirst > 0 && recent.sum(Kind.FAILED, RecentWork.MINUTE_POINTS) > 0;
    // Workers that hang keep their groups blocked and use up the limits, so held-back items count
    // too.
    boolean hangs = queue.stats().leased() > 0 && recent.sum(Kind.LEASED, RecentWork.POINTS) == 0;
    return fails
        || (hangs ? queue.stats().oldestSeconds(queue.now()) : queue.oldestSeconds()) > patience;
  }

  private static boolean grows(Subject queue) {
    if (!queue.isLeasedFrom() || queue.stats().recent().isNone()) {
      return false;
    }
    RecentWork recent = queue.stats().recent();
    int last = RecentWork.POINTS - 1;
    for (int end = last; end > 0; end -= RecentWork.MINUTE_POINTS) {
      int begin = Math.max(0, end - RecentWork.MINUTE_POINTS);
      if (recent.at(Kind.WAITING, end) <= recent.at(Kind.WAITING, begin)) {
        return false;
      }
    }
    return recent.at(Kind.WAITING, last) - recent.at(Kind.WAITING, 0) >= GROWTH_MIN;
  }

  private static boolean isRetrying(Subject queue) {
    QueueStats stats = queue.stats();
    return stats.retrying().total() > stats.recent().sum(Kind.COMPLETED, RecentWork.MINUTE_POINTS);
  }

  /// Returns whether failed items can be the cause of this notice.
  boolean isAboutFailures() {
    return this == ENDPOINT_RESTING
        || this == GROUP_BLOCKED
        || this == STUCK
        || this == FAILING
        || this == RETRYING;
  }

  /// See [#FAILING].
  static boolean fails(RecentWork recent) {
    return fails(recent.sum(Kind.FAILED, RecentWork.MINUTE_POINTS), recent);
  }

  private static boolean fails(long failed, RecentWork recent) {
    return failed >= FAILURES_MIN && failed > recent.sum(Kind.COMPLETED, RecentWork.MINUTE_POINTS);
  }

  private static boolean isHeldBack(Subject queue) {
    long suspended = queue.stats().chains().suspended().inGroups();
    if (suspended > 0 && suspended == queue.stats().waiting()) {
      return false;
    }
    double oldest = queue.stats().oldestSeconds(queue.now());
    // A new owner does not read the items of a paused tenant, so their age is unknown.
    boolean unread = queue.isLeasedFrom() && oldest == 0 && queue.stats().leased() == 0;
    return queue.isThrottled()
        ? unread || grows(queue) || isLate(queue, oldest)
        : isLate(queue, oldest) && !isLate(queue, queue.oldestSeconds());
  }

  private static boolean isLate(Subject queue, double seconds) {
    long leases = LATE_LEASES * queue.definition().leaseTimeout().toSeconds();
    return queue.isLeasedFrom() && seconds > Math.max(Duration.ofMinutes(5).toSeconds(), leases);
  }
}
