package io.querator.benchmarks.scale;

import io.querator.benchmarks.harness.NodeGroup;
import io.querator.benchmarks.harness.Scrape;
import io.querator.benchmarks.scale.ScaleOptions.Workload;
import io.querator.benchmarks.scale.ThroughputReport.Rate;
import io.querator.benchmarks.scale.Usage.Counters;
import io.querator.cli.bench.Options.Timing;
import io.querator.cli.process.ChildNode;
import io.querator.cli.process.MetricsPage;
import io.querator.cli.process.ThreadSwitches;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Puts one workload on some clusters, and measures what each of them uses.
final class Run implements AutoCloseable {
  /// A load runs for this long before it is measured, so that the queue has its usual backlog, and
  /// the load that was paused for it has finished its calls.
  private static final Duration SETTLE = Duration.ofMillis(400);

  /// After a pause, nodes exchange more reports until they have learned that all of them have
  /// workers again.
  private static final Duration SETTLE_REPORTS = Duration.ofSeconds(6);

  /// How long commits and calls are counted.
  private static final Duration COUNTED = Duration.ofSeconds(5);

  /// Within this time, nodes finish what the last load has left to do.
  private static final Duration SETTLE_IDLE = Duration.ofSeconds(4);

  private static final double NANOS_PER_SECOND = 1e9;
  private static final Duration POLL = Duration.ofMillis(50);

  private final List<Loaded> loaded = new ArrayList<>();
  private final Map<Cluster, Usage> usages = new HashMap<>();
  private final Map<Cluster, List<Rate>> rates = new HashMap<>();
  private final Map<Cluster, Double> idleCores;

  private Run(Map<Cluster, Double> idleCores) {
    this.idleCores = idleCores;
  }

  /// The state of a cluster's processes at one moment.
  private record Reading(long nanos, long items, long cpuNanos, List<ThreadSwitches> switches) {}

  private record Loaded(Cluster cluster, Traffic traffic) {
    Counters counters() throws IOException {
      List<MetricsPage> pages = new ArrayList<>();
      for (ChildNode node : cluster.nodes()) {
        pages.add(Scrape.of(node.uri()));
      }
      return Counters.of(pages, System.nanoTime());
    }

    void awaitMoreItemsThan(long items) throws InterruptedException {
      while (traffic.items() <= items) {
        traffic.pass(POLL);
      }
    }

    Reading read() {
      List<ThreadSwitches> switches =
          cluster.nodes().stream()
              .map(node ->
                  ThreadSwitches.of(node.pid()).orElseThrow(() -> NodeGroup.unreadable(node)))
              .toList();
      return new Reading(System.nanoTime(), traffic.items(), cpuNanos(cluster), switches);
    }
  }

  /// Returns how many cores each cluster uses without load, for heartbeats and other timers.
  static Map<Cluster, Double> measureIdle(List<Cluster> clusters, Duration time)
      throws InterruptedException {
    // The work that the last load has left behind must not count as idle cost.
    Thread.sleep(SETTLE_IDLE);
    long begunNanos = System.nanoTime();
    Map<Cluster, Double> cores = new HashMap<>();
    clusters.forEach(cluster -> cores.put(cluster, (double) cpuNanos(cluster)));
    // This is the interval that is measured.
    Thread.sleep(time);
    long nanos = System.nanoTime() - begunNanos;
    cores.replaceAll((cluster, before) -> (cpuNanos(cluster) - before) / nanos);
    return cores;
  }

  /// Loads all clusters at the same time, without measuring anything.
  static void warmUp(List<Cluster> clusters, Workload workload, Duration time)
      throws InterruptedException {
    try (Run run = new Run(Map.of())) {
      run.start(clusters, workload).getFirst().traffic().pass(time);
      run.drain();
    }
  }

  /// Measures what an item costs each cluster, while the groups take turns.
  ///
  /// @param idleCores the result of [#measureIdle]; a cluster that it lacks counts with 0
  static Map<Cluster, Usage> measure(
      List<List<Cluster>> groups, Workload workload, Timing timing, Map<Cluster, Double> idleCores)
      throws InterruptedException {
    try (Run run = new Run(idleCores)) {
      for (List<Loaded> group : run.alternate(groups, workload, timing)) {
        group.forEach(one -> one.traffic().pause().end());
        run.count(group);
        group.forEach(one -> one.traffic().pause().begin());
      }
      run.drain();
      return Map.copyOf(run.usages);
    }
  }

  /// Measures the throughput of each cluster in each run, while the clusters take turns.
  static Map<Cluster, List<Rate>> rates(List<Cluster> clusters, Workload workload, Timing timing)
      throws InterruptedException {
    try (Run run = new Run(Map.of())) {
      run.alternate(clusters.stream().map(List::of).toList(), workload, timing);
      run.drain();
      return Map.copyOf(run.rates);
    }
  }

  /// Loads one group of clusters at a time, while the loads of the other groups are paused.
  ///
  /// The speed of a virtual machine changes from one second to the next. The groups therefore take
  /// many short turns, in an order that is reversed in every run.
  ///
  /// @return the loads of the groups, which are all paused
  private List<List<Loaded>> alternate(List<List<Cluster>> groups, Workload workload, Timing timing)
      throws InterruptedException {
    List<List<Loaded>> turns = new ArrayList<>();
    for (List<Cluster> group : groups) {
      List<Loaded> started = start(group, workload);
      started.getFirst().traffic().pass(SETTLE);
      started.forEach(one -> one.traffic().pause().begin());
      turns.add(started);
    }
    for (int i = 0; i < timing.runs(); i++) {
      for (List<Loaded> group : i % 2 == 0 ? turns : turns.reversed()) {
        group.forEach(one -> one.traffic().pause().end());
        time(group, timing.measured());
        group.forEach(one -> one.traffic().pause().begin());
      }
    }
    return turns;
  }

  /// Starts the loads, and waits until each of them has completed an item.
  private List<Loaded> start(List<Cluster> clusters, Workload workload)
      throws InterruptedException {
    int first = loaded.size();
    clusters.forEach(one -> loaded.add(new Loaded(one, Traffic.start(one, workload))));
    List<Loaded> started = List.copyOf(loaded.subList(first, loaded.size()));
    for (Loaded one : started) {
      one.awaitMoreItemsThan(0);
    }
    return started;
  }

  /// Counts commits and calls. This takes a turn of its own, because reading the counters takes CPU
  /// time, and because heartbeats are also counted during a pause.
  private void count(List<Loaded> group) throws InterruptedException {
    group.getFirst().traffic().pass(SETTLE_REPORTS);
    List<Counters> before = Concurrently.map(group, Loaded::counters);
    pass(group, COUNTED);
    List<Counters> after = Concurrently.map(group, Loaded::counters);
    for (int i = 0; i < group.size(); i++) {
      add(group.get(i), new Usage(0, 0, 0, 0, after.get(i).since(before.get(i)), 0));
    }
  }

  /// Measures CPU time and thread switches. Each step ends on all clusters before the next one
  /// begins, so that all of them are measured under the same load on the machine.
  private void time(List<Loaded> group, Duration time) throws InterruptedException {
    group.getFirst().traffic().pass(SETTLE);
    List<Reading> before = Concurrently.map(group, Loaded::read);
    pass(group, time);
    List<Reading> after = Concurrently.map(group, Loaded::read);
    for (int i = 0; i < group.size(); i++) {
      double idle = idleCores.getOrDefault(group.get(i).cluster(), 0.0);
      Usage usage = usage(before.get(i), after.get(i), idle);
      add(group.get(i), usage);
      long nanos = after.get(i).nanos() - before.get(i).nanos();
      rates
          .computeIfAbsent(group.get(i).cluster(), _ -> new ArrayList<>())
          .add(
              new Rate(
                  usage.items() * NANOS_PER_SECOND / nanos, (double) usage.cpuNanos() / nanos));
    }
  }

  /// Waits for `time`, and until each load has completed an item. Without items there is no cost
  /// per item.
  private static void pass(List<Loaded> group, Duration time) throws InterruptedException {
    List<Long> before = group.stream().map(one -> one.traffic().items()).toList();
    group.getFirst().traffic().pass(time);
    for (int i = 0; i < group.size(); i++) {
      group.get(i).awaitMoreItemsThan(before.get(i));
    }
  }

  private void drain() throws InterruptedException {
    List<Long> repeated = Concurrently.map(loaded, one -> one.traffic().drain());
    for (int i = 0; i < loaded.size(); i++) {
      add(loaded.get(i), new Usage(0, 0, 0, 0, Counters.NONE, repeated.get(i)));
    }
  }

  private void add(Loaded one, Usage usage) {
    usages.merge(one.cluster(), usage, Usage::plus);
  }

  private static Usage usage(Reading before, Reading after, double idleCores) {
    long switches = 0;
    for (int node = 0; node < after.switches().size(); node++) {
      switches += after.switches().get(node).since(before.switches().get(node));
    }
    return new Usage(
        after.items() - before.items(),
        after.cpuNanos() - before.cpuNanos(),
        Math.round(idleCores * (after.nanos() - before.nanos())),
        switches,
        Counters.NONE,
        0);
  }

  private static long cpuNanos(Cluster cluster) {
    return cluster.group().cpuNanos().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public void close() {
    loaded.forEach(one -> one.traffic().close());
  }
}
