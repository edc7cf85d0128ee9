package io.querator.benchmarks.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.benchmarks.simulation.Costs.Message;
import io.querator.benchmarks.simulation.SimulatedCluster.Phase;
import io.querator.benchmarks.simulation.Simulation.Result;
import io.querator.benchmarks.simulation.WorkerTraffic.Purpose;
import io.querator.cli.shell.Arguments;
import io.querator.cli.text.UsageException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks how the costs of small simulated clusters grow. It asserts only counts and simulated
/// times, which are the same on every machine.
final class SimulationTest {
  private static final Result SMALL = simulate("--nodes=6", "--queues=100", "--rate=1000");
  private static final Result MORE_PARTITIONS = simulate("--nodes=6", "--queues=400");
  private static final Result MORE_NODES = simulate("--nodes=12", "--queues=100", "--rate=1000");

  private static Shape shape(String... arguments) {
    return Arguments.parse(new SimulationFlags(), List.of(arguments)).shape();
  }

  private static Result simulate(String... arguments) {
    return Simulation.run(shape(arguments), _ -> {});
  }

  private static double tableBytes(Phase phase) {
    return phase.costs().traffic(Message.TABLE).bytes();
  }

  @Test
  void anIdleClusterSendsNothingPerPartition() {
    assertThat(tableBytes(MORE_PARTITIONS.rest())).isZero();
    assertThat(tableBytes(MORE_PARTITIONS.afterLoss())).isZero();
    assertThat(MORE_PARTITIONS.rest().costs().traffic().bytes())
        .isPositive()
        .isLessThan(1.05 * SMALL.rest().costs().traffic().bytes());
  }

  @Test
  void idleTrafficGrowsOnlyInProportionToTheNodes() {
    Traffic small = SMALL.rest().costs().traffic();
    Traffic large = MORE_NODES.rest().costs().traffic();

    assertThat(large.calls()).isBetween(small.calls(), 2 * small.calls());
    assertThat(large.bytes()).isBetween(small.bytes(), 2 * small.bytes());
  }

  @Test
  void creatingAQueueCostsTheSameInALargerTable() {
    assertThat(tableBytes(MORE_PARTITIONS.newQueue()))
        .isPositive()
        .isLessThan(1.5 * tableBytes(SMALL.newQueue()))
        .isLessThan(MORE_PARTITIONS.wholeTableBytes());
  }

  @Test
  void onlyOneNodesShareMovesWhenANodeComesOrGoes() {
    long partitions = MORE_PARTITIONS.shape().partitions();
    long shareOfSeven = (partitions + 10) / 7;
    long shareOfSix = (partitions + 10) / 6;

    assertThat(MORE_PARTITIONS.newNode().costs().openings()).isEqualTo(shareOfSeven);
    assertThat(MORE_PARTITIONS.drain().costs().openings()).isEqualTo(shareOfSeven);
    assertThat(MORE_PARTITIONS.loss().costs().openings()).isBetween(shareOfSix, shareOfSix + 1);
  }

  @Test
  void aLostNodesPartitionsAreServedSoonAfterItsHeartbeatTimeout() {
    assertThat(MORE_PARTITIONS.loss().duration())
        .isBetween(Duration.ofSeconds(1), Duration.ofMillis(2_500));
  }

  @Test
  void theTableTakesLessThan80BytesPerPartitionAndLessThan30OnTheNetwork() {
    long partitions = MORE_PARTITIONS.shape().partitions();

    assertThat((long) MORE_PARTITIONS.snapshotBytes()).isLessThan(80 * partitions);
    assertThat((long) MORE_PARTITIONS.wholeTableBytes()).isLessThan(30 * partitions);
  }

  @Test
  void waitingWorkersRepeatTheirInterestInEachOwnerAboutEveryTwoSeconds() {
    Shape shape = MORE_NODES.shape();
    double everyTwoSeconds =
        shape.workersPerQueue()
            * shape.partitions()
            * (Calls.INTEREST_QUEUE_BYTES + Calls.INTEREST_PARTITION_BYTES)
            / 2.0;

    assertThat(MORE_NODES.queues().workers(0))
        .doesNotContainKeys(Purpose.HINTS, Purpose.LEASES)
        .hasEntrySatisfying(
            Purpose.REPEATED_INTEREST,
            traffic ->
                assertThat(traffic.bytes())
                    .isBetween(0.5 * everyTwoSeconds, 1.5 * everyTwoSeconds));
  }

  @Test
  @Tag("long")
  void fiftyNodesRebalance100000PartitionsWithoutSendingTheTableToEachNode() {
    Result full = simulate();
    System.out.println(new Report(full).text());

    for (Phase phase : List.of(full.newNode(), full.drain(), full.loss())) {
      assertThat(phase.duration()).isLessThan(Duration.ofSeconds(10));
      assertThat(tableBytes(phase)).isLessThan(25.0 * full.wholeTableBytes());
    }
  }

  @Test
  void equalOptionsGiveEqualTraffic() {
    Report again = new Report(simulate("--nodes=6", "--queues=100", "--rate=1000"));

    assertThat(again.json().get("per second"))
        .isNotEmpty()
        .isEqualTo(new Report(SMALL).json().get("per second"));
    assertThat(again.text())
        .startsWith("6 nodes, 100 queues, 1,000 partitions")
        .contains("lose a node");
  }

  @Test
  void rejectsMorePartitionsThanAClusterCanHave() {
    assertThatThrownBy(() -> shape("--queues=10000", "--partitions=11"))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("--partitions must be a number from 1 to 10");
  }
}
