package io.querator.chaos.check;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Span;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Decides whether a lack of processor time can explain the violation of a rule about timing.
///
/// The machine is *starved* while it has no idle time, and would be almost as busy without the
/// busiest process of the run. So one node that spins or restarts does not make it look starved,
/// and neither does a node that is paused or cut off. Several spinning nodes look like an overload.
///
/// It is also starved while the recording process is stalled. The load does not show that under a
/// cgroup's quota, and is only measured on Linux.
final class Starvation {
  private static final int IDLE_PERCENT_MAX = 10;
  private static final int OTHERS_PERCENT_MIN = 75;

  /// For this share of the time in question, the machine must have been starved.
  private static final int STARVED_PERCENT_MIN = 50;

  private final List<MachineLoad> starved;
  private final List<Span> stalls;

  Starvation(List<Entry> history) {
    starved =
        Evidence.all(history, MachineLoad.class).stream()
            .filter(load -> load.idlePercent() <= IDLE_PERCENT_MAX)
            .filter(load -> load.othersPercent() >= OTHERS_PERCENT_MIN)
            .toList();
    stalls =
        Evidence.all(history, Entry.Standstill.class).stream()
            .filter(Entry.Standstill::ofRecorder)
            .map(Entry.Standstill::span)
            .toList();
  }

  /// For how many seconds of the run the machine was starved.
  long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(starvedNanos(new Span(0, Long.MAX_VALUE)));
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
    long starvedNanos = starvedNanos(time);
    boolean mostly = starvedNanos > 0 && 100 * starvedNanos >= STARVED_PERCENT_MIN * time.nanos();
    if (!mostly && violation.evidence().stream().noneMatch(this::isLateOnlyByStalls)) {
      return Optional.empty();
    }
    long loadedNanos = 0;
    long weightedPercent = 0;
    for (MachineLoad load : starved) {
      long nanos = load.span().nanosWithin(time);
      loadedNanos += nanos;
      weightedPercent += nanos * load.othersPercent();
    }
    long percent = loadedNanos == 0 ? 0 : weightedPercent / loadedNanos;
    return Optional.of(new Inconclusive(violation, time, starvedNanos, percent));
  }

  /// A stalled client sees its response late, however small a part of the call the stall is.
  private boolean isLateOnlyByStalls(Entry entry) {
    return entry instanceof Entry.Overrun call
        && stalls.stream().mapToLong(call.span()::nanosWithin).sum() >= TimeRule.excessNanos(call);
  }

  /// Returns for how much of `time` the machine was overloaded, stalled, or both.
  private long starvedNanos(Span time) {
    List<Span> spans =
        Stream.concat(starved.stream().map(MachineLoad::span), stalls.stream())
            .sorted(Comparator.comparingLong(Span::start))
            .toList();
    long nanos = 0;
    long counted = time.start();
    for (Span span : spans) {
      if (span.end() > counted) {
        nanos += new Span(Math.max(counted, span.start()), span.end()).nanosWithin(time);
        counted = span.end();
      }
    }
    return nanos;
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
