package io.querator.benchmarks.simulation;

import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand.Drain;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.cluster.OwnershipList;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// A leader and its nodes, and the things that can happen to them. Each method runs until the
/// cluster has dealt with the event, and checks the result.
final class SimulatedCluster {
  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration PHASE_MAX = Duration.ofMinutes(15);

  /// The nodes start within this time of each other.
  private static final Duration START_SPREAD = Duration.ofMillis(150);

  private final Environment environment = new Environment();
  private final SimulatedLeader leader = new SimulatedLeader(environment);
  private final SplittableRandom random;
  private final List<PartitionDefinition> catalogue = new ArrayList<>();
  private final List<SimulatedNode> running = new ArrayList<>();

  /// The running nodes that are not draining.
  private final List<SimulatedNode> owners = new ArrayList<>();

  private int started;

  /// A period of the simulation.
  record Phase(Duration duration, Costs costs) {}

  SimulatedCluster(SplittableRandom random) {
    this.random = random;
  }

  /// Starts all nodes at once, with an empty table.
  Phase start(Shape shape) {
    for (int i = 0; i < shape.nodes(); i++) {
      startNode();
    }
    until(() -> leader.view().members().size() == shape.nodes());
    for (int i = 0; i < shape.queues(); i++) {
      addToCatalogue(shape.partitionsPerQueue());
    }
    leader.define(catalogue);
    return settle();
  }

  /// Lets time pass until the table is at rest.
  void awaitRest() {
    until(leader::isAtRest);
  }

  Phase idle(Duration time) {
    environment.takeCosts();
    environment.time.advance(time);
    return new Phase(time, environment.takeCosts());
  }

  Phase createQueue(int partitions) {
    environment.takeCosts();
    addToCatalogue(partitions);
    leader.define(catalogue);
    return settle();
  }

  Phase addNode() {
    environment.takeCosts();
    startNode();
    return settle();
  }

  Phase drainNode() {
    environment.takeCosts();
    leader.submit(new Drain(owners.removeLast().id(), true));
    return settle();
  }

  /// Makes a node hang, which takes longer to detect than a process that has ended.
  Phase loseNode() {
    environment.takeCosts();
    SimulatedNode lost = owners.removeLast();
    running.remove(lost);
    lost.hang();
    return settle();
  }

  SimulatedLeader leader() {
    return leader;
  }

  private void startNode() {
    SimulatedNode node = new SimulatedNode(environment, leader, started++);
    running.add(node);
    owners.add(node);
    environment.time.after(
        Duration.ofNanos(random.nextLong(START_SPREAD.toNanos())), node::sendHeartbeats);
  }

  private void addToCatalogue(int partitions) {
    long queue = random.nextLong();
    for (int i = 0; i < partitions; i++) {
      PartitionKey key = i == 0 ? new PartitionKey(queue) : PartitionKey.random(random);
      catalogue.add(new PartitionDefinition(key, queue));
      environment.stoppedServing(key);
    }
  }

  private Phase settle() {
    Duration duration = until(() -> environment.isAllServed() && isBalanced() && isAgreed());
    OwnershipList table = leader.view().partitions();
    for (SimulatedNode node : running) {
      if (!node.view().partitions().equals(table)
          || !node.open().stream().allMatch(key -> isOwnedBy(node, table, key))) {
        throw new IllegalStateException(node.id() + " disagrees with the leader's table");
      }
    }
    return new Phase(duration, environment.takeCosts());
  }

  private static boolean isOwnedBy(SimulatedNode node, OwnershipList table, PartitionKey key) {
    Ownership entry = table.find(key);
    return entry != null && node.id().equals(entry.owner());
  }

  private boolean isBalanced() {
    IntSummaryStatistics counts =
        owners.stream().mapToInt(node -> node.open().size()).summaryStatistics();
    return counts.getSum() == catalogue.size() && counts.getMax() - counts.getMin() <= 1;
  }

  /// Returns whether the leader and all nodes know that every partition is served.
  private boolean isAgreed() {
    OwnershipList table = leader.view().partitions();
    return running.stream()
            .allMatch(node -> node.view().partitions().fingerprint() == table.fingerprint())
        && table.stream().allMatch(entry -> entry.state() == Ownership.State.SERVING);
  }

  /// Returns the simulated time that it took.
  private Duration until(BooleanSupplier condition) {
    Duration passed = Duration.ZERO;
    while (!condition.getAsBoolean()) {
      if (passed.compareTo(PHASE_MAX) >= 0) {
        throw new IllegalStateException("the simulated cluster did not settle in " + PHASE_MAX);
      }
      environment.time.advance(STEP);
      passed = passed.plus(STEP);
    }
    return passed;
  }
}
