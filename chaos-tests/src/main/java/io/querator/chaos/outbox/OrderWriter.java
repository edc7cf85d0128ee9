package io.querator.chaos.outbox;

import com.mongodb.MongoException;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// One connection of the application. It places orders in transactions, and rolls some of them
/// back.
///
/// @param name unique among the writers, so that each group has one writer
/// @param holdMillis for how long a transaction may stay open after its last insert
record OrderWriter(Shared shared, String name, int holdMillis, RandomGenerator random) {
  private static final int ROLLBACK_ONE_IN = 5;
  private static final int UNGROUPED_ONE_IN = 4;
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);

  /// What all writers share.
  ///
  /// @param total how many orders they place, evenly over `time`
  /// @param next the number of the next order
  /// @param clock nanoseconds since the run began
  record Shared(
      OrderDatabase.Source database,
      int total,
      Duration time,
      AtomicLong next,
      History history,
      LongSupplier clock) {
    /// The most orders of one transaction. It grows with the rate, so that the application's
    /// commits do not limit a large run.
    int transactionMax() {
      return Math.clamp(total / time.toSeconds() / 10, 10, 200);
    }

    /// The groups of each writer. Even in a small run, each group gets many orders.
    int groups() {
      return Math.clamp(total / 500, 5, 1_000);
    }
  }

  /// Returns when all orders are placed.
  void work() throws InterruptedException {
    long startNanos = System.nanoTime();
    while (hasWork()) {
      try (OrderDatabase database = shared.database.connect()) {
        while (hasWork()) {
          long dueNanos = shared.time.toNanos() / shared.total * shared.next.get();
          TimeUnit.NANOSECONDS.sleep(startNanos + dueNanos - System.nanoTime());
          place(database, takeOrders());
        }
      } catch (SQLException | MongoException e) {
        // The database is down. The history has the transaction that was interrupted, if any.
        Thread.sleep(RECONNECT_PAUSE);
      }
    }
  }

  private boolean hasWork() {
    return shared.next.get() < shared.total;
  }

  private List<Order> takeOrders() {
    int count = random.nextInt(1, shared.transactionMax() + 1);
    long first = shared.next.getAndAdd(count);
    return LongStream.range(first, Math.min(first + count, shared.total))
        .mapToObj(number ->
            new Order(
                number,
                random.nextInt(UNGROUPED_ONE_IN) == 0
                    ? ""
                    : name + "-" + random.nextInt(shared.groups())))
        .toList();
  }

  private void place(OrderDatabase database, List<Order> orders)
      throws SQLException, InterruptedException {
    if (orders.isEmpty()) {
      return;
    }
    long start = shared.clock.getAsLong();
    Result result = Result.FAILED;
    try {
      database.write(orders);
      Thread.sleep(random.nextInt(holdMillis + 1));
      if (random.nextInt(ROLLBACK_ONE_IN) == 0) {
        database.rollBack();
      } else {
        result = Result.UNKNOWN;
        database.commit();
        result = Result.OK;
      }
    } finally {
      Span span = new Span(start, shared.clock.getAsLong());
      Map<Long, String> groups =
          orders.stream()
              .filter(order -> !order.group().isEmpty())
              .collect(Collectors.toMap(Order::number, Order::group));
      shared.history.add(
          new Entry.Transaction(span, orders.stream().map(Order::number).toList(), groups, result));
    }
  }
}
