package io.querator.chaos.report;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.SqsCall;
import java.util.List;
import java.util.Locale;

/// What the SQS clients did.
///
/// @param failed the calls that still failed after the SDK's retries
/// @param sent the acknowledged messages
/// @param longestSeconds the duration of the longest call, with its retries
public record SqsCounts(
    long calls, long failed, long sent, long deliveries, double longestSeconds) {
  private static final double NANOS_PER_SECOND = 1e9;

  static SqsCounts of(List<Entry> history) {
    List<SqsCall> calls =
        history.stream().filter(SqsCall.class::isInstance).map(SqsCall.class::cast).toList();
    return new SqsCounts(
        calls.size(),
        calls.stream().filter(call -> call.error() != null).count(),
        messages(calls, SqsCall.Action.SEND),
        messages(calls, SqsCall.Action.RECEIVE),
        calls.stream().mapToLong(call -> call.span().end() - call.span().start()).max().orElse(0)
            / NANOS_PER_SECOND);
  }

  private static long messages(List<SqsCall> calls, SqsCall.Action action) {
    return calls.stream()
        .filter(call -> call.action() == action && call.error() == null)
        .mapToLong(call -> call.messages().size())
        .sum();
  }

  /// A further line for the report, or nothing if the run had no SQS clients.
  String line() {
    return calls == 0
        ? ""
        : String.format(
            Locale.ROOT,
            "\n  SQS: %d calls, of which %d failed and the longest took %.1f s; %d messages in %d"
                + " deliveries",
            calls,
            failed,
            longestSeconds,
            sent,
            deliveries);
  }
}
