package io.querator.client.internal.steps;

import io.querator.client.internal.steps.Records.Key;
import io.querator.client.message.Checkpoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Keeps a job from completing without a step that a stored step may contain. Thread-safe.
///
/// A step on a pool's thread may run inside the step of any other thread, or beside it. If such a
/// *stray* step fails or cannot start, the other step may still be stored. The next attempt shows
/// the difference, because it calls a sibling again, but skips an inner step. So unfinished stray
/// steps are recorded, and checked when the job or their round ends.
final class StraySteps {
  private static final String NAME = "querator:stray";

  /// Bounds the record and its writes. A single skipped step is enough to reject the job.
  private static final int RECORDED_MAX = 100;

  private final Attempt attempt;
  private final Records records;

  /// For each stray step, the steps that were running when it was called.
  private final Map<Step<?>, List<RunningStep>> open = new ConcurrentHashMap<>();

  /// @param during the stored names of the steps that may contain it
  private record Stray(String step, List<String> during) {}

  StraySteps(Attempt attempt, Records records) {
    this.attempt = attempt;
    this.records = records;
  }

  /// A step that cannot start may be a fallback in a fan-out, which the next attempt rightly omits.
  /// The steps of unrelated threads therefore count only once it [starts][#starts].
  void called(Step<?> step) {
    RunningStep creator = RunningStep.creatorOfThread();
    watch(step, other -> other.onHandlerThread || other.equals(creator));
  }

  void starts(RunningStep running) {
    watch(running.step, other -> !other.equals(running));
  }

  private void watch(Step<?> step, Predicate<RunningStep> mayContain) {
    if (Attempt.current().isPresent() || RunningStep.current() != null) {
      return;
    }
    List<RunningStep> during = attempt.findSteps(mayContain);
    if (!during.isEmpty()) {
      open.put(
          step,
          during.stream()
              .sorted(Comparator.comparing(other -> !other.onHandlerThread))
              .limit(RECORDED_MAX)
              .toList());
    }
  }

  /// Records a stray step that has no outcome, before an outer step can catch its error.
  void ended(Step<?> step) {
    List<RunningStep> during = open.isEmpty() ? null : open.remove(step);
    if (during == null || hasOutcome(step.scope(), step.name()) || attempt.cancelled.isDone()) {
      return;
    }
    Stray stray =
        new Stray(
            step.name(),
            during.stream()
                .map(other -> other.step.scope().storedName(other.step.name()))
                .toList());
    // The outer step may have cancelled this one, and an interrupt would fail the write.
    boolean interrupted = Thread.interrupted();
    try {
      add(step.scope(), stray);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// The lock is held during the write, because each write replaces the previous one.
  private synchronized void add(Scope scope, Stray stray) {
    List<Stray> all = new ArrayList<>(unfinished(scope));
    if (all.size() < RECORDED_MAX && !all.contains(stray)) {
      all.add(stray);
      records.note(scope.request(NAME).setReplace(true), all);
    }
  }

  /// The job or a round is about to end.
  void checkNoneSkipped(Scope scope) {
    if (!records.isLoaded()) {
      return;
    }
    for (Stray stray : unfinished(scope)) {
      List<Checkpoint> outer =
          stray.during().stream()
              .map(Key::ofStep)
              .map(records::find)
              .flatMap(Optional::stream)
              .toList();
      if (!scope.wasCalled(stray.step())
          && !outer.isEmpty()
          && outer.stream().noneMatch(Checkpoint::getRejected)) {
        throw attempt.reject(
            "%s has not finished and has not run again, because '%s' was stored without it; wait for inner steps, and let their errors pass; to resume this job, call that step in the handler"
                .formatted(scope.describe("step", stray.step()), outer.get(0).getName()));
      }
    }
  }

  private List<Stray> unfinished(Scope scope) {
    return records.find(scope.key(NAME), Stray[].class).stream()
        .flatMap(Arrays::stream)
        .filter(stray -> !hasOutcome(scope, stray.step()))
        .toList();
  }

  private boolean hasOutcome(Scope scope, String step) {
    return records.find(scope.key(step)).isPresent();
  }
}
