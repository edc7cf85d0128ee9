package io.querator.chaos.report;

import io.querator.chaos.history.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What became of the items that had only one attempt.
///
/// @param delivered the items that a worker received
/// @param deadUndelivered the dead letters that no worker received. Those that no rule excuses are
///   violations
public record SingleAttemptCounts(long delivered, long dead, long deadUndelivered) {
  static SingleAttemptCounts of(List<Entry> history) {
    Set<String> delivered = new HashSet<>();
    Set<String> dead = new HashSet<>();
    for (Entry entry : history) {
      if (entry instanceof Entry.Queue queue && queue.maxAttempts() == 1) {
        history.forEach(one -> leased(one, queue.name()).forEach(delivered::add));
        history.forEach(one -> seen(one, queue.deadQueue()).forEach(dead::add));
      }
    }
    long undelivered = dead.stream().filter(payload -> !delivered.contains(payload)).count();
    return new SingleAttemptCounts(delivered.size(), dead.size(), undelivered);
  }

  private static Stream<String> leased(Entry entry, String queue) {
    return switch (entry) {
      case Entry.Next next -> leased(next.lease(), queue);
      case Entry.Lease lease when lease.queue().equals(queue) ->
          lease.items().stream().map(Entry.Leased::payload);
      default -> Stream.empty();
    };
  }

  private static Stream<String> seen(Entry entry, String queue) {
    return entry instanceof Entry.Rest rest && rest.queue().equals(queue)
        ? rest.waiting().stream()
        : leased(entry, queue);
  }

  /// A further line for the report, or nothing if the run had no such items.
  String line() {
    return delivered + dead == 0
        ? ""
        : "\n  single attempts: %s items delivered; %s dead letters, %s of them never delivered"
            .formatted(delivered, dead, deadUndelivered);
  }
}
