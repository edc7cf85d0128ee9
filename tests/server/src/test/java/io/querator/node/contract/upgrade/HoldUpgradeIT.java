package io.querator.node.contract.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.node.NodeProcess;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.recorded.Release;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Previous release: its nodes do not end their holds when a queue is resumed.
@Tag("long")
final class HoldUpgradeIT {
  @Test
  void aResumeEndsTheHoldsOfUpgradedNodesAndWarnsOfTheOthers()
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(NodeProcess.JAR, Map.of(), TestCluster.LONG_LEASE)) {
      assertThat(cluster.stop("c", "TERM")).isZero();
      cluster.install(Release.LAST.jar());
      cluster.start("c");
      TestQueue queue = cluster.queue(3);
      cluster.awaitSpread(queue, 3);
      for (int partition = 0; partition < 3; partition++) {
        hold(cluster, queue, partition);
      }

      Reply reply =
          cluster
              .api("a")
              .all(Call.QUEUE_RESUME, QueueResumeRequest.newBuilder().setQueueName(queue.name()));

      assertThat(reply.getWarningsList()).singleElement().asString().contains("older than 0.9.0");
      Map<Integer, String> owners = cluster.owners(queue);
      assertThat(List.of(queue.lease(1), queue.lease(1)))
          .map(leased -> owners.get(leased.getPartition()))
          .containsExactlyInAnyOrder("a", "b");
    }
  }

  /// Adds an item to the partition, and releases it with a hold.
  private static void hold(TestCluster cluster, TestQueue queue, int partition) {
    cluster
        .api()
        .ok(
            Call.STORAGE_ITEMS_IMPORT,
            StorageItemsImportRequest.newBuilder()
                .setQueueName(queue.name())
                .setPartition(partition)
                .addItems(StorageItem.newBuilder().setKind("job")));
    cluster
        .api()
        .ok(
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder()
                .setQueueName(queue.name())
                .setPartition(partition)
                .addIds(queue.leaseOne().getId())
                .setHold("1h"));
  }
}
