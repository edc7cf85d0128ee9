package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.PartitionInfo;
import io.querator.client.message.QueuesRebalanceRequest;
import io.querator.client.message.StorageBackend;
import io.querator.client.message.StorageBackendsListRequest;
import io.querator.client.message.StorageBackendsUpdateRequest;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Traffic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Saved affinities and rebalancing on real databases. The second storage starts with the affinity
/// 0.
@Tag("long")
final class RebalanceIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int PARTITIONS = 12;

  private static void raiseSecondStorage(ApiClient api, double affinity) {
    api.ok(
        Call.STORAGE_BACKENDS_UPDATE,
        StorageBackendsUpdateRequest.newBuilder()
            .setBackend(JobNodes.SECOND_STORAGE)
            .setAffinity(affinity));
  }

  private static List<StorageBackend> backends(ApiClient api) {
    return api.ok(Call.STORAGE_BACKENDS_LIST, StorageBackendsListRequest.getDefaultInstance())
        .getBackendsList();
  }

  private static int rebalance(ApiClient api) {
    return api.ok(Call.QUEUES_REBALANCE, QueuesRebalanceRequest.getDefaultInstance())
        .getPartitionsCreated();
  }

  private static long draining(TestQueue queue) {
    return queue.info().getPartitionsList().stream()
        .map(PartitionInfo::getState)
        .filter("draining"::equals)
        .count();
  }

  @ParameterizedTest
  @EnumSource
  void keepsTheSavedAffinityAcrossARestart(JobNodes.Database database) {
    try (TestServer server = JobNodes.start(database)) {
      TestQueue queue = server.queue(info -> info.setRequestedPartitions(2));
      queue.imported(1, 3);
      raiseSecondStorage(server.api(), 0.5);
      raiseSecondStorage(server.api(), 1);

      server.restart();

      assertThat(backends(server.api()))
          .extracting(StorageBackend::getAffinity)
          .containsExactly(1.0, 1.0);
      assertThat(rebalance(server.api())).isOne();
      await().atMost(PATIENCE).until(() -> draining(queue) == 0);
      assertThat(queue.info().getPartitions(1).getStorageName()).isEqualTo(JobNodes.SECOND_STORAGE);
      assertThat(queue.lease(10).getItemsList()).hasSize(3);
    }
  }

  @Test
  void losesNothingBesideTrafficWhenANodeIsKilled() throws IOException, InterruptedException {
    List<String> flags = new ArrayList<>(JobNodes.storage(1, JobNodes.Database.POSTGRES));
    flags.addAll(List.of("--storages-1-affinity=0", TestCluster.LONG_LEASE));
    try (TestCluster cluster = new TestCluster(_ -> flags)) {
      TestQueue queue = cluster.queue(PARTITIONS);
      Traffic traffic =
          new Traffic(cluster.api(), queue, PARTITIONS, Duration.ofSeconds(10)).start(2);
      try {
        traffic.awaitMore(30);
        raiseSecondStorage(cluster.api("a"), 5);
        for (String node : TestCluster.SEEDS) {
          await()
              .atMost(PATIENCE)
              .until(() -> backends(cluster.api(node)).getLast().getAffinity() == 5);
        }

        // The node that records the moves owns some of them, and is killed at once.
        cluster.takeOut("b");
        assertThat(rebalance(cluster.api("b"))).isEqualTo(10);
        cluster.stop("b", "KILL");

        assertThat(draining(queue)).as("the moves that the failover interrupts").isPositive();
        await().atMost(PATIENCE).until(() -> draining(queue) == 0);
        cluster.awaitServing(queue, PARTITIONS);
        traffic.awaitMore(30);
      } finally {
        traffic.stop();
      }

      traffic.assertNothingLost();
      assertThat(rebalance(cluster.api("c"))).isZero();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            List<StorageBackend> backends = backends(cluster.api("a"));
            assertThat(backends)
                .extracting(StorageBackend::getPartitionsCount)
                .containsExactly(2, 10);
            assertThat(backends)
                .flatExtracting(StorageBackend::getPartitionsList)
                .allMatch(partition -> partition.hasUnleased() && partition.getFailures() == 0);
          });
    }
  }
}
