package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.Rows.Kind;
import io.querator.queue.Rows.Row;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// In which order the [Model] lets items be leased.
final class LeaseOrder {
  private final Rows rows;
  private final Places places;
  private final ManualClock clock;
  private final ToLongFunction<ItemHead> latestExpiry;
  private final Map<Backlog, Long> highestLeased = new HashMap<>();

  /// The items of a partition that wait with one priority.
  private record Backlog(PartitionKey partition, int priority) {
    static Backlog of(LeasedItem item) {
      return new Backlog(item.id().partition(), Rows.waitsWith(item.content()));
    }
  }

  LeaseOrder(Rows rows, Places places, ManualClock clock, ToLongFunction<ItemHead> latestExpiry) {
    this.latestExpiry = latestExpiry;
    this.rows = rows;
    this.places = places;
    this.clock = clock;
  }

  static void checkAnswer(List<LeasedItem> items) {
    if (items.stream().anyMatch(item -> item.extra().isolatedAttempt() == item.attempts())) {
      assertThat(items).as("a lease with an isolated item").hasSize(1);
    }
    items.stream()
        .collect(Collectors.groupingBy(Backlog::of))
        .forEach((_, ofBacklog) ->
            assertThat(ofBacklog).extracting(item -> item.id().position()).isSorted());
  }

  /// @param leased from the partition since the last look
  /// @param after what it holds now
  void check(List<LeasedItem> leased, Map<String, Row> after) {
    leased.stream()
        .collect(Collectors.groupingBy(Backlog::of))
        .forEach((backlog, items) -> {
          order(backlog, items, after);
          priorities(backlog, items, after);
        });
  }

  /// Lowest first, never backwards, nothing expired.
  private void order(Backlog backlog, List<LeasedItem> items, Map<String, Row> after) {
    PartitionKey key = backlog.partition();
    long highest = Long.MIN_VALUE;
    for (LeasedItem item : items) {
      if (!places.cameBack(key, item.id().position())) {
        assertThat(item.id().position())
            .as("positions rise across lease answers")
            .isGreaterThan(highestLeased.getOrDefault(backlog, Long.MIN_VALUE));
      }
      highest = Math.max(highest, item.id().position());
      Row row = after.get(Rows.name(item.content()));
      if (row != null && row.kind() == Kind.LEASED) {
        long leasedAt = item.deadline() - History.LEASE.toNanos() / 1_000;
        assertThat(latestExpiry.applyAsLong(row.head()))
            .as("expired items")
            .isGreaterThan(leasedAt);
      }
    }

    highestLeased.merge(backlog, highest, Math::max);
    long now = clock.micros();
    for (Map.Entry<String, Row> entry : after.entrySet()) {
      Row row = entry.getValue();
      boolean passedOver =
          row.kind() == Kind.READY
              && row.head().dueAt() == Subqueue.of(backlog.priority())
              && row.head().position() < highest
              && !places.wasHeld(key, row.head().position())
              && row.head().expireAt() > now;
      if (passedOver) {
        throw new AssertionError("passed over: " + entry);
      }
    }
  }

  /// Only what is overdue is leased while an item of higher priority waits all the time.
  private void priorities(Backlog backlog, List<LeasedItem> items, Map<String, Row> after) {
    PartitionKey key = backlog.partition();
    long now = clock.micros();
    boolean overdue =
        items.stream()
            .map(item -> Rows.row(after, Rows.name(item.content())))
            .allMatch(row ->
                row.kind() != Kind.LEASED
                    || row.head().placedAt() < now - Micros.of(History.PATIENCE));
    after.forEach((name, row) -> {
      if (!overdue
          && row.kind() == Kind.READY
          && Subqueue.priority(row.head().dueAt()) < backlog.priority()
          && row.equals(rows.row(key, name))
          && !places.wasHeld(key, row.head().position())
          && row.head().expireAt() > now) {
        throw new AssertionError(
            "%s is passed over for priority %d".formatted(name, backlog.priority()));
      }
    });
  }
}
