package io.querator.node.metric;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.config.MetricSettings;
import io.querator.node.metric.QueueReading.PartitionReading;
import io.querator.queue.PartitionStats;
import io.querator.queue.PendingWork;
import io.querator.queue.RetryCounts;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.ChainStats;
import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.SuspendedStats;
import io.querator.storage.Micros;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The metrics of a node that has more queues than labels.
@Tag("slow")
class QueueLabelsTest {
  private static final String WAITING = "queue_waiting_items";
  private static final String COMPLETED = "queue_items_completed_total";
  private static final String DROPPED = "queue_items_dropped_total";

  private final NodeMetrics metrics = new NodeMetrics("1.2.3");
  private final Map<String, Queue> queues = new TreeMap<>();
  private Instant now = Instant.parse("2026-01-31T12:00:00Z");

  @AfterEach
  void close() {
    metrics.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void labelsTheQueuesInTheWorstState(int labels) {
    observe(labels);
    List<String> worstFirst =
        List.of(
            "losing",
            "stalled",
            "blocked",
            "retrying",
            "later",
            "late",
            "failing",
            "x-dead",
            "busy",
            "idle");
    worstFirst.forEach(this::queue);
    queue("losing").dropped = 1;
    queue("stalled").stalledFor = Duration.ofSeconds(20);
    queue("blocked").blockedJoins = 1;
    queue("later").waits(1, Duration.ofHours(1));
    queue("late").waits(1_000, Duration.ofMinutes(2));
    queue("retrying").retrying = 1;
    queue("failing").retrying = 5;
    queue("failing").completed = 5;
    queue("x-dead").waits(1_000_000, Duration.ofDays(7));
    queue("busy").completed = 10;
    queue("elsewhere").isOwned = false;

    assertThat(labelled()).containsExactlyInAnyOrderElementsOf(worstFirst.subList(0, labels));
  }

  @Test
  void leavesDeadLettersOutOfTheAgeOfTheOthers() {
    observe(1);
    queue("late").waits(1, Duration.ofHours(1));
    queue("busy").waits(2, Duration.ofSeconds(5));
    queue("busy-dead").waits(3, Duration.ofDays(7));

    assertThat(scrape())
        .containsEntry("queue_oldest_waiting_seconds{queue=\"late\"}", 3_600.0)
        .containsEntry("queue_oldest_waiting_seconds", 5.0)
        .containsEntry(WAITING, 5.0);
  }

  @Test
  void keepsALabelUntilAnotherQueueIsWorseOrTheTroubleIsLongOver() {
    observe(1);
    queue("a");
    queue("b").retrying = 4;
    assertThat(labelled()).containsExactly("b");

    queue("a").retrying = 7;
    queue("b").retrying = 0;
    now = now.plus(Duration.ofMinutes(14));
    assertThat(labelled()).containsExactly("b");

    now = now.plus(Duration.ofMinutes(1));
    assertThat(labelled()).containsExactly("a");

    queue("b").blockedJoins = 1;
    assertThat(labelled()).containsExactly("b");
  }

  @Test
  void showsEveryScraperAZeroBeforeTheDroppedItemThatBroughtTheLabel() {
    observe(1);
    queue("a");
    queue("b").completed = 0;
    scrape();
    queue("b").completed = 50;
    queue("b").dropped = 1;

    for (int seconds : List.of(15, 60)) {
      now = now.plusSeconds(seconds);
      assertThat(scrape())
          .containsEntry(DROPPED + "{queue=\"b\"}", 0.0)
          .containsEntry(DROPPED, 0.0)
          .containsEntry(COMPLETED + "{queue=\"b\"}", 0.0)
          .containsEntry(COMPLETED, 50.0);
    }
    now = now.plusSeconds(30);
    assertThat(scrape()).containsEntry(DROPPED + "{queue=\"b\"}", 1.0).containsEntry(DROPPED, 0.0);
  }

  /// Adds up the increases between two samples of the same series, as Prometheus does.
  @Test
  void countsEveryEventOnceWhileLabelsMove() {
    observe(3);
    Random random = new Random(1);
    IntStream.range(0, 12).forEach(number -> queue("q" + number));
    Map<String, Double> before = scrape();
    Map<String, Double> seen = new HashMap<>();
    Set<String> everLabelled = new HashSet<>();

    for (int step = 0; step < 300; step++) {
      // Nothing happens in the last two minutes, in which the withheld counts appear.
      for (Queue queue : step < 298 ? queues.values() : List.<Queue>of()) {
        queue.completed += random.nextInt(100);
        queue.dropped += random.nextInt(30) == 0 ? 1 << random.nextInt(8) : 0;
        queue.waits(random.nextInt(9), Duration.ofSeconds(random.nextInt(70)));
      }
      now = now.plusSeconds(60);
      Map<String, Double> after = scrape();
      for (String counter : List.of(COMPLETED, DROPPED)) {
        for (String series : series(after, counter)) {
          double increase = after.getOrDefault(series, 0.0) - before.getOrDefault(series, 0.0);
          assertThat(increase).as(series).isNotNegative();
          seen.merge(counter, before.containsKey(series) ? increase : 0, Double::sum);
        }
      }
      assertThat(series(after, WAITING)).hasSize(4);
      assertThat(series(after, WAITING).stream().mapToDouble(after::get).sum())
          .isEqualTo(total(queue -> queue.waiting));
      everLabelled.addAll(series(after, WAITING));
      before = after;
    }

    assertThat(everLabelled).hasSize(13);
    assertThat(seen)
        .containsEntry(COMPLETED, total(queue -> queue.completed))
        .containsEntry(DROPPED, total(queue -> queue.dropped));
  }

  private double total(ToDoubleFunction<Queue> value) {
    return queues.values().stream().mapToDouble(value).sum();
  }

  private void observe(int labels) {
    metrics.observe(
        () -> queues.entrySet().stream().map(one -> one.getValue().read(one.getKey())).toList(),
        new MetricSettings(1_000, labels),
        () -> now);
  }

  private Queue queue(String name) {
    return queues.computeIfAbsent(name, _ -> new Queue());
  }

  private Map<String, Double> scrape() {
    return Exposition.parse(metrics.text()).samples();
  }

  private List<String> labelled() {
    return series(scrape(), WAITING + "{").stream().map(name -> name.split("\"", -1)[1]).toList();
  }

  private static List<String> series(Map<String, Double> samples, String prefix) {
    return samples.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
  }

  /// A queue with one partition.
  private final class Queue {
    boolean isOwned = true;
    int waiting;
    int retrying;
    long completed;
    long dropped;
    long blockedJoins;
    Duration age = Duration.ZERO;
    Duration stalledFor = Duration.ZERO;

    void waits(int items, Duration oldest) {
      waiting = items;
      age = oldest;
    }

    QueueReading read(String name) {
      long head = Micros.of(now.minus(age));
      SuspendedStats suspended =
          new SuspendedStats(SuspendedCounts.NONE, 0, new BlockedJoins(blockedJoins, 0, List.of()));
      PartitionStats stats =
          new PartitionStats(
              PartitionStats.Status.SERVING,
              1,
              waiting,
              0,
              retrying,
              new RetryCounts(retrying, 0, 0),
              true,
              0,
              0,
              0,
              waiting,
              false,
              head,
              Subqueue.PRIORITY_NORMAL,
              head,
              null,
              0,
              0,
              0,
              completed,
              0,
              0,
              0,
              dropped,
              dropped,
              new ChainStats(0, 0, "", 0, 0, 0, suspended),
              0,
              0,
              Long.MAX_VALUE);
      PendingWork pending =
          new PendingWork(PendingWork.Kind.PUSH, "", Micros.of(now.minus(stalledFor)));
      PartitionReading partition =
          new PartitionReading(0, QueueReading.Status.SERVING, isOwned ? stats : null, 0, pending);
      return new QueueReading(name, name.endsWith("-dead"), 0, List.of(partition));
    }
  }
}
