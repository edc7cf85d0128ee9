package io.querator.client.internal.steps;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.steps.Records.Key;
import io.querator.client.work.Reject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Tells a signal that its sender got wrong from one whose type a deploy has changed after the job
/// accepted it. Thread-safe.
///
/// The first step after a signal records that the signal has fitted. Only that record gives a job
/// back. The stored steps prove nothing, because they may also have followed from a [Reject].
public final class AcceptedSignals {
  public static final String NAME = "querator:accepted";
  private static final int NAMED_MAX = 100;

  private final Attempt attempt;
  private final Records records;
  private final Set<String> unrecorded = ConcurrentHashMap.newKeySet();

  /// Why they do not fit, by their names.
  private final Map<String, String> refused = new ConcurrentHashMap<>();

  AcceptedSignals(Attempt attempt, Records records) {
    this.attempt = attempt;
    this.records = records;
  }

  void accept(String signal) {
    if (!recorded().contains(signal)) {
      unrecorded.add(signal);
    }
  }

  /// Ends the attempt if the signal has fitted before.
  ///
  /// @param problem names the field, and has no values
  void refuse(String signal, String problem) {
    if (recorded().contains(signal)) {
      throw attempt.workflow().unreadable().report("the signal '" + signal + "'", problem);
    }
    refused.put(signal, problem);
  }

  /// A step is about to run.
  void record() {
    List<String> signals = List.copyOf(unrecorded);
    if (signals.isEmpty() || records.isFull(1)) {
      return;
    }
    List<String> names = Stream.concat(recorded().stream(), signals.stream()).distinct().toList();
    records.write(
        Scope.outside().request(NAME).setReplace(true),
        names.subList(Math.max(0, names.size() - NAMED_MAX), names.size()));
    signals.forEach(unrecorded::remove);
  }

  /// The handler has ended.
  void warnOfChanged() {
    refused.forEach((signal, problem) -> {
      if (records.trail.hasLeftBehindAfter(Key.ofSignal(signal))) {
        Log.aboutAttempt(
            "a signal does not fit its type, and the handler has not reached the steps that were stored after it; if a deploy has changed the type, check the job's effects",
            attempt,
            "the signal '" + signal + "': " + problem);
      }
    });
  }

  private List<String> recorded() {
    return records.find(Key.ofStep(NAME), String[].class).map(List::of).orElse(List.of());
  }
}
