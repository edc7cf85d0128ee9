package io.querator.chaos.check;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Decides whether a lack of processor time can explain the violation of a rule about timing.
///
/// The machine is *starved* while it has no idle time, and would be almost as busy without the
/// busiest process of the run. So a node that spins or restarts does not make it look starved, and
/// neither does a node that is paused or cut off.
final class Starvation {
  private static final int IDLE_PERCENT_MAX = 10;
  private static final int OTHERS_PERCENT_MIN = 75;

  /// For this share of the time in question, the machine must have been starved.
  private static final int STARVED_PERCENT_MIN = 50;

  private final List<MachineLoad> starved;

  Starvation(List<Entry> history) {
    starved =
        Evidence.all(history, MachineLoad.class).stream()
            .filter(load -> load.idlePercent() <= IDLE_PERCENT_MAX)
            .filter(load -> load.othersPercent() >= OTHERS_PERCENT_MIN)
            .toList();
  }

  /// For how many seconds of the run the machine was starved.
  long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(
        starved.stream().mapToLong(load -> load.span().nanos()).sum());
  }

  /// Returns empty if the violation stands.
  Optional<Inconclusive> excuse(Violation violation) {
    if (violation.rule().kind() == Rule.Kind.SAFETY) {
      return Optional.empty();
    }
    return violation.evidence().stream()
        .flatMap(entry -> timeAllowed(entry).stream())
        .reduce((a, b) -> new Span(Math.min(a.start(), b.start()), Math.max(a.end(), b.end())))
        .flatMap(time -> excuse(violation, time));
  }

  private Optional<Inconclusive> excuse(Violation violation, Span time) {
    long starvedNanos = 0;
    long weightedPercent = 0;
    for (MachineLoad load : starved) {
      long nanos = load.span().nanosWithin(time);
      starvedNanos += nanos;
      weightedPercent += nanos * load.othersPercent();
    }
    if (starvedNanos == 0 || 100 * starvedNanos < STARVED_PERCENT_MIN * time.nanos()) {
      return Optional.empty();
    }
    return Optional.of(
        new Inconclusive(violation, time, starvedNanos, weightedPercent / starvedNanos));
  }

  /// Returns the time in which the cluster should have done what an entry shows to be missing.
  private static Optional<Span> timeAllowed(Entry entry) {
    return Optional.ofNullable(
        switch (entry) {
          case Entry.Overrun overrun -> overrun.span();
          case Entry.SqsCall call -> call.span();
          case Entry.Pause pause -> pause.span();
          case Entry.Produce produce -> produce.span();
          case Entry.Fenced fenced ->
              new Span(fenced.at() - Evidence.COMMIT_TIMEOUT_NANOS, fenced.at());
          case Diagnosis diagnosis ->
              new Span(
                  diagnosis.span().start() - Diagnosis.BROKEN_FOR.toNanos(),
                  diagnosis.span().end());
          case Entry.Operations other -> other.span();
          default -> null;
        });
  }
}
