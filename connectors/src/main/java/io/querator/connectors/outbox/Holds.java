package io.querator.connectors.outbox;

import io.querator.api.outbox.OutboxTargets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The queues that cannot take their rows now. Reads leave those rows out, so that they hold up no
/// other queue. Owned by the drainer's thread.
final class Holds {
  /// The most missing queues that are held. Rows for further missing queues are refused, because
  /// every read has to list all held queues.
  static final int MISSING_MAX = 1_000;

  private static final Duration RETRY_MIN = Duration.ofMillis(50);
  private static final Duration RETRY_MAX = Duration.ofSeconds(1);

  /// Why a queue is held.
  enum Reason {
    NO_QUEUE("no-queue"),
    PAUSED("paused"),
    QUOTA("quota"),
    LOCKED("locked"),
    FAILING("failing");

    /// The reason in `outboxes.list`.
    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /// @param rows how many of the queue's rows were seen when it was held
  /// @param retryAt when to try again, if only an attempt can show that the reason has ended
  record Hold(Reason reason, int rows, Duration backoff, Instant retryAt) {}

  private final OutboxTargets targets;
  private final InstantSource clock;
  private final Map<String, Hold> holds = new HashMap<>();
  private int missing;
  private long changes;
  private Instant passStartedAt = Instant.MIN;

  Holds(OutboxTargets targets, InstantSource clock) {
    this.targets = targets;
    this.clock = clock;
  }

  void hold(String queue, Reason reason, int rows) {
    Hold before = holds.get(queue);
    Duration backoff = RETRY_MIN;
    if (before != null && before.reason() == reason) {
      backoff = Collections.min(List.of(before.backoff().multipliedBy(2), RETRY_MAX));
    } else {
      release(queue);
      missing += reason == Reason.NO_QUEUE ? 1 : 0;
      changes++;
    }
    holds.put(queue, new Hold(reason, rows, backoff, clock.instant().plus(backoff)));
  }

  /// Holds a queue that has a locked row, unless the queue is missing or paused anyway.
  void holdLocked(String queue) {
    if (!has(queue, Reason.NO_QUEUE) && !has(queue, Reason.PAUSED)) {
      hold(queue, Reason.LOCKED, 1);
    }
  }

  /// Ends a queue's hold if it has this reason.
  void release(String queue, Reason reason) {
    if (has(queue, reason)) {
      release(queue);
    }
  }

  private void release(String queue) {
    Hold ended = holds.remove(queue);
    if (ended != null) {
      missing -= ended.reason() == Reason.NO_QUEUE ? 1 : 0;
      changes++;
    }
  }

  /// Keeps only the holds of `queues`. The other held queues have no waiting rows any more.
  void retain(Set<String> queues) {
    List.copyOf(holds.keySet()).stream()
        .filter(queue -> !queues.contains(queue))
        .forEach(this::release);
  }

  /// Ends the holds of queues that have been created or resumed.
  void review() {
    Map.copyOf(holds)
        .forEach((queue, hold) -> {
          if (hasEnded(queue, hold.reason())) {
            release(queue);
          }
        });
  }

  /// Returns the held queues whose rows the next read should try again.
  ///
  /// A read finds the oldest rows first, so a few long queues could fill every page and be due
  /// again before the others get a turn. Retries therefore run in passes: a queue that becomes due
  /// during a pass waits for the next one.
  ///
  /// @param excluded the queues that cannot be read now anyway
  Set<String> dueForRetry(Set<String> excluded) {
    Set<String> due = dueAt(passStartedAt, excluded);
    if (!due.isEmpty()) {
      return due;
    }
    passStartedAt = clock.instant();
    return dueAt(passStartedAt, excluded);
  }

  /// Ends the current pass, because its remaining queues have no rows.
  void endPass() {
    passStartedAt = Instant.MIN;
  }

  private Set<String> dueAt(Instant time, Set<String> excluded) {
    return holds.entrySet().stream()
        .filter(
            held -> !held.getValue().retryAt().isAfter(time) && !excluded.contains(held.getKey()))
        .filter(held -> mayTakeRows(held.getKey(), held.getValue().reason()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private boolean mayTakeRows(String queue, Reason reason) {
    return switch (reason) {
      case NO_QUEUE, PAUSED -> false;
      case QUOTA -> targets.find(queue).map(one -> targets.hasRoom(one.namespace())).orElse(true);
      case LOCKED, FAILING -> true;
    };
  }

  private boolean hasEnded(String queue, Reason reason) {
    return switch (reason) {
      case NO_QUEUE -> targets.find(queue).isPresent();
      case PAUSED -> targets.find(queue).filter(OutboxTargets.Target::paused).isEmpty();
      case QUOTA, LOCKED, FAILING -> false;
    };
  }

  boolean isBackingOff(String queue) {
    Hold hold = holds.get(queue);
    return hold != null && clock.instant().isBefore(hold.retryAt());
  }

  boolean has(String queue, Reason reason) {
    Hold hold = holds.get(queue);
    return hold != null && hold.reason() == reason;
  }

  boolean hasRoomForMissing() {
    return missing < MISSING_MAX;
  }

  /// A view of the holds, by queue name.
  Map<String, Hold> all() {
    return Collections.unmodifiableMap(holds);
  }

  /// Rises whenever a hold begins or ends.
  long changes() {
    return changes;
  }
}
