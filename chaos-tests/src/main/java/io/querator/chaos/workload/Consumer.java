package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Leases items and does with each what consumers do: most are completed, half of them by the call
/// that leases the next ones. Some are retried now, later or as dead, released, completed after
/// their lease was extended, forgotten, or completed or extended too late. Every kind of call is
/// sometimes sent again, when other workers may have its items.
final class Consumer {
  private static final int BATCH_MAX = 60;
  private static final int LATER_MIN_MILLIS = 300;
  private static final int LATER_MAX_MILLIS = 3_000;
  private static final int LATE_MILLIS = 1_000;
  private static final int RESENT_ONE_IN = 5;
  private static final int WORK_MAX_MILLIS = 60;
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(2);

  private final Run run;
  private final Calls calls;
  private final ExecutorService later;
  private final RandomGenerator random;

  /// What is done with an item, and how often of a hundred.
  private enum Way {
    COMPLETE(69),
    COMPLETE_EXTENDED(4),
    COMPLETE_LATE(3),
    RETRY(6),
    RETRY_LATER(4),
    DEAD(3),
    EXTEND_LATE(1),
    RELEASE(4),
    RELEASE_LATER(2),
    FORGET(4);

    final int percent;

    Way(int percent) {
      this.percent = percent;
    }

    static Way of(int percent) {
      int sum = 0;
      for (Way way : values()) {
        sum += way.percent;
        if (percent < sum) {
          return way;
        }
      }
      throw new IllegalStateException("less than a hundred: " + sum);
    }
  }

  /// @param later what happens when a lease has run out
  Consumer(Run run, ExecutorService later, int number, RandomGenerator random) {
    this.run = run;
    calls = new Calls(run, number);
    this.later = later;
    this.random = random;
  }

  void work() throws InterruptedException {
    while (run.goesOn()) {
      int choice = random.nextInt(10);
      Entry.Queue queue = choice < 3 ? Queues.ONE : choice < 9 ? Queues.MANY : Queues.DEAD;
      QueueLeaseResponse answer = calls.lease(queue, random.nextInt(1, BATCH_MAX), LEASE_TIMEOUT);
      while (answer != null) {
        run.pause(random.nextInt(WORK_MAX_MILLIS));
        answer = settle(queue, answer);
      }
    }
  }

  /// @return what has been leased meanwhile, or null
  private @Nullable QueueLeaseResponse settle(Entry.Queue queue, QueueLeaseResponse answer) {
    Map<Way, List<QueueLeaseItem>> ways = new EnumMap<>(Way.class);
    for (QueueLeaseItem item : answer.getItemsList()) {
      Way way = Way.of(random.nextInt(100));
      ways.computeIfAbsent(way, _ -> new ArrayList<>()).add(item);
    }
    int partition = answer.getPartition();
    boolean next = run.goesOn() && random.nextBoolean();
    List<QueueLeaseItem> completed = next ? taken(ways, Way.COMPLETE) : List.of();
    List<QueueLeaseItem> retried = next ? taken(ways, Way.RETRY) : List.of();
    ways.forEach((way, items) -> settle(queue, partition, way, items));
    if (!next) {
      return null;
    }
    int batch = random.nextInt(1, BATCH_MAX);
    QueueLeaseResponse leased = calls.next(queue, partition, completed, retried, batch);
    if (random.nextInt(RESENT_ONE_IN) > 0) {
      return leased;
    }
    if (leased != null) {
      calls.complete(queue, leased.getPartition(), leased.getItemsList());
    }
    return calls.next(queue, partition, completed, retried, batch);
  }

  /// Makes a call, and sometimes makes it again a little later.
  private void send(Runnable call) {
    call.run();
    if (random.nextInt(RESENT_ONE_IN) == 0) {
      int millis = random.nextInt(LATE_MILLIS);
      later(() -> {
        run.pause(millis);
        call.run();
      });
    }
  }

  private void release(
      Entry.Queue queue, int partition, List<QueueLeaseItem> items, Duration delay) {
    Runnable call = () -> calls.release(queue, partition, items, delay);
    if (run.mix().upgrade()) {
      call.run(); // Previous release: its nodes lease a released item again under the same id.
    } else {
      send(call);
    }
  }

  private static List<QueueLeaseItem> taken(Map<Way, List<QueueLeaseItem>> ways, Way way) {
    List<QueueLeaseItem> items = ways.remove(way);
    return items == null ? List.of() : items;
  }

  private void settle(Entry.Queue queue, int partition, Way way, List<QueueLeaseItem> items) {
    switch (way) {
      case COMPLETE -> send(() -> calls.complete(queue, partition, items));
      case COMPLETE_LATE ->
          later(() -> {
            run.pause(queue.leaseMillis() + LATE_MILLIS);
            calls.complete(queue, partition, items);
          });
      case COMPLETE_EXTENDED ->
          later(() -> {
            run.pause(queue.leaseMillis() / 2);
            calls.extend(queue, partition, items, Duration.ofMillis(queue.leaseMillis()));
            run.pause(queue.leaseMillis() * 3 / 4);
            calls.complete(queue, partition, items);
          });
      case EXTEND_LATE ->
          later(() -> {
            calls.extend(queue, partition, items, Duration.ofMillis(queue.leaseMillis()));
            run.pause(queue.leaseMillis() + LATE_MILLIS);
            calls.extend(queue, partition, items, Duration.ofMillis(queue.leaseMillis()));
          });
      case RELEASE -> release(queue, partition, items, Duration.ZERO);
      case RELEASE_LATER -> release(queue, partition, items, Duration.ofMillis(laterMillis()));
      case RETRY -> send(() -> calls.retry(queue, partition, items, Due.NOW, false));
      case RETRY_LATER -> {
        Due due = run.in(laterMillis());
        send(() -> calls.retry(queue, partition, items, due, false));
      }
      case DEAD -> {
        if (!queue.deadQueue().isEmpty()) {
          send(() -> calls.retry(queue, partition, items, Due.NOW, true));
        }
      }
      case FORGET -> {}
    }
  }

  private int laterMillis() {
    return random.nextInt(LATER_MIN_MILLIS, LATER_MAX_MILLIS);
  }

  @FunctionalInterface
  private interface Task {
    void run() throws InterruptedException;
  }

  private void later(Task task) {
    try {
      later.execute(() -> {
        try {
          task.run();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    } catch (RejectedExecutionException e) {
      if (run.goesOn()) {
        throw e;
      }
    }
  }
}
