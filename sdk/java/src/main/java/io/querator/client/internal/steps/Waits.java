package io.querator.client.internal.steps;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.internal.steps.Scope.Use;
import io.querator.client.internal.values.Json;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.work.Item;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The pauses and the waits for signals of one [Attempt]. Each method either returns the stored
/// outcome, or ends the attempt with a split. Thread-safe.
public record Waits(Attempt attempt, Records records, Steps steps) {
  private static final Duration WAIT_MAX = Duration.ofDays(36_500);
  private static final int SIGNALS_MAX = 32;

  public void pause(Scope scope, String name, Duration time) {
    steps.claim(scope, Key.ofStep(name), Use.ONCE);
    Instant deadline = deadline(scope, name, time);
    while (isAhead(deadline)) {
      suspend(scope.describe("pause", name), List.of(), deadline);
    }
  }

  /// @return whether the signal has ended the pause
  public boolean pause(Scope scope, String name, Duration time, Key signal) {
    steps.claim(scope, Key.ofStep(name), Use.ONCE);
    String woken =
        remember(
            scope, Records.fit("querator:woken:", name), () -> isWoken(scope, name, time, signal));
    return Json.parse(woken, Boolean.class);
  }

  private boolean isWoken(Scope scope, String name, Duration time, Key signal) {
    boolean isNew = records.find(scope.key(name)).isEmpty();
    Instant deadline = deadline(scope, name, time);
    while (!isSent(signal) && isAhead(deadline)) {
      // A signal that has timed out in an earlier wait would wake the job at once.
      List<String> until = records.find(signal).isEmpty() ? List.of(signal.name()) : List.of();
      suspend(scope.describe("pause", name), until, deadline);
    }
    if (isNew && !isSent(signal)) {
      // A loop of very short pauses never leaves its attempt, and must still see the signal.
      records.reload();
    }
    return isSent(signal);
  }

  private boolean isSent(Key signal) {
    return records.find(signal).filter(Records::isSent).isPresent();
  }

  /// Returns the signal, or empty if the wait has timed out.
  public Optional<Item.Signal> signal(Scope scope, String name, @Nullable Duration timeout) {
    steps.claim(scope, Key.ofSignal(name), Use.ONCE);
    return deliver(scope, List.of(name), await(scope, List.of(name), timeout).orElse(null));
  }

  /// Returns the first of several signals, or empty if the wait has timed out.
  public Optional<Item.Signal> firstSignal(
      Scope scope, List<String> names, @Nullable Duration timeout) {
    Ranges.check("the number of signals", names.size(), 1, SIGNALS_MAX);
    String first = Records.fit("first:", String.join(",", names));
    steps.claim(scope, Key.ofStep(first), Use.ONCE);
    String winner = remember(scope, first, () -> await(scope, names, timeout));
    return deliver(scope, names, Json.parse(winner, String.class));
  }

  /// @param winner null after a timeout
  private Optional<Item.Signal> deliver(Scope scope, List<String> names, @Nullable String winner) {
    (winner == null ? names : List.of(winner)).forEach(name -> take(scope, name));
    return Optional.ofNullable(winner)
        .flatMap(name -> records.find(Key.ofSignal(name)))
        .map(signal -> new Item.Signal(signal.getName(), signal.getValue()));
  }

  /// Ensures that one approval does not approve several rounds.
  private void take(Scope scope, String signal) {
    String name = Records.fit("querator:taken:", signal);
    if (scope.isRound()) {
      remember(Scope.outside(), name, scope::label);
    }
    String owner = records.find(Key.ofStep(name), String.class).orElse(scope.label());
    if (!owner.equals(scope.label())) {
      throw attempt.reject(
          "the signal '%s' is used twice: round %s has already taken it; put a number from the loop's state into the signal's name, or use pause with a signal for a reminder"
              .formatted(signal, owner));
    }
  }

  /// Returns the name of the signal that has arrived first, or empty after the timeout.
  private Optional<String> await(Scope scope, List<String> names, @Nullable Duration timeout) {
    String joined = String.join(",", names);
    while (true) {
      Optional<Checkpoint> sent =
          records.select(one -> Records.isSent(one) && names.contains(one.getName())).stream()
              .findFirst();
      List<String> open =
          names.stream()
              .distinct()
              .filter(name -> records.find(Key.ofSignal(name)).isEmpty())
              .toList();
      if (sent.isPresent() || open.isEmpty()) {
        return sent.map(Checkpoint::getName);
      }
      Instant deadline =
          timeout == null
              ? attempt.store.now().plus(WAIT_MAX)
              : deadline(scope, Records.fit("deadline:", joined), timeout);
      if (isAhead(deadline)) {
        suspend(scope.describe("wait for", joined), open, deadline);
      } else {
        records.write(QueueCheckpointRequest.newBuilder().setName(open.get(0)).setTimedOut(true));
      }
    }
  }

  /// Returns the JSON of a record, after storing it if it is missing.
  private String remember(Scope scope, String name, Supplier<Object> value) {
    return records
        .find(scope.key(name))
        .orElseGet(() -> records.write(scope.request(name), value.get()))
        .getValue();
  }

  private Instant deadline(Scope scope, String name, Duration time) {
    Duration checked =
        Ranges.check(
            "the time to wait", time.isNegative() ? Duration.ZERO : time, Duration.ZERO, WAIT_MAX);
    String stored = remember(scope, name, () -> attempt.store.now().plus(checked).toString());
    return Instant.parse(Json.parse(stored, String.class));
  }

  private boolean isAhead(Instant deadline) {
    return deadline.isAfter(attempt.store.now());
  }

  /// A wait that is longer than a node allows is repeated when the job is delivered again.
  private void suspend(String what, List<String> until, Instant deadline) {
    Duration left = Duration.between(attempt.store.now(), deadline);
    long millis = Math.clamp(left.plusNanos(999_999).toMillis(), 1, Limits.DELAY_MAX.toMillis());
    attempt.suspend(
        what,
        List.of(),
        QueueSplitRequest.newBuilder()
            .setSleep(until.isEmpty())
            .addAllUntil(until)
            .setTimeout(GoDuration.format(Duration.ofMillis(millis))));
  }
}
