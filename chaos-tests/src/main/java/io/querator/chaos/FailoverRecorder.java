package io.querator.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Span;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Records the failovers that nodes report in `GET /cluster`.
///
/// A node that started after the failover reports its age by the cluster's clock, which falls
/// behind real time while the leader is slow or missing. So the later such a report is, the later
/// the failover seems to have begun. That is why every new report is recorded, including those of a
/// failover that has not ended.
final class FailoverRecorder {
  private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final Consumer<Entry> history;
  private final Set<Report> recorded = new HashSet<>();

  /// A node repeats these fields once a failover has ended. Until then `seconds` grows, so nearly
  /// every report is new.
  private record Report(String node, String cause, double seconds, int partitions) {}

  FailoverRecorder(Consumer<Entry> history) {
    this.history = history;
  }

  /// @param at when the page arrived, in nanoseconds since the run began
  void take(JsonNode page, long at) {
    for (JsonNode failover : page.path("failovers")) {
      Report report =
          new Report(
              failover.required("node").asText(),
              failover.required("cause").asText(),
              failover.required("seconds").asDouble(),
              failover.required("partitions").asInt());
      if (recorded.add(report)) {
        long start = at - nanos(failover.required("seconds_ago").asDouble());
        Span span = new Span(start, start + nanos(report.seconds()));
        history.accept(new Entry.Failover(span, report.node(), report.cause()));
      }
    }
  }

  private static long nanos(double seconds) {
    return (long) (seconds * NANOS_PER_SECOND);
  }
}
