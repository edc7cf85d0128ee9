package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The rules that judge what clients were really told, even if a promotion undid it later:
/// [Rule#AN_ID_NAMES_ONE_ITEM], [Rule#A_LOSS_IS_REPORTED] and [Rule#A_CHANGE_IS_IN_FORCE].
final class RollbackRules {
  /// The time that other nodes have to follow a change.
  private static final long FOLLOW_NANOS = 1_000_000_000;

  private final List<Entry> history;
  private final List<Entry.Lag> lags;
  private final List<Entry.Produce> produces;
  private final List<Violation> violations = new ArrayList<>();

  private RollbackRules(List<Entry> history) {
    this.history = history;
    lags = Evidence.all(history, Entry.Lag.class);
    produces = Evidence.all(history, Entry.Produce.class);
  }

  /// @param history as it was recorded, not as [Rollback] rewrites it
  static List<Violation> check(List<Entry> history) {
    RollbackRules rules = new RollbackRules(history);
    rules.checkIds();
    rules.checkLossReports();
    rules.checkChanges();
    return rules.violations;
  }

  private void checkIds() {
    record Named(String payload, Entry.Lease lease) {}
    List<Entry.Lease> leases = new ArrayList<>(Evidence.all(history, Entry.Lease.class));
    Evidence.all(history, Entry.Next.class).forEach(next -> leases.add(next.lease()));
    Map<String, Named> names = new HashMap<>();
    for (Entry.Lease lease : leases) {
      for (Entry.Leased item : lease.items()) {
        String id = "%s of %s %d".formatted(item.id(), lease.queue(), lease.partition());
        Named first = names.putIfAbsent(id, new Named(item.payload(), lease));
        if (first != null && !first.payload().equals(item.payload())) {
          String text = "%s names %s and %s".formatted(id, first.payload(), item.payload());
          add(Rule.AN_ID_NAMES_ONE_ITEM, text, first.lease(), lease);
        }
      }
    }
  }

  /// An idle partition notices its loss late, so any report after the first loss may be right.
  private void checkLossReports() {
    List<Entry.LossReport> reports = Evidence.all(history, Entry.LossReport.class);
    long firstLoss = firstLoss();
    for (Entry.LossReport report : reports) {
      if (report.at() < firstLoss && !isAboutACopy(report)) {
        add(Rule.A_LOSS_IS_REPORTED, report.node() + " reports a loss, but none happened", report);
      }
    }
    for (int i = 0; i < lags.size(); i++) {
      Entry.Lag lag = lags.get(i);
      long until = i + 1 < lags.size() ? lags.get(i + 1).held().end() : Long.MAX_VALUE;
      Span after = new Span(lag.held().end(), until);
      boolean lost =
          produces.stream()
              .anyMatch(call -> call.result() == Result.OK && lag.held().contains(call.span()));
      if (lost && reports.stream().noneMatch(one -> after.contains(new Span(one.at(), one.at())))) {
        add(Rule.A_LOSS_IS_REPORTED, "acknowledged items were lost, but no node says so", lag);
      }
    }
  }

  /// A copy of the database lacks the latest commits, so a node that reaches it may report a loss.
  private boolean isAboutACopy(Entry.LossReport report) {
    return Evidence.all(history, Entry.Fault.class).stream()
        .filter(fault -> fault.kind().endsWith("-copy") && fault.target().equals(report.node()))
        .anyMatch(fault -> Evidence.overlaps(fault.span(), report.at(), report.at()));
  }

  /// A cancelled commit is not acknowledged, but other sessions see it. So nodes can follow a queue
  /// definition that the failover then discards, and rightly report that.
  private long firstLoss() {
    Stream<Span> cancelling =
        Evidence.all(history, Entry.Fault.class).stream()
            .filter(fault -> fault.kind().equals("cancel-waits"))
            .map(Entry.Fault::span);
    return Stream.concat(cancelling, lags.stream().map(Entry.Lag::span))
        .mapToLong(Span::start)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private void checkChanges() {
    List<Entry.Pause> changes = Evidence.all(history, Entry.Pause.class);
    for (int i = 0; i < changes.size(); i++) {
      Entry.Pause change = changes.get(i);
      long next = i + 1 < changes.size() ? changes.get(i + 1).span().start() : Long.MAX_VALUE;
      produces.stream()
          .filter(call -> change.result() == Result.OK && call.queue().equals(change.queue()))
          .filter(call -> call.span().start() > change.span().end() + FOLLOW_NANOS)
          .filter(call -> call.span().end() < next && contradicts(call, change))
          .filter(call -> mustBeInForce(new Span(change.span().start(), call.span().end())))
          .findFirst()
          .ifPresent(call -> {
            String text = change.paused() ? "paused, but takes items" : "resumed, but is paused";
            add(Rule.A_CHANGE_IS_IN_FORCE, change.queue() + " was " + text, change, call);
          });
    }
  }

  private static boolean contradicts(Entry.Produce call, Entry.Pause change) {
    return change.paused()
        ? call.result() == Result.OK
        : call.answer() != null && call.answer().contains("paused");
  }

  /// A promotion may undo the change, and a node that is cut off or frozen hears of it late.
  private boolean mustBeInForce(Span span) {
    return lags.stream().noneMatch(lag -> lag.span().overlaps(span))
        && Evidence.all(history, Entry.Fault.class).stream()
            .filter(fault -> !fault.target().equals(Entry.Fault.DATABASE))
            .noneMatch(fault -> Evidence.overlaps(fault.span(), span.start(), span.end()));
  }

  private void add(Rule rule, String text, Entry... evidence) {
    violations.add(new Violation(rule, text, List.of(evidence)));
  }
}
