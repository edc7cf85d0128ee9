package io.querator.chaos.report;

import io.querator.chaos.check.Checker;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.SeedUptime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The figures of a run.
///
/// @param items acknowledged
/// @param deliveries items in answers of lease calls
/// @param retried deliveries that follow a retry
/// @param ranOut deliveries that follow a lease which ran out
/// @param refused calls that were answered with 454, or could not reach a node
/// @param unknown calls whose outcome nobody knows
/// @param spared items that would have died without strict order
/// @param compactions of the Raft log, added up over the seed nodes
/// @param inconclusive how often something was late while the machine was starved
/// @param overrun seconds from the end of a call's request timeout to that of the call, at the most
public record Figures(
    long calls,
    long items,
    long deliveries,
    long retried,
    long ranOut,
    long refused,
    long unknown,
    long bursts,
    long spared,
    int faults,
    int compactions,
    int violations,
    int inconclusive,
    long starvedSeconds,
    double overrun,
    OrderCounts orders,
    SqsCounts sqs,
    WebhookCounts webhooks,
    WorkflowCounts workflows,
    JobCounts jobs,
    SagaCounts sagas,
    OperatorCounts operator,
    SingleAttemptCounts singleAttempts,
    LeaseCoverage leaseCoverage,
    Coverage coverage,
    Coverage operationsCoverage,
    Coverage operatorCoverage,
    ChangeCounts changes,
    List<Service.Gaps> gaps) {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final String BUSY = "454 ";
  private static final String NO_ANSWER = "0 ";

  public Figures {
    gaps = List.copyOf(gaps);
  }

  static Figures of(List<Entry> history, Checker.Verdict verdict) {
    Counter counter = new Counter();
    history.forEach(counter::take);
    List<Entry.Fault> faults = Service.faults(history);
    return new Figures(
        counter.calls,
        counter.items,
        counter.deliveries,
        counter.retried,
        counter.ranOut,
        counter.refused,
        counter.unknown,
        verdict.bursts(),
        verdict.sparedItems(),
        faults.size(),
        history.stream().mapToInt(one -> one instanceof SeedUptime up ? up.compactions() : 0).sum(),
        verdict.violations().size(),
        verdict.inconclusive().size(),
        verdict.starvedSeconds(),
        verdict.overrunNanos() / NANOS_PER_SECOND,
        OrderCounts.of(history),
        SqsCounts.of(history),
        WebhookCounts.of(history),
        WorkflowCounts.of(history),
        JobCounts.of(history),
        SagaCounts.of(history),
        OperatorCounts.of(history),
        SingleAttemptCounts.of(history),
        LeaseCoverage.of(verdict),
        Coverage.of(verdict.cases()),
        Coverage.of(verdict.operationsCases()),
        Coverage.of(verdict.operatorCases()),
        ChangeCounts.of(history),
        new Service(history).byKind(faults));
  }

  /// Goes over a history once, in its order.
  private static final class Counter {
    private final Set<String> produced = new HashSet<>();
    private final Map<String, String> lastId = new HashMap<>();
    private final Set<String> givenBack = new HashSet<>();
    private long calls;
    private long items;
    private long deliveries;
    private long retried;
    private long ranOut;
    private long refused;
    private long unknown;

    void take(Entry entry) {
      switch (entry) {
        case Entry.Produce produce -> {
          count(produce.result(), produce.answer());
          if (produce.result() == Result.OK) {
            items += produce.payloads().stream().filter(produced::add).count();
          }
        }
        case Entry.Lease lease -> {
          count(lease.result(), lease.answer());
          lease.items().forEach(this::take);
        }
        case Entry.Complete complete -> count(complete.result(), complete.answer());
        case Entry.Retry retry -> {
          count(retry.result(), retry.answer());
          giveBack(retry.items(), retry.result());
        }
        case Entry.Extend extend -> count(extend.result(), extend.answer());
        case Entry.Release release -> {
          count(release.result(), release.answer());
          giveBack(release.items(), release.result());
        }
        case Entry.Pause pause -> count(pause.result(), null);
        case Entry.Next next -> {
          take(next.lease());
          giveBack(next.retried(), next.lease().result());
        }
        case Entry.Setup _,
            Entry.Queue _,
            Entry.Overrun _,
            Entry.Standstill _,
            Entry.Fault _,
            Entry.Owner _,
            Entry.Fenced _,
            Entry.CutOff _,
            Entry.Failover _,
            Entry.Scheduled _,
            Entry.Lag _,
            Entry.LossReport _,
            Entry.Drained _,
            Entry.Transaction _,
            Entry.Jobs _,
            Entry.Orders _,
            Entry.SqsCall _,
            Entry.Webhook _,
            Entry.Subscriber _,
            Entry.Backlog _,
            Entry.Change _,
            Entry.Operations _,
            Entry.Workflow _,
            Entry.JobControl _,
            Entry.Administration _,
            Entry.Rest _ -> {}
      }
    }

    private void giveBack(List<Entry.Held> items, Result result) {
      if (result != Result.FAILED) {
        items.forEach(held -> givenBack.add(held.id()));
      }
    }

    private void take(Entry.Leased item) {
      deliveries++;
      String before = lastId.put(item.payload(), item.id());
      if (before != null) {
        if (givenBack.contains(before)) {
          retried++;
        } else {
          ranOut++;
        }
      }
    }

    private void count(Result result, @Nullable String answer) {
      calls++;
      switch (result) {
        case OK -> {}
        case UNKNOWN -> unknown++;
        case FAILED -> {
          if (answer != null && (answer.startsWith(BUSY) || answer.startsWith(NO_ANSWER))) {
            refused++;
          }
        }
      }
    }
  }

  /// A line.
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%d violations; %d faults, %d Raft log compactions, %d calls, %d items, %d deliveries"
            + " (%d given back, %d after a lease that ran out), %d calls refused, %d unknown,"
            + " %d bursts, calls ended %.1f s after their time at the most%s%s",
        violations,
        faults,
        compactions,
        calls,
        items,
        deliveries,
        retried,
        ranOut,
        refused,
        unknown,
        bursts,
        overrun,
        (starvedSeconds == 0
                ? ""
                : "\n  the machine was starved for %s s; %s findings are inconclusive"
                    .formatted(starvedSeconds, inconclusive))
            + orders.line()
            + sqs.line()
            + webhooks.line()
            + workflows.line()
            + jobs.line()
            + sagas.line()
            + operator.line()
            + singleAttempts.line()
            + changes.line()
            + (spared == 0
                ? ""
                : "\n  STRICT_ORDER_HOLDS checked "
                    + spared
                    + " items that would otherwise have died")
            + leaseCoverage.lines()
            + coverage.lines("cancels, redrives and sagas")
            + operatorCoverage.lines("the operator's queues")
            + operationsCoverage.lines("mistakes, lasting faults and their diagnosis"),
        gaps.stream().map(one -> "\n  " + one.text()).collect(Collectors.joining()));
  }
}
