package io.querator.node.metric;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.querator.node.config.MetricSettings;
import io.querator.node.metric.QueueReading.PartitionReading;
import io.querator.node.metric.QueueReading.Status;
import io.querator.queue.PartitionStats;
import io.querator.storage.Micros;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Collects the queue metrics at each scrape: per partition or per queue, depending on how many
/// there are. The queues that [QueueLabels] leaves without a label share one series. Sums therefore
/// count everything exactly once.
///
/// A lock serializes scrapes, because counters are compared with those of the previous scrape. No
/// I/O happens under the lock.
final class QueueCollector implements MultiCollector {
  private final QueueSource source;
  private final MetricSettings settings;
  private final InstantSource clock;
  private final QueueLabels labels;

  QueueCollector(QueueSource source, MetricSettings settings, InstantSource clock) {
    this.source = source;
    this.settings = settings;
    this.clock = clock;
    this.labels = new QueueLabels(settings.queuesMax());
  }

  /// Synchronized, because any thread may scrape and [QueueLabels] is not thread-safe.
  @Override
  public synchronized MetricSnapshots collect() {
    List<QueueReading> queues = source.queues();
    long now = Micros.of(clock.instant());
    labels.update(queues, now);
    QueueFamilies families = new QueueFamilies(now);
    addStatus(queues, families);
    long partitions = queues.stream().mapToLong(queue -> queue.partitions().size()).sum();
    if (queues.size() > settings.queuesMax() || partitions > settings.partitionsMax()) {
      addQueues(queues, families);
    } else {
      queues.forEach(queue -> addPartitions(queue, families));
    }
    return families.snapshots();
  }

  private static void addStatus(List<QueueReading> queues, QueueFamilies families) {
    Map<Status, Integer> partitions = new EnumMap<>(Status.class);
    for (Status status : Status.values()) {
      partitions.put(status, 0);
    }
    for (QueueReading queue : queues) {
      queue
          .partitions()
          .forEach(partition -> partitions.merge(partition.status(), 1, Integer::sum));
    }
    families.gauge("queue_queues", "The number of queues.", Labels.EMPTY, queues.size());
    partitions.forEach((status, count) ->
        families.gauge(
            "queue_partitions",
            "The number of partitions on this node.",
            Labels.of("status", status.name().toLowerCase(Locale.ROOT)),
            count));
  }

  private void addQueues(List<QueueReading> queues, QueueFamilies families) {
    List<QueueReading> others = new ArrayList<>();
    for (QueueReading queue : queues) {
      Counts counts = labels.of(queue.queue());
      if (counts == null) {
        others.add(queue);
      } else {
        Labels label = Labels.of("queue", queue.queue());
        families.level(Level.of(queue), label);
        families.counts(counts, label);
        addWaiters(queue.waiters(), label, families);
      }
    }
    if (!others.isEmpty()) {
      families.level(Level.of(others), Labels.EMPTY);
      families.counts(labels.unlabelled(), Labels.EMPTY);
      addWaiters(others.stream().mapToInt(QueueReading::waiters).sum(), Labels.EMPTY, families);
    }
  }

  private static void addPartitions(QueueReading queue, QueueFamilies families) {
    for (PartitionReading partition : queue.partitions()) {
      PartitionStats stats = partition.stats();
      if (stats == null) {
        continue;
      }
      Labels labels =
          Labels.of("queue", queue.queue(), "partition", Integer.toString(partition.index()));
      Level level = new Level();
      level.add(partition);
      families.level(level, labels);
      families.counts(Counts.of(stats), labels);
    }
    addWaiters(queue.waiters(), Labels.of("queue", queue.queue()), families);
  }

  private static void addWaiters(int waiters, Labels labels, QueueFamilies families) {
    families.gauge("queue_lease_waiters", "Lease calls that wait for items.", labels, waiters);
  }
}
