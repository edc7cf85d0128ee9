package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Says which rules a history breaks. It knows nothing of the run but what its entries tell.
public final class Checker {
  private Checker() {}

  /// What was found.
  ///
  /// @param inconclusive the lateness that starvation can explain, which is not among the
  ///   violations
  /// @param starvedSeconds for how long the machine was starved
  /// @param bursts how many short histories were searched for an order
  /// @param overrunNanos how long after its request timeout the latest call has ended
  /// @param cases how many cases each rule about cancels, redrives and sagas has checked
  /// @param operationsCases the same for the rules about mistakes, lasting faults and their
  ///   diagnosis
  /// @param operatorCases the same for the rules about the operator's queues
  /// @param leases how often the basic clients have leased an item
  /// @param checkedLeases how many of those leases each rule with an exemption has checked in full
  /// @param sparedItems how many items would have died without strict order
  public record Verdict(
      List<Violation> violations,
      List<Inconclusive> inconclusive,
      long starvedSeconds,
      long bursts,
      long overrunNanos,
      Map<Rule, Long> cases,
      Map<Rule, Long> operationsCases,
      Map<Rule, Long> operatorCases,
      long leases,
      Map<Rule, Long> checkedLeases,
      long sparedItems) {}

  /// @throws IllegalStateException if it is not a whole history
  public static Verdict check(List<Entry> recorded) {
    List<Entry> history = Rollback.apply(recorded);
    Evidence evidence = Evidence.of(history);
    List<Violation> violations = new ArrayList<>();
    LeaseCounts counts = new LeaseCounts();
    violations.addAll(
        ItemRules.check(evidence, Rollback.diedDuringALag(recorded, evidence), counts));
    violations.addAll(HolderRules.check(evidence));
    violations.addAll(PlaceRule.check(evidence, counts));
    violations.addAll(OrderRule.check(evidence, counts));
    violations.addAll(FlowRules.check(history));
    violations.addAll(FlowRules.checkStrictOrder(history));
    violations.addAll(ScheduleRule.check(history, evidence));
    violations.addAll(OutboxRule.check(history));
    violations.addAll(SubscriberRule.check(history, evidence));
    violations.addAll(BacklogRule.check(history));
    violations.addAll(SqsRules.check(history));
    violations.addAll(PushRule.check(history, evidence));
    WorkflowEvidence workflows = new WorkflowEvidence(history);
    violations.addAll(FollowUpRule.check(workflows));
    violations.addAll(JoinRule.check(workflows, evidence.clocksMoved()));
    violations.addAll(WaitRules.check(workflows));
    violations.addAll(SubscriptionRule.check(workflows));
    violations.addAll(WorkflowRestRule.check(workflows));
    List<Findings> jobs = checkJobs(history, evidence);
    jobs.forEach(findings -> violations.addAll(findings.violations()));
    List<Findings> operator = OperatorRules.check(history);
    operator.forEach(findings -> violations.addAll(findings.violations()));
    violations.addAll(TimeRule.check(evidence));
    violations.addAll(StateRules.check(evidence));
    violations.addAll(Linearizability.check(evidence));
    violations.addAll(RollbackRules.check(recorded));
    violations.addAll(CompactionRule.check(recorded));
    List<Findings> operations = new ArrayList<>(DiagnosisRules.check(recorded, evidence));
    operations.addAll(FailoverRules.check(recorded));
    operations.addAll(ServiceRules.check(history));
    operations.forEach(findings -> violations.addAll(findings.violations()));
    Starvation starvation = new Starvation(recorded);
    return new Verdict(
        violations.stream().filter(one -> starvation.excuse(one).isEmpty()).toList(),
        violations.stream().flatMap(one -> starvation.excuse(one).stream()).toList(),
        starvation.seconds(),
        Linearizability.known(evidence),
        TimeRule.longestNanos(evidence),
        cases(jobs),
        cases(operations),
        cases(operator),
        evidence.leases().stream().mapToLong(lease -> lease.items().size()).sum(),
        counts.checked(),
        FlowRules.sparedItems(history));
  }

  private static Map<Rule, Long> cases(List<Findings> rules) {
    return rules.stream().collect(Collectors.toUnmodifiableMap(Findings::rule, Findings::cases));
  }

  private static List<Findings> checkJobs(List<Entry> history, Evidence evidence) {
    List<JobEvidence> jobs = JobEvidence.of(history);
    List<Findings> findings = new ArrayList<>(CancelRules.check(jobs));
    findings.add(CancelledGroupRule.check(jobs));
    findings.add(CancelledPartsRule.check(jobs, history, evidence));
    findings.add(LatestOutcomeRule.check(jobs));
    findings.addAll(StepRules.check(jobs));
    findings.addAll(SagaRules.check(jobs));
    return findings;
  }
}
