package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.node.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Real nodes of version 0.1.0 before, beside and after those of this build.
@EnabledIfSystemProperty(
    named = ReleasedVersionIT.JAR,
    matches = ".+",
    disabledReason = "needs a build of the release, see CONTRIBUTING.md")
final class ReleasedVersionIT {
  static final String JAR = "querator.released.jar";

  private static final int PARTITIONS = 3;
  private static final int MANY = 100;

  private final Path released = Path.of(System.getProperty(JAR, "")).toAbsolutePath();

  private static TestCluster cluster(Path jar, String... flags) throws IOException {
    return new TestCluster(jar, (_, url) -> url, _ -> List.of(flags));
  }

  private static void replaceAll(TestCluster cluster, Path jar)
      throws IOException, InterruptedException {
    cluster.killAll();
    cluster.install(jar);
    cluster.startAll();
  }

  /// In a private network, without settings of access.
  @Test
  void isUpgradedNodeByNodeUnderLoad() throws IOException, InterruptedException {
    try (TestCluster cluster = cluster(released, TestCluster.LONG_LEASE, "--listen=0.0.0.0:0")) {
      TestQueue queue = cluster.queue(PARTITIONS);
      Traffic traffic =
          new Traffic(cluster.api(), queue, PARTITIONS, Duration.ofSeconds(10)).start(2);
      cluster.install(NodeProcess.JAR);
      QueueNextRequest.Builder next = QueueNextRequest.newBuilder().setQueueName(queue.name());
      try {
        for (String name : cluster.names()) {
          traffic.awaitMore(MANY);
          assertThat(cluster.stop(name, "TERM")).isZero();
          cluster.start(name);
          assertThat(cluster.node(name).output()).contains("access.mode");
          assertThat(cluster.api(name).refused(Call.QUEUE_NEXT, next).getMessage())
              .endsWith(name.equals("c") ? "client id; cannot be empty" : "is too old");
        }
        traffic.awaitMore(MANY);
      } finally {
        traffic.stop();
      }
      traffic.assertNothingLost();
    }
  }

  @Test
  void losesNoItemOfAPartitionWithStrandsHoldsAndClears() throws IOException, InterruptedException {
    try (TestCluster cluster = cluster(NodeProcess.JAR, TestCluster.LONG_LEASE)) {
      TestQueue queue = TestQueue.create(cluster.api(), "flow", info -> info.setLeaseTimeout("1h"));
      queue.produce(grouped("cleared"));
      cluster
          .api()
          .ok(Call.QUEUE_CLEAR, QueueClearRequest.newBuilder().setQueueName("flow").setQueue(true));
      await().until(() -> queue.total() == 0);
      List.of("a-held", "a-behind", "b-leased").forEach(payload -> queue.produce(grouped(payload)));
      queue.retry(TestQueue.retried(queue.lease(2).getItems(0).getId()));
      queue.produce(queue.ranked("1-urgent", "3-plain"));

      replaceAll(cluster, released);
      QueueLeaseResponse plain = queue.lease(10);
      queue.complete(plain);
      List<String> kept = TestQueue.payloads(queue.scheduled());
      replaceAll(cluster, NodeProcess.JAR);

      assertThat(TestQueue.payloads(plain)).containsExactly("3-plain");
      assertThat(kept).contains("a-held", "a-behind", "b-leased", "1-urgent");
      assertThat(TestQueue.payloads(queue.items()))
          .containsExactlyInAnyOrder("a-held", "a-behind", "b-leased", "1-urgent");
    }
  }

  /// The first letter is the group.
  private static QueueProduceItem grouped(String payload) {
    return TestQueue.item(payload).toBuilder().setGroup(payload.substring(0, 1)).build();
  }

  @Test
  void doesNotOpenWhatKeysProtect() throws IOException, InterruptedException {
    try (TestCluster cluster = cluster(NodeProcess.JAR)) {
      cluster.stop("a", "TERM");
      cluster.start("a", "--access-mode=keys").stop("a", "TERM");

      cluster.install(released);
      cluster.startOne("a");

      assertThat(cluster.node("a").awaitEnd()).isNotZero();
      assertThat(cluster.node("a").output()).contains("which needs at least version");
    }
  }
}
