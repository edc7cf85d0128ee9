package io.querator.chaos.diagnosis;

import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Decides when to record a [Diagnosis]. A run without a long outage, a lasting fault or a mistake
/// records none, and starts no process for it. Safe for use by many threads.
public final class Examiner {
  private static final String PAGING_METRIC = "cluster_partitions_not_serving";
  private static final long POLL_MILLIS = 500;

  /// The pause between two diagnoses of one outage.
  private static final long REPEAT_MILLIS = 15_000;

  /// How long the cluster may still report a problem after its repair.
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  /// A single diagnosis can meet a new queue, whose partition is not served for a moment.
  private static final int REPAIR_ATTEMPTS_MIN = 4;

  private static final int METRIC_ATTEMPTS = 5;

  private final Cluster cluster;
  private final Path jar;
  private final History history;
  private final LongSupplier clock;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean outageExamined;

  /// @param clock nanoseconds since the run began
  public Examiner(Cluster cluster, Path jar, History history, LongSupplier clock) {
    this.cluster = cluster;
    this.jar = jar;
    this.history = history;
    this.clock = clock;
  }

  /// Records the diagnoses of long outages, until `end` opens.
  public void watch(Outages outages, CountDownLatch end) throws IOException, InterruptedException {
    while (!end.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      Optional<Diagnosis> diagnosis = outages.isDiagnosisDue() ? examine(false) : Optional.empty();
      if (diagnosis.isPresent()) {
        history.add(diagnosis.get());
        outageExamined = true;
        boolean _ = end.await(REPEAT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /// Records a diagnosis of each running node, because an operator may ask any of them.
  public void examineEachNode() throws IOException, InterruptedException {
    for (String node : cluster.living()) {
      examine(node, false).ifPresent(history::add);
    }
  }

  /// Whether the diagnosis of an outage has been recorded since the last [#examineRepair].
  public boolean hasExaminedAnOutage() {
    return outageExamined;
  }

  /// Records the first diagnosis that reports nothing, or else one that began after the time for
  /// the recovery. Call this only while no fault is active.
  public void examineRepair() throws IOException, InterruptedException {
    long deadline = clock.getAsLong() + RECOVERY.toNanos();
    Diagnosis diagnosis;
    int attempts = 0;
    do {
      attempts++;
      diagnosis = examine(true).orElseThrow(() -> new IllegalStateException("no node is running"));
    } while (!diagnosis.reportsNothing()
        && (diagnosis.span().start() < deadline || attempts < REPAIR_ATTEMPTS_MIN));
    history.add(diagnosis);
    outageExamined = false;
  }

  /// Asks the nodes in turn, because each of them must know the problems of the whole cluster.
  ///
  /// @return empty if no node is running
  private Optional<Diagnosis> examine(boolean healed) throws IOException, InterruptedException {
    List<String> nodes = new ArrayList<>(cluster.living());
    Collections.rotate(nodes, turn.getAndIncrement());
    for (String node : nodes) {
      Optional<Diagnosis> diagnosis = examine(node, healed);
      if (diagnosis.isPresent()) {
        return diagnosis;
      }
    }
    return Optional.empty();
  }

  /// @return empty if the node is not running, or is still starting
  private Optional<Diagnosis> examine(String node, boolean healed)
      throws IOException, InterruptedException {
    Optional<URI> uri = cluster.uri(node);
    if (uri.isEmpty()) {
      return Optional.empty();
    }
    long start = clock.getAsLong();
    Doctor doctor = Doctor.run(jar, uri.get());
    long notServing = notServing();
    List<String> owners = owners(node);
    return Optional.of(
        new Diagnosis(
            new Span(start, clock.getAsLong()),
            node,
            healed,
            doctor.status(),
            doctor.problems(),
            notServing,
            doctor.alerts(),
            cluster.seeds(),
            owners));
  }

  /// The nodes that own partitions according to `node`, or none if it does not answer.
  private List<String> owners(String node) throws InterruptedException {
    return cluster.page(node).stream()
        .flatMap(page -> page.path("partitions").valueStream())
        .filter(partition -> partition.hasNonNull("owner"))
        .map(partition -> partition.path("owner").asText())
        .distinct()
        .toList();
  }

  /// The maximum over the nodes that answer, as in the alert that the manual recommends.
  private long notServing() throws InterruptedException {
    long highest = 0;
    for (String node : cluster.living()) {
      OptionalLong value = OptionalLong.empty();
      for (int attempt = 0; attempt < METRIC_ATTEMPTS && value.isEmpty(); attempt++) {
        value = cluster.metric(node, PAGING_METRIC);
      }
      highest = Math.max(highest, value.orElse(0));
    }
    return highest;
  }
}
