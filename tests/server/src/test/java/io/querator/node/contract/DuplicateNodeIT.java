package io.querator.node.contract;

import static io.querator.node.contract.InProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.recorded.TextDatabase;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two running nodes with one name.
@Tag("long")
final class DuplicateNodeIT {
  private final List<String> database = TextDatabase.Kind.POSTGRES.fresh().flags();

  @Test
  void namesBothNodesUntilOneIsStopped() throws IOException {
    try (InProcessCluster cluster = new InProcessCluster("a")) {
      cluster.start("a", database);
      cluster.awaitStarted("a");
      TestQueue queue = cluster.queue("a", 4);
      queue.produce("kept");
      for (int start = 0; start < 4; start++) {
        cluster.start("old", "d", withOwnAddress());
        cluster.awaitStarted("old");
        assertThat(cluster.doctor("a")).doesNotContain("duplicate_node");
        cluster.stop("old");
      }

      cluster.start("old", "d", withOwnAddress());
      cluster.awaitStarted("old");
      cluster.start("new", "d", withOwnAddress());

      for (String name : List.of("a", "old", "new")) {
        cluster.awaitDiagnosis(
            name,
            "duplicate_node",
            "Two running nodes are named d",
            cluster.uri("old").getAuthority(),
            cluster.uri("new").getAuthority());
      }
      assertThat(cluster.page("a").path("findings").findValuesAsText("kind"))
          .containsOnlyOnce("duplicate_node")
          .doesNotContain("other_cluster");

      cluster.stop("old");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(cluster.doctor("a")).startsWith("0:"));
      assertThat(TestQueue.payloads(queue.lease(1))).containsExactly("kept");
    }
  }

  private List<String> withOwnAddress() {
    List<String> flags = new ArrayList<>(database);
    flags.add("--cluster-listen=127.0.0.1:" + TestPorts.reserve());
    return flags;
  }
}
