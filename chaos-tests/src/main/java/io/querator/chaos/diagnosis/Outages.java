package io.querator.chaos.diagnosis;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.HashMap;
import java.util.Map;

/// Follows the calls of the probes while they are recorded, so that `doctor` only has to run during
/// a long outage. The checker does not rely on this class. Safe for use by many threads.
public final class Outages {
  private final Map<String, Long> lastSuccess = new HashMap<>();

  /// By queue, the time that the failed calls since its last success have covered.
  private final Map<String, Span> failing = new HashMap<>();

  public synchronized void take(Entry entry) {
    if (!(entry instanceof Entry.Produce call) || !call.queue().startsWith(Entry.PROBE)) {
      return;
    }
    if (call.result() == Result.OK) {
      lastSuccess.merge(call.queue(), call.span().end(), Math::max);
      failing.remove(call.queue());
    } else if (call.span().start() > lastSuccess.getOrDefault(call.queue(), Long.MIN_VALUE)) {
      failing.merge(call.queue(), call.span(), Outages::cover);
    }
  }

  private static Span cover(Span one, Span other) {
    return new Span(Math.min(one.start(), other.start()), Math.max(one.end(), other.end()));
  }

  /// Whether the calls to some partition have failed for so long that the cluster must report it.
  synchronized boolean isDiagnosisDue() {
    return failing.values().stream()
        .anyMatch(span -> span.end() - span.start() >= Diagnosis.DUE_AFTER.toNanos());
  }
}
