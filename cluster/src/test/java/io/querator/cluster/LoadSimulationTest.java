package io.querator.cluster;

import static io.querator.cluster.LoadSimulation.A;
import static io.querator.cluster.LoadSimulation.B;
import static io.querator.cluster.LoadSimulation.C;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.PartitionKey;
import io.querator.storage.Seeds;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unless a test says otherwise, three nodes with one processor each have 18 queues of one
/// partition.
@Tag("slow")
final class LoadSimulationTest {
  private static final int HISTORIES = 50;

  private static void simulate(Consumer<LoadSimulation> test) {
    simulate(18, 1, test);
  }

  private static void simulate(int queues, int partitionsEach, Consumer<LoadSimulation> test) {
    Seeds.histories(
        HISTORIES, seed -> test.accept(new LoadSimulation(seed, queues, partitionsEach)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6})
  void spreadsBusyQueuesWithinTwoMinutesAndThenRests(int busy) {
    simulate(cluster -> {
      cluster.busy(A, busy, 2.7 / busy);

      cluster.run(ofMinutes(2));

      assertThat(cluster.throughput()).isGreaterThan(0.9 * 2.7);
      assertThat(List.of(A, B, C)).allMatch(node -> cluster.on(node).size() == 6);
      assertThat(cluster.run(ofMinutes(15))).isZero();
    });
  }

  @Test
  void spreadsManyQueuesOfWhichNoneMattersAlone() {
    simulate(
        150,
        1,
        cluster -> {
          cluster.busy(A, 50, 0.04);

          cluster.run(ofMinutes(5));

          assertThat(cluster.throughput()).isGreaterThan(0.95 * 2);
        });
  }

  @Test
  void givesWorkToAFourthNode() {
    simulate(cluster -> {
      NodeId fourth = new NodeId("d");
      cluster.run(ofMinutes(2));
      cluster.add(fourth, 1);
      cluster.run(ofSeconds(20));
      List.of(A, B, C).forEach(node -> cluster.busy(node, 4, 0.35));

      cluster.run(ofMinutes(4));

      // A saturated node hides its demand, so the fourth node keeps some spare capacity.
      assertThat(cluster.throughput()).isGreaterThan(0.8 * 4);
    });
  }

  @Test
  void relievesSaturatedNodesWhoseBusyQueuesAreSmall() {
    simulate(
        36,
        1,
        cluster -> {
          List.of(A, B).forEach(node -> cluster.busy(node, 12, 0.09));
          cluster.busy(C, 6, 0.09);

          cluster.run(ofMinutes(5));

          assertThat(cluster.throughput()).isGreaterThan(0.95 * 30 * 0.09);
        });
  }

  @Test
  void movesNothingWhileEveryNodeHasSpareCapacity() {
    simulate(cluster -> {
      cluster.busy(A, 6, 0.11);

      assertThat(cluster.run(ofMinutes(15))).isZero();
    });
  }

  @Test
  void ignoresBursts() {
    simulate(cluster -> {
      for (int burst = 0; burst < 15; burst++) {
        cluster.busy(A, 6, 1);
        cluster.run(ofSeconds(cluster.random.nextInt(1, 20)));
        cluster.demands.clear();
        cluster.run(ofSeconds(cluster.random.nextInt(30, 60)));
      }

      assertThat(cluster.swaps).isEmpty();
    });
  }

  @Test
  void followsALoadThatMoves() {
    simulate(LoadSimulationTest::followLoad);
  }

  /// With this seed, a plan is due while the averages still show the load of another node.
  @Test
  void doesNotPlanFromAveragesThatShowTheOldLoad() {
    followLoad(new LoadSimulation(2006256183385402944L, 18, 1));
  }

  private static void followLoad(LoadSimulation cluster) {
    for (NodeId node : List.of(A, B, C, A)) {
      cluster.demands.clear();
      cluster.busy(node, 6, 0.4);

      assertThat(cluster.run(ofMinutes(8))).isLessThanOrEqualTo(6);

      assertThat(cluster.throughput()).isGreaterThan(0.8 * 2.4);
    }
  }

  @Test
  void relievesANodeWhileAnotherHasAPeriodicLoad() {
    simulate(cluster -> {
      int halfPeriodSeconds = cluster.random.nextInt(1, 90);
      cluster.busy(A, 6, 0.3);
      PartitionKey periodic = cluster.on(B).getFirst();

      for (long second = 0; second < 4 * 60; second++) {
        cluster.demands.put(periodic, second / halfPeriodSeconds % 2 * 0.9);
        cluster.run(ofSeconds(1));
      }

      assertThat(cluster.swaps).isNotEmpty();
    });
  }

  @Test
  void relievesANodeAlthoughEveryLoadIsNoisy() {
    simulate(cluster -> {
      List<PartitionKey> busy = cluster.on(A);
      List<PartitionKey> others = List.of(cluster.on(B).getFirst(), cluster.on(C).getFirst());

      for (int second = 0; second < 3 * 60; second += 5) {
        busy.forEach(key -> cluster.demands.put(key, cluster.random.nextDouble(0.6)));
        others.forEach(key -> cluster.demands.put(key, cluster.random.nextDouble(0.7)));
        cluster.run(ofSeconds(5));
      }

      assertThat(cluster.swaps).isNotEmpty();
    });
  }

  @Test
  void spreadsALoadThatArrivesAfterAQuietTime() {
    simulate(cluster -> {
      cluster.run(ofMinutes(11));
      cluster.busy(A, 4, 0.6);
      List.of(B, C).forEach(node -> cluster.busy(node, 1, 0.6));

      cluster.run(ofMinutes(5));

      assertThat(cluster.throughput()).isGreaterThan(0.8 * 3);
    });
  }

  @Test
  void givesALargerNodeMoreWork() {
    simulate(cluster -> {
      cluster.add(C, 4);
      cluster.busy(A, 6, 0.7);

      cluster.run(ofMinutes(5));

      assertThat(cluster.throughput()).isGreaterThan(0.95 * 4.2);
      assertThat(cluster.run(ofMinutes(15))).isZero();
    });
  }

  @Test
  void movesNothingWhileTheDatabaseIsTheLimit() {
    simulate(cluster -> {
      cluster.busy(A, 6, 1);
      cluster.databaseSpeed = 0.1;

      assertThat(cluster.run(ofMinutes(15))).isZero();
    });
  }

  @Test
  void leavesAPartitionThatIsTooBusyForAnyNode() {
    simulate(cluster -> {
      cluster.busy(A, 1, 3);
      PartitionKey busy = cluster.on(A).getFirst();

      assertThat(cluster.run(ofMinutes(15))).isZero();

      assertThat(cluster.on(A)).contains(busy);
    });
  }

  @Test
  void leavesQueuesThatAreOnEveryNode() {
    simulate(
        3,
        6,
        cluster -> {
          cluster.busy(A, 6, 1);

          assertThat(cluster.run(ofMinutes(10))).isZero();
        });
  }

  @Test
  void neverPutsTwoPartitionsOfAQueueOnOneNode() {
    simulate(
        9,
        2,
        cluster -> {
          long before = placesOfQueues(cluster);
          cluster.busy(A, 6, 0.45);

          assertThat(cluster.run(ofMinutes(10))).isPositive();

          assertThat(placesOfQueues(cluster)).isGreaterThanOrEqualTo(before);
        });
  }

  private static long placesOfQueues(LoadSimulation cluster) {
    return cluster.view().partitions().stream()
        .map(one -> one.queue() + " " + one.owner())
        .distinct()
        .count();
  }

  @Test
  void waitsForEveryNodeToReportItsLoad() {
    simulate(cluster -> {
      cluster.busy(A, 6, 1);
      cluster.silent.add(C);
      assertThat(cluster.run(ofMinutes(5))).isZero();

      cluster.silent.clear();

      assertThat(cluster.run(ofMinutes(1))).isPositive();
    });
  }

  @Test
  void comesToRestUnderAnySteadyLoad() {
    simulate(cluster -> {
      cluster.add(B, cluster.random.nextDouble(0.5, 3));
      for (Ownership partition : cluster.view().partitions()) {
        cluster.demands.put(partition.key(), Math.pow(cluster.random.nextDouble(), 5));
      }
      double before = cluster.throughput();

      cluster.run(ofMinutes(20));

      assertThat(cluster.throughput()).isGreaterThanOrEqualTo(0.97 * before);
      assertThat(cluster.run(ofMinutes(20))).isZero();
    });
  }
}
