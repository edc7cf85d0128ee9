package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueLeaseResponse;
import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three nodes of this build start on the database and the Raft folders of a stopped cluster.
final class RecordedClusterIT {
  /// Its table still lists members that are too old to share a cluster with this build.
  private static final RecordedCluster TOO_OLD = new RecordedCluster("0.7.0");

  static List<RecordedCluster> others() throws IOException {
    return RecordedCluster.all().stream().filter(one -> !one.equals(TOO_OLD)).toList();
  }

  @Test
  void skipsAReleaseAfterAFullStop() throws IOException {
    continuesWithTheTableAndTheItems(TOO_OLD);
  }

  @ParameterizedTest
  @MethodSource("others")
  @Tag("long")
  void continuesWithTheTableAndTheItems(RecordedCluster recorded) throws IOException {
    TextDatabase database = TextDatabase.Kind.POSTGRES.fresh();
    try (TestCluster cluster = TestCluster.stopped(NodeProcess.JAR, Map.of(), database.flags())) {
      List<String> history = recorded.restore(cluster, database);
      assertThat(history).hasSizeGreaterThan(1);

      cluster.startAll();

      TestQueue queue = new TestQueue(cluster.api(), RecordedCluster.QUEUE);
      cluster.awaitServing(queue, RecordedCluster.PARTITIONS);
      for (String node : TestCluster.SEEDS) {
        assertThat(RecordedCluster.history(cluster.page(node)))
            .startsWith(history.toArray(String[]::new));
        assertThat(cluster.folder(node).resolve("raft/previous")).doesNotExist();
      }
      assertThat(cluster.output()).doesNotContain("cannot decode");
      assertThat(queue.total()).isEqualTo(RecordedCluster.PAYLOADS.size());
      assertThat(work(queue)).containsExactlyInAnyOrderElementsOf(RecordedCluster.PAYLOADS);
    }
  }

  private static List<String> work(TestQueue queue) {
    List<String> payloads = new ArrayList<>();
    while (payloads.size() < RecordedCluster.PAYLOADS.size()) {
      QueueLeaseResponse leased = queue.lease(RecordedCluster.PAYLOADS.size());
      payloads.addAll(TestQueue.payloads(leased));
      queue.complete(leased);
    }
    return payloads;
  }
}
