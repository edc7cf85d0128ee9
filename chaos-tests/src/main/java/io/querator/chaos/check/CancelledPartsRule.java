package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.Cancel;
import io.querator.chaos.history.JobEntry.DeadLetter;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Settlement;
import io.querator.chaos.history.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// [Rule#A_CANCEL_REACHES_ALL_PARTS]. Parts may run until the cancellation arrives, and a fault can
/// delay it for any time. It has arrived everywhere when the job's queue has nothing outgoing.
final class CancelledPartsRule {
  /// A partition's statistics may not show a cancellation until this long after its commit.
  private static final Duration STATISTICS_DELAY = Duration.ofSeconds(1);

  private CancelledPartsRule() {}

  static Findings check(List<JobEvidence> jobs, List<Entry> history, Evidence evidence) {
    Findings findings = new Findings(Rule.A_CANCEL_REACHES_ALL_PARTS);
    // During a fault, the statistics may come from an owner that has been replaced.
    List<Entry.NothingOutgoing> samples =
        Evidence.all(history, Entry.NothingOutgoing.class).stream()
            .filter(sample -> !evidence.disturbed(sample.span().start(), sample.span().end()))
            .toList();
    for (JobEvidence job : jobs) {
      job.cancel()
          .filter(_ -> !job.children.isEmpty())
          .ifPresent(cancel ->
              arrival(cancel, samples)
                  .ifPresent(arrival ->
                      parts(job).forEach(part -> check(part, cancel, arrival, findings))));
    }
    return findings;
  }

  private static void check(
      JobEvidence part, Cancel cancel, Entry.NothingOutgoing arrival, Findings findings) {
    if (part.all(Settlement.class)
        .noneMatch(call -> call.action() == Action.COMPLETE && call.span().before(cancel.span()))) {
      findings.countCase();
    }
    if (part.after(arrival.span(), Delivery.class).findAny().isPresent()
        || part.after(arrival.span(), Settlement.class)
            .anyMatch(CancelledPartsRule::hasAddedItems)) {
      part.report(
          findings, "kept running as a part of the cancelled job " + cancel.job(), cancel, arrival);
    }
  }

  private static boolean hasAddedItems(Settlement call) {
    return call.result() == Result.OK
        && (call.action() == Action.COMPLETE || call.action() == Action.SPLIT);
  }

  private static Optional<Entry.NothingOutgoing> arrival(
      Cancel cancel, List<Entry.NothingOutgoing> samples) {
    long from = cancel.span().end() + STATISTICS_DELAY.toNanos();
    return samples.stream()
        .filter(sample -> sample.span().start() > from && sample.queue().equals(cancel.queue()))
        .findFirst();
  }

  /// Returns the parts at every depth.
  private static Stream<JobEvidence> parts(JobEvidence job) {
    return job.children.stream()
        .filter(CancelledPartsRule::isStillAPart)
        .flatMap(part -> Stream.concat(Stream.of(part), parts(part)));
  }

  /// A redrive makes a part an independent job, unless its split requires it to succeed.
  private static boolean isStillAPart(JobEvidence child) {
    Role role = child.source().role();
    return role == Role.REQUIRED_PART || (role == Role.PART && !child.has(DeadLetter.class));
  }
}
