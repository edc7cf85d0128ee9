package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// [Rule#A_COMMITTED_ORDER_HAS_ONE_JOB] and [OrderGroups], for each queue that has workers.
///
/// A job is identified by its origin, so a job that is delivered again after its lease expired is
/// still one job. [SubscriberRule] checks the queues that are pushed.
final class OutboxRule {
  private final List<Violation> violations = new ArrayList<>();
  private final List<Entry.Transaction> transactions;
  private final List<Entry.Jobs> leases;
  private final OrderGroups groups;

  private OutboxRule(List<Entry> history) {
    transactions = Evidence.all(history, Entry.Transaction.class);
    leases = Evidence.all(history, Entry.Jobs.class);
    groups = new OrderGroups(transactions);
  }

  static List<Violation> check(List<Entry> history) {
    OutboxRule rule = new OutboxRule(history);
    for (Entry.Orders end : Evidence.all(history, Entry.Orders.class)) {
      Set<Long> committed = new HashSet<>(end.committed());
      end.workedQueues().forEach(queue -> rule.checkQueue(queue, committed));
      if (end.outboxRows() > 0) {
        rule.report("rows left in the outbox: " + end.outboxRows(), List.of());
      }
    }
    return rule.violations;
  }

  private void checkQueue(String queue, Set<Long> committed) {
    Map<Long, Map<String, Entry>> jobs = firstDeliveries(queue);
    violations.addAll(groups.check(queue, jobs.keySet().stream().mapToLong(Long::longValue)));
    for (Entry.Transaction transaction : transactions) {
      for (long order : transaction.orders()) {
        Map<String, Entry> delivered = jobs.getOrDefault(order, Map.of());
        boolean isCommitted = committed.contains(order);
        if (delivered.size() != (isCommitted ? 1 : 0)) {
          List<Entry> evidence = new ArrayList<>(List.of(transaction));
          evidence.addAll(delivered.values());
          report(
              "order %d was %s, and its number of jobs in %s is %d"
                  .formatted(
                      order, isCommitted ? "committed" : "rolled back", queue, delivered.size()),
              evidence);
        }
      }
    }
  }

  /// For each order, the first delivery of each of its jobs, by origin. The orders are sorted by
  /// their arrival.
  private Map<Long, Map<String, Entry>> firstDeliveries(String queue) {
    Map<Long, Map<String, Entry>> jobs = new LinkedHashMap<>();
    for (Entry.Jobs leased : leases) {
      if (leased.queue().equals(queue)) {
        for (Entry.Job job : leased.jobs()) {
          jobs.computeIfAbsent(job.order(), _ -> LinkedHashMap.newLinkedHashMap(1))
              .putIfAbsent(job.origin(), leased);
        }
      }
    }
    return jobs;
  }

  private void report(String text, List<Entry> evidence) {
    violations.add(new Violation(Rule.A_COMMITTED_ORDER_HAS_ONE_JOB, text, evidence));
  }
}
