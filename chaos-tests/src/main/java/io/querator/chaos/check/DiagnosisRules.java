package io.querator.chaos.check;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Compares what `doctor` and the paging metric report with what the probes have seen. Each probe
/// has a queue with one partition, so its calls show whether that partition is served.
final class DiagnosisRules {
  private static final String NO_ANSWER = "0 ";
  private static final Pattern LOCK = Pattern.compile("\\block", Pattern.CASE_INSENSITIVE);

  private final Evidence evidence;
  private final List<Entry.Fault> faults;
  private final Findings outages = new Findings(Rule.AN_OUTAGE_IS_DIAGNOSED);
  private final Findings repairs = new Findings(Rule.A_HEALED_CLUSTER_IS_QUIET);

  private DiagnosisRules(List<Entry> history, Evidence evidence) {
    this.evidence = evidence;
    faults = Evidence.all(history, Entry.Fault.class);
  }

  static List<Findings> check(List<Entry> history, Evidence evidence) {
    DiagnosisRules rules = new DiagnosisRules(history, evidence);
    Map<String, List<Entry.Produce>> probes =
        Evidence.by(
            Evidence.all(history, Entry.Produce.class).stream()
                .filter(call -> call.queue().startsWith(Entry.PROBE))
                .toList(),
            Entry.Produce::queue);
    for (Diagnosis diagnosis : Evidence.all(history, Diagnosis.class)) {
      if (diagnosis.healed()) {
        rules.checkRepair(diagnosis);
      }
      probes.forEach((queue, calls) -> {
        if (rules.isOutage(calls, diagnosis.span()) && !rules.askedABrokenNode(diagnosis)) {
          rules.checkOutage(queue, diagnosis);
        }
      });
    }
    return List.of(rules.outages, rules.repairs);
  }

  /// Whether the calls had failed for long enough when a diagnosis began, and still failed after
  /// it.
  private boolean isOutage(List<Entry.Produce> calls, Span diagnosis) {
    long lastSuccess =
        calls.stream()
            .filter(call -> call.result() == Result.OK && call.span().start() <= diagnosis.end())
            .mapToLong(call -> call.span().end())
            .max()
            .orElse(Long.MIN_VALUE);
    List<Entry.Produce> failed =
        calls.stream()
            .filter(call -> call.result() != Result.OK && call.span().start() > lastSuccess)
            .toList();
    long due = diagnosis.start() - Diagnosis.DUE_AFTER.toNanos();
    long nextSuccess =
        calls.stream()
            .filter(call -> call.result() == Result.OK && diagnosis.before(call.span()))
            .mapToLong(call -> call.span().end())
            .min()
            .orElse(Long.MAX_VALUE);
    return failed.stream().anyMatch(call -> call.span().start() <= due)
        && failed.stream()
            .filter(call -> !isDueToOverload(call))
            .anyMatch(
                call -> call.span().end() >= diagnosis.end() && call.span().end() < nextSuccess);
  }

  /// On an overloaded machine, the load balancer stops using healthy nodes.
  private boolean isDueToOverload(Entry.Produce call) {
    return call.answer() != null
        && call.answer().startsWith(NO_ANSWER)
        && evidence.stoodStill(call.span());
  }

  private boolean askedABrokenNode(Diagnosis diagnosis) {
    return faultsOf(diagnosis.node(), diagnosis.span()).findAny().isPresent();
  }

  private Stream<Entry.Fault> faultsOf(String target, Span span) {
    return faults.stream()
        .filter(fault -> fault.span().overlaps(span))
        .filter(fault -> fault.targets().contains(target));
  }

  private void checkOutage(String queue, Diagnosis diagnosis) {
    outages.countCase();
    List<String> causes =
        diagnosis.problems().stream()
            .filter(problem -> problem.partitions().contains(new Diagnosis.Partition(queue, 0)))
            .map(Diagnosis.Problem::cause)
            .filter(cause -> !cause.isBlank())
            .toList();
    boolean locked =
        faultsOf(queue, diagnosis.span()).anyMatch(fault -> fault.kind().equals("lock-table"));
    String outage = "the calls to " + queue + " keep failing, but ";
    if (diagnosis.status() != 1) {
      outages.add(outage + "doctor exits with " + diagnosis.status(), diagnosis);
    } else if (causes.isEmpty()) {
      outages.add(outage + "doctor does not name the partition with a cause", diagnosis);
    } else if (locked && causes.stream().noneMatch(LOCK.asPredicate())) {
      outages.add(outage + "doctor does not mention the lock: " + causes, diagnosis);
    }
    if (diagnosis.notServing() == 0) {
      outages.add(outage + "the paging metric is 0", diagnosis);
    }
  }

  private void checkRepair(Diagnosis diagnosis) {
    repairs.countCase();
    if (!diagnosis.reportsNothing()) {
      repairs.add(
          "after the repair, the paging metric is %s and doctor exits with %s: %s"
              .formatted(
                  diagnosis.notServing(),
                  diagnosis.status(),
                  diagnosis.problems().stream().map(Diagnosis.Problem::text).toList()),
          diagnosis);
    }
  }
}
