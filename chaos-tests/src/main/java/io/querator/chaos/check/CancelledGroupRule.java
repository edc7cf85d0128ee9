package io.querator.chaos.check;

import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Settlement;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.Optional;

/// [Rule#A_CANCELLED_JOB_KEEPS_ITS_GROUP].
final class CancelledGroupRule {
  /// @param span the time during which the job was certainly leased
  private record Hold(JobEvidence job, Delivery delivery, Span span) {
    boolean wasCancelled() {
      return job.cancel().filter(cancel -> cancel.span().overlaps(span)).isPresent();
    }
  }

  private CancelledGroupRule() {}

  static Findings check(List<JobEvidence> jobs) {
    Findings findings = new Findings(Rule.A_CANCELLED_JOB_KEEPS_ITS_GROUP);
    List<Hold> holds =
        jobs.stream()
            .filter(job -> job.source().role() == Role.ROOT)
            .flatMap(
                job -> job.all(Delivery.class).flatMap(delivery -> hold(job, delivery).stream()))
            .filter(hold -> !hold.delivery().group().isEmpty())
            .toList();
    for (List<Hold> group : Evidence.by(holds, hold -> hold.delivery().group()).values()) {
      for (Hold hold : group.stream().filter(Hold::wasCancelled).toList()) {
        findings.countCase();
        group.stream()
            .filter(other -> !other.equals(hold) && other.span().overlaps(hold.span()))
            .findFirst()
            .ifPresent(other ->
                hold.job()
                    .report(
                        findings, "was still leased when its group continued", other.delivery()));
      }
    }
    return findings;
  }

  private static Optional<Hold> hold(JobEvidence job, Delivery delivery) {
    long from = delivery.span().end();
    long until =
        job.all(Settlement.class)
            .filter(
                call -> call.token().equals(delivery.token()) && call.action() != Action.ABANDON)
            .mapToLong(call -> call.span().start())
            .reduce(delivery.span().start() + Delivery.LEASE.toNanos(), Math::min);
    return from < until
        ? Optional.of(new Hold(job, delivery, new Span(from, until)))
        : Optional.empty();
  }
}
