package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.contract.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the procedures of docs/operations/cluster.md under load. No Raft folder is deleted by
/// hand, and a failover must work afterwards.
@Tag("long")
final class ClusterProceduresIT {
  private static final String SET_ASIDE = "setting the local Raft log aside";
  private static final String NO_HANDOVER = "not all partitions were handed over";

  @Test
  void growsFromOneNodeToThreeAndThenReplacesAMachine() throws Exception {
    try (LoadedCluster cluster = new LoadedCluster(TestCluster.standalone())) {
      TestCluster nodes = cluster.nodes();
      cluster.awaitProgress();

      nodes.stop("a", "TERM");
      cluster.useSeeds(TestCluster.SEEDS);
      nodes.startAll();
      cluster.awaitHealthy();
      assertThat(nodes.node("a").output()).contains(SET_ASIDE);

      nodes.stop("b", "KILL");
      nodes.wipe("b");
      nodes.start("b");
      cluster.awaitHealthy();

      cluster.assertFailsOver("a");
      cluster.assertNothingLost();
    }
  }

  @Test
  void addsAndRemovesSeedNodesByARollingRestart() throws Exception {
    try (LoadedCluster cluster = new LoadedCluster(new TestCluster())) {
      TestCluster nodes = cluster.nodes();

      cluster.useSeeds(List.of("a", "b", "c", "d", "e"));
      nodes.start("d").start("e");
      cluster.awaitDiagnosis("a", "seeds_differ");
      restartInTurn(cluster, "a", "b", "c");
      cluster.awaitHealthy();

      cluster.useSeeds(TestCluster.SEEDS);
      restartInTurn(cluster, "a", "b", "c");
      nodes.stop("d", "TERM");
      nodes.stop("e", "TERM");
      cluster.awaitHealthy();

      assertThat(nodes.output()).doesNotContain(NO_HANDOVER);
      assertThat(nodes.page("a").path("generation").asLong()).as("no fight").isLessThan(6);
      cluster.assertFailsOver("a");
      cluster.assertNothingLost();
    }
  }

  @Test
  void renamesASeedNodeByARollingRestart() throws Exception {
    try (LoadedCluster cluster = new LoadedCluster(new TestCluster())) {
      TestCluster nodes = cluster.nodes();
      String removed = nodes.leader();
      List<String> kept = cluster.others(removed);

      cluster.useSeeds(List.of(kept.getFirst(), kept.getLast(), "d"));
      nodes.start("d");
      restartInTurn(cluster, kept.getFirst(), kept.getLast());
      nodes.stop(removed, "TERM");

      cluster.awaitHealthy();
      assertThat(nodes.output()).doesNotContain(NO_HANDOVER);
      assertThat(nodes.page("d").path("generation").asLong()).as("no fight").isLessThan(4);
      cluster.assertFailsOver(kept.getFirst());
      cluster.assertNothingLost();
    }
  }

  @Test
  void aSeedNodeDiscardsItsLogIfTheOthersHaveLostTheirs() throws Exception {
    try (LoadedCluster cluster = new LoadedCluster(new TestCluster())) {
      TestCluster nodes = cluster.nodes();
      nodes.killAll();
      for (String name : List.of("a", "b")) {
        nodes.wipe(name);
        nodes.startOne(name);
      }
      List.of("a", "b").forEach(nodes::awaitReady);
      cluster.awaitOwners(List.of("a", "b"));
      long generation = nodes.page("a").path("generation").asLong();

      nodes.start("c");

      cluster.awaitHealthy();
      assertThat(nodes.node("c").output()).contains(SET_ASIDE, "have begun another log");
      assertThat(nodes.page("c").path("generation").asLong()).isEqualTo(generation);
      cluster.assertFailsOver("a");
      cluster.assertNothingLost();
    }
  }

  private static void restartInTurn(LoadedCluster cluster, String... names) throws Exception {
    for (String name : names) {
      cluster.restart(name);
      cluster.awaitProgress();
    }
  }
}
