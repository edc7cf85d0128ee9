package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.InProcessCluster;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.Traffic;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// A [TestCluster] with a queue under checked [Traffic], and the questions that an operator asks.
final class LoadedCluster implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final int PARTITIONS = 6;
  private static final int MANY = 20;

  private final TestCluster nodes;
  private final Traffic traffic;

  LoadedCluster(TestCluster nodes) {
    this.nodes = nodes;
    try {
      TestQueue queue = nodes.queue(PARTITIONS);
      traffic =
          new Traffic(nodes.api(), queue, PARTITIONS, Duration.ofSeconds(5))
              .standalone(nodes.isStandalone())
              .start(2);
    } catch (RuntimeException | AssertionError e) {
      nodes.close();
      throw e;
    }
  }

  TestCluster nodes() {
    return nodes;
  }

  List<String> others(String name) {
    return nodes.names().stream().filter(other -> !other.equals(name)).toList();
  }

  /// Waits until each of `names` sees that exactly these nodes serve all partitions.
  void awaitOwners(Collection<String> names) {
    for (String name : names) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(servingOwners(name)).isEqualTo(Set.copyOf(names)));
    }
    awaitProgress();
  }

  /// Returns nothing unless all partitions are served.
  private Set<String> servingOwners(String asked) {
    JsonNode partitions = nodes.page(asked).path("partitions");
    return partitions.findValuesAsText("state").stream().allMatch("serving"::equals)
        ? Set.copyOf(partitions.findValuesAsText("owner"))
        : Set.of();
  }

  /// Waits until items have been completed in all partitions.
  void awaitProgress() {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int index = partition;
      long before = traffic.completedIn(index);
      await().atMost(PATIENCE).until(() -> traffic.completedIn(index) > before);
    }
    traffic.awaitMore(MANY);
  }

  /// Returns the exit status of `querator doctor`, a colon, and its output.
  String doctor(String asked) {
    return InProcessCluster.doctor(nodes.node(asked).uri(), nodes.folder(asked));
  }

  void awaitDiagnosis(String asked, String... texts) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(doctor(asked)).contains(texts));
  }

  void awaitUnready(String name, String reason) {
    await()
        .atMost(PATIENCE)
        .until(
            () -> nodes.api(name).get("/health/ready"),
            answer -> answer.status() == 503 && answer.text().contains(reason));
  }

  boolean isReady(String name) {
    return nodes.api(name).get("/health/ready").ok();
  }

  /// Waits until all nodes are ready and serve partitions, and none has a finding.
  void awaitHealthy() {
    awaitOwners(nodes.names());
    for (String name : nodes.names()) {
      await().atMost(PATIENCE).until(() -> isReady(name));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(nodes.page(name).path("findings")).isEmpty());
    }
    // These findings would have passed by now, but must not appear in one cluster at all.
    assertThat(nodes.output()).doesNotContain("a node of another cluster", "duplicate_node");
  }

  /// Gives nodes that start from now on this seed list. A standalone node must have stopped.
  void useSeeds(List<String> names) {
    nodes.useSeeds(names);
    traffic.standalone(nodes.isStandalone());
  }

  /// See [Traffic#hang].
  void expectHang() {
    traffic.hang();
  }

  /// Stops a node with SIGSTOP until the others serve its partitions.
  void assertFailsOver(String victim) throws IOException, InterruptedException {
    nodes.takeOut(victim);
    expectHang();
    nodes.node(victim).signal("STOP");
    try {
      for (String name : others(victim)) {
        await()
            .atMost(PATIENCE)
            .untilAsserted(
                () -> assertThat(servingOwners(name)).isNotEmpty().doesNotContain(victim));
      }
      awaitProgress();
    } finally {
      nodes.node(victim).signal("CONT");
    }
    nodes.putBack(victim);
  }

  void restart(String name) throws IOException, InterruptedException {
    assertThat(nodes.stop(name, "TERM")).isZero();
    nodes.start(name);
  }

  /// Ends the traffic, and checks that every acknowledged item is accounted for.
  void assertNothingLost() {
    traffic.stop();
    traffic.assertNothingLost();
  }

  @Override
  public void close() {
    try (nodes) {
      traffic.stop();
    }
  }
}
