package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// [Rule#A_GROUP_KEEPS_ITS_ORDER] for the jobs of orders. Each group has one writer, whose orders
/// have increasing numbers.
///
/// The groups are those that the application wrote, so a job cannot escape by losing its group.
final class OrderGroups {
  private final Map<Long, String> groups = new HashMap<>();

  OrderGroups(List<Entry.Transaction> transactions) {
    transactions.forEach(transaction -> groups.putAll(transaction.groups()));
  }

  /// @param arrivals the orders that `queue` has delivered, sorted by their first delivery
  List<Violation> check(String queue, LongStream arrivals) {
    Findings findings = new Findings(Rule.A_GROUP_KEEPS_ITS_ORDER);
    Map<String, Long> lastOfGroup = new HashMap<>();
    arrivals
        .filter(groups::containsKey)
        .forEachOrdered(order -> {
          String group = groups.get(order);
          long last = lastOfGroup.merge(group, order, Math::max);
          if (last != order) {
            findings.add(
                "in group %s of %s, order %d came after order %d"
                    .formatted(group, queue, order, last));
          }
        });
    return findings.violations();
  }
}
