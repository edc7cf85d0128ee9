package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.chaos.cluster.Cluster;
import io.querator.client.message.QueuePartition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What happens to a cluster, while all SDKs work on it side by side.
@Order(4)
@ExtendWith(Nodes.Shared.class)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("long")
final class ClusterScenariosIT {
  private static final String KILLS = "querator.sdk.kills";
  private static final Duration BETWEEN_KILLS = Duration.ofSeconds(20);

  private final Map<Sdk, Load> loads = new EnumMap<>(Sdk.class);
  private final Nodes nodes;
  private final Cluster cluster;

  ClusterScenariosIT(Nodes nodes) {
    this.nodes = nodes;
    cluster = nodes.cluster();
  }

  @AfterEach
  void endLoads() {
    loads.values().forEach(Load::close);
  }

  @TestFactory
  Stream<DynamicTest> doesEachItemOnceThroughAKillAMoveAndADrain() throws Exception {
    begin(Duration.ofSeconds(1));

    cluster.kill("n1");
    awaitPartitions(partition -> !partition.getNode().equals("n1"));
    cluster.start("n1");

    for (Load load : loads.values()) {
      load.queue().partitions().stream()
          .filter(partition -> partition.getStorage().equals("first"))
          .forEach(partition -> load.queue().move(partition.getPartition(), "second"));
    }
    awaitPartitions(partition -> partition.getStorage().equals("second"));

    cluster.drain("n2");
    awaitPartitions(partition -> !partition.getNode().equals("n2"));
    cluster.undrain("n2");

    return verdicts();
  }

  /// With every fifth node the workers are killed, too. Some jobs take longer than their lease.
  @TestFactory
  Stream<DynamicTest> losesNothingWhileNodesAreKilled() throws Exception {
    begin(Duration.ofSeconds(25));
    Instant began = Instant.now();

    for (int kill = 1; kill <= Integer.getInteger(KILLS, 5); kill++) {
      String node = Nodes.NAMES.get(kill % Nodes.NAMES.size());
      cluster.kill(node);
      awaitPartitions(partition -> !partition.getNode().equals(node));
      cluster.start(node);
      if (kill % 5 == 0) {
        for (Load load : loads.values()) {
          load.replaceWorker();
        }
      }
      await().until(Instant::now, began.plus(BETWEEN_KILLS.multipliedBy(kill))::isBefore);
      System.out.printf("%d nodes killed in %d s%n", kill, began.until(Instant.now()).toSeconds());
    }

    return verdicts();
  }

  private void begin(Duration slowJob) throws IOException, InterruptedException {
    for (Sdk sdk : Sdk.inOneProcess()) {
      if (sdk.isPresent()) {
        loads.put(sdk, new Load(sdk, nodes, slowJob));
      }
    }
    awaitProgress();
  }

  /// Until all are served as `wanted`, and all SDKs go on.
  private void awaitPartitions(Predicate<QueuePartition> wanted) {
    for (Load load : loads.values()) {
      await()
          .until(
              load.queue()::partitions,
              all -> all.stream().allMatch(wanted.and(one -> !one.getNotServed())));
    }
    awaitProgress();
  }

  private void awaitProgress() {
    List<Callable<Boolean>> conditions = loads.values().stream().map(Load::progress).toList();
    conditions.forEach(condition -> await().until(condition));
  }

  private Stream<DynamicTest> verdicts() {
    loads.values().forEach(Load::stopFeeding);
    return DynamicTest.stream(
        Sdk.inOneProcess().stream(),
        Sdk::name,
        sdk -> {
          assumeTrue(sdk.isPresent(), "its language is not installed");
          System.out.println(Objects.requireNonNull(loads.get(sdk)).verify());
        });
  }
}
