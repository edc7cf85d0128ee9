package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// [Rule#A_CALL_ENDS_IN_TIME].
final class TimeRule {
  private static final String NO_ANSWER = "0 ";
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long MARGIN_NANOS = 2_000_000_000;

  private TimeRule() {}

  static List<Violation> check(Evidence evidence) {
    return judged(evidence)
        .filter(overrun -> excessNanos(overrun) > 0)
        .map(TimeRule::violation)
        .toList();
  }

  /// Returns the longest overrun of a checked call, or 0 if all of them ended in time.
  static long longestNanos(Evidence evidence) {
    return judged(evidence).mapToLong(TimeRule::nanos).max().orElse(0);
  }

  /// Returns how much sooner the call had to end in order to keep the rule.
  static long excessNanos(Entry.Overrun overrun) {
    return nanos(overrun) - MARGIN_NANOS;
  }

  private static Stream<Entry.Overrun> judged(Evidence evidence) {
    return evidence.overruns().stream()
        .filter(TimeRule::hasReachedANode)
        .filter(overrun -> !evidence.unanswered(overrun.span()));
  }

  private static boolean hasReachedANode(Entry.Overrun overrun) {
    return overrun.result() != Result.FAILED
        || overrun.answer() == null
        || !overrun.answer().startsWith(NO_ANSWER);
  }

  private static long nanos(Entry.Overrun overrun) {
    Span span = overrun.span();
    return span.end() - span.start() - overrun.timeoutMillis() * NANOS_PER_MILLI;
  }

  private static Violation violation(Entry.Overrun overrun) {
    String text =
        String.format(
            Locale.ROOT,
            "%s of %s by client %d: it ended %.1f s after its time",
            overrun.call(),
            overrun.queue(),
            overrun.client(),
            nanos(overrun) / NANOS_PER_SECOND);
    return new Violation(Rule.A_CALL_ENDS_IN_TIME, text, List.of(overrun));
  }
}
