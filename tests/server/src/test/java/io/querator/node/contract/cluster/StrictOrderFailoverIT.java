package io.querator.node.contract.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `strict_order` in a cluster whose nodes die.
@Tag("long")
final class StrictOrderFailoverIT {
  @Test
  void aGroupStaysBlockedAfterAFailover() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(_ -> List.of(TestCluster.LONG_LEASE))) {
      TestQueue queue =
          TestQueue.create(
              cluster.api(), "events", info -> info.setStrictOrder(true).setRetryDelayMax("1s"));
      cluster.awaitServing(queue, 1);
      for (String payload : List.of("first", "second")) {
        queue.produce(TestQueue.item(payload).toBuilder().setGroup("g").build());
      }
      queue.retry(TestQueue.retried(queue.leaseOne().getId()).setDead(true));

      cluster.stop(requireNonNull(cluster.owners(queue).get(0)), "KILL");
      cluster.awaitServing(queue, 1);

      var explain = QueueExplainRequest.newBuilder().setQueueName(queue.name());
      await()
          .until(() ->
              cluster.api().all(Call.QUEUE_EXPLAIN, explain).getFigures().getBlockedGroups() == 1);
      QueueLeaseResponse leased = queue.lease(10);
      assertThat(TestQueue.payloads(leased)).containsExactly("first");
    }
  }
}
