package io.querator.chaos.report;

import static io.querator.chaos.report.WorkflowCounts.all;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry;
import java.util.List;
import java.util.stream.Stream;

/// How much the clients of `--jobs` have done.
///
/// @param deliveries the deliveries of jobs, parts, follow-ups and copies
/// @param cancelled the jobs and parts for which a cancel was accepted
/// @param running those of them that were leased at that time
/// @param died the jobs and parts that were found in the dead-letter queue
public record JobCounts(long deliveries, long cancelled, long running, long died) {
  static JobCounts of(List<Entry> history) {
    return new JobCounts(
        all(history, JobEntry.Delivery.class).count(),
        jobs(all(history, JobEntry.Cancel.class).filter(JobEntry.Cancel::accepted)),
        jobs(
            all(history, JobEntry.Cancel.class)
                .filter(cancel -> cancel.state().equals(JobEntry.CANCELLING))),
        jobs(all(history, JobEntry.DeadLetter.class)));
  }

  static long jobs(Stream<? extends JobEntry> entries) {
    return entries.map(JobEntry::job).distinct().count();
  }

  /// Returns a line for the report, or nothing if the run had no such jobs.
  String line() {
    return deliveries == 0
        ? ""
        : "\n  jobs: %s deliveries, %s cancelled (%s while running), %s dead-lettered"
            .formatted(deliveries, cancelled, running, died);
  }
}
