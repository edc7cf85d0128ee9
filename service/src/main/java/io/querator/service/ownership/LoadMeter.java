package io.querator.service.ownership;

import io.querator.cluster.NodeLoad;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Measures this node's [NodeLoad]. Partitions report their turns, so idle partitions cost nothing.
/// The [ServiceThread] takes the samples, and any thread may call [#worked] and [#load].
public final class LoadMeter {
  private static final Duration STEP = Duration.ofSeconds(5);

  private record Sample(long nanos, double use, Map<PartitionKey, Long> busyNanos) {}

  private final Map<PartitionKey, Long> unsampled = new ConcurrentHashMap<>();
  private final Deque<Sample> window = new ArrayDeque<>();
  private volatile @Nullable NodeLoad load;

  /// Records that a partition's loop has worked for so long.
  public void worked(PartitionKey partition, long nanos) {
    unsampled.merge(partition, nanos, Long::sum);
  }

  /// Returns the load as of the last sample, or empty before the first one.
  public Optional<NodeLoad> load() {
    return Optional.ofNullable(load);
  }

  /// Starts sampling.
  ///
  /// @param isHere whether this node still serves a partition. Other partitions are not listed, but
  ///   their work still counts in the node's totals
  public void begin(ServiceThread thread, Predicate<PartitionKey> isHere) {
    long began = System.nanoTime();
    long used = Processors.usedNanos();
    thread.runAfter(
        STEP,
        () -> {
          long nanos = System.nanoTime() - began;
          long usedNanos = Processors.usedNanos() - used;
          begin(thread, isHere);
          sample(nanos, usedNanos, Processors.available(), isHere);
        });
  }

  /// Ends a sample that took `nanos`, in which the process used `usedNanos` of processor time.
  void sample(long nanos, long usedNanos, double processors, Predicate<PartitionKey> isHere) {
    Map<PartitionKey, Long> busyNanos = new HashMap<>();
    unsampled.keySet().forEach(key -> busyNanos.merge(key, unsampled.remove(key), Long::sum));
    window.add(new Sample(nanos, usedNanos / processors / nanos, busyNanos));
    if (window.size() > NodeLoad.WINDOW_MILLIS / STEP.toMillis()) {
      window.remove();
    }

    double total = window.stream().mapToLong(Sample::nanos).sum();
    double use = window.stream().mapToDouble(one -> one.use() * one.nanos()).sum() / total;
    Map<PartitionKey, Double> busy = new HashMap<>();
    for (Sample one : window) {
      one.busyNanos().forEach((key, worked) -> busy.merge(key, worked / total, Double::sum));
    }
    List<NodeLoad.Partition> busiest =
        busy.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .filter(one -> isHere.test(one.getKey()))
            .limit(NodeLoad.PARTITIONS_MAX)
            .map(one -> new NodeLoad.Partition(one.getKey(), one.getValue()))
            .toList();
    double sum = busy.values().stream().mapToDouble(Double::doubleValue).sum();
    load = new NodeLoad(processors, Math.clamp(use, 0, 1), sum, busiest);
  }
}
