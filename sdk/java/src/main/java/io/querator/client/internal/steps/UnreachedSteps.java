package io.querator.client.internal.steps;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.message.Checkpoint;
import java.util.List;
import java.util.function.Predicate;

/// Warns of the stored steps that a handler has not reached. Thread-safe.
///
/// An earlier attempt ran such a step on another path, and may have undone work. The job continues,
/// because a step that a deploy has removed looks the same.
final class UnreachedSteps {
  private static final String NAME = "querator:unreached";
  private static final int NAMED_MAX = 10;

  private final Attempt attempt;
  private final Records records;
  private volatile boolean hasAdvanced;
  private volatile boolean usesThreads;

  private record Note(List<String> steps) {}

  UnreachedSteps(Attempt attempt, Records records) {
    this.attempt = attempt;
    this.records = records;
  }

  void callBegins() {
    if (Attempt.current().isEmpty()) {
      usesThreads = true;
    }
  }

  void stepStored() {
    hasAdvanced = true;
  }

  void jobCompletes() {
    warnOf(step -> true);
  }

  void roundEnds(Checkpoint loop) {
    warnOf(step -> step.getLoop().equals(loop.getName()));
  }

  /// The next attempt would take the unreached steps for inner steps of the new ones. But a wait
  /// stops other threads at any point, so they may yet reach their steps.
  void jobWaits() {
    if (hasAdvanced && !usesThreads) {
      warnOf(step -> true);
    }
  }

  private void warnOf(Predicate<Checkpoint> selected) {
    List<Checkpoint> steps = records.trail.leftBehind().stream().filter(selected).toList();
    if (steps.isEmpty()) {
      return;
    }
    steps.forEach(step -> records.trail.reach(Key.of(step)));
    List<String> names = steps.stream().limit(NAMED_MAX).map(Scope::nameInRound).toList();
    Log.aboutAttempt(
        "the handler has continued without reaching a stored step; unless a deploy has changed the steps, put what decides the handler's path into a step, and undo steps only after a Reject",
        attempt,
        "not reached: " + String.join(", ", names));
    records.note(Scope.outside().request(NAME).setReplace(true), new Note(names));
  }
}
