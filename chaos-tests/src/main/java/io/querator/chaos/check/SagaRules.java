package io.querator.chaos.check;

import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.JobEntry.Deletion;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.history.SagaEntry.Order;
import io.querator.chaos.history.SagaEntry.Run;
import io.querator.chaos.history.SagaEntry.Signal;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// [Rule#NO_SIGNAL_IS_LOST] and [Rule#AN_ORDER_IS_CHARGED_OR_RELEASED].
final class SagaRules {
  private SagaRules() {}

  static List<Findings> check(List<JobEvidence> jobs) {
    Findings signals = new Findings(Rule.NO_SIGNAL_IS_LOST);
    Findings orders = new Findings(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);
    for (JobEvidence job : jobs.stream().filter(one -> one.has(Order.class)).toList()) {
      if (job.has(Signal.class)) {
        signals.countCase();
      }
      signalProblem(job).ifPresent(problem -> job.report(signals, problem));
      orders.countCase();
      orderProblem(job).ifPresent(problem -> job.report(orders, problem));
    }
    return List.of(signals, orders);
  }

  private static Optional<String> signalProblem(JobEvidence job) {
    Set<String> outcomes = new HashSet<>(job.values(SagaEntry.APPROVAL));
    for (Signal signal : job.all(Signal.class).toList()) {
      // A saga has only one approver, and does not end before its signal or timeout is stored.
      if (!signal.stored().equals(signal.sent()) && !signal.stored().equals(SagaEntry.TIMED_OUT)) {
        return Optional.of("did not accept its signal");
      }
      outcomes.add(signal.stored());
    }
    if (outcomes.size() > 1) {
      return Optional.of("has lost or changed the outcome of its wait");
    }
    return job.has(Signal.class) && job.lastStatus().equals("waiting_for_signal")
        ? Optional.of("still waits for a signal that is stored")
        : Optional.empty();
  }

  private static Optional<String> orderProblem(JobEvidence job) {
    List<Run> charges =
        job.all(Run.class).filter(run -> run.step().equals(SagaEntry.CHARGE)).toList();
    boolean charged = charges.stream().anyMatch(run -> !run.rejected());
    boolean released = job.all(Run.class).anyMatch(run -> run.step().equals(SagaEntry.RELEASE));
    if (charged == released) {
      return Optional.of(
          charged ? "was both charged and released" : "was neither charged nor released");
    }
    if (job.values(SagaEntry.APPROVAL).contains(SagaEntry.YES) == charges.isEmpty()) {
      return Optional.of("did not follow its approver's decision");
    }
    String expected = charged ? JobEntry.COMPLETED : JobEntry.DEAD;
    return job.has(Deletion.class) || job.lastStatus().equals(expected)
        ? Optional.empty()
        : Optional.of("should be " + expected + ", but is " + job.lastStatus());
  }
}
