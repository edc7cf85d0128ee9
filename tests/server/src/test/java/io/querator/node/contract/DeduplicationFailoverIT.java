package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.Reply;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a new owner knows about the items of an SQS FIFO queue.
@Tag("long")
final class DeduplicationFailoverIT {
  @Test
  void recognizesADuplicateAndLosesOnlyTheTrailWhenTheOwnerIsKilled()
      throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster()) {
      TestQueue queue =
          TestQueue.create(
              cluster.api(), TestServer.freshName(), info -> info.setRequestedPartitions(1));
      cluster.awaitServing(queue, 1);
      var item = AttributesIT.fifo("a", "key").toBuilder().setUnique("1h");
      Reply first = cluster.api().all(Call.QUEUE_PRODUCE, queue.produceRequest().addItems(item));
      QueueLeaseResponse expired =
          cluster.api().ok(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m").setLeaseTimeout("0s"));
      QueueLeaseResponse held =
          cluster.api().ok(Call.QUEUE_LEASE, queue.leaseRequest(1, "1m").setLeaseTimeout("1h"));

      cluster.stop(cluster.owners(queue).values().iterator().next(), "KILL");
      cluster.awaitServing(queue, 1);

      Reply late =
          cluster
              .api()
              .ok(Call.QUEUE_COMPLETE, ExactLeasesIT.late(queue, expired).setPartial(true));
      assertThat(late.getDetailsMap()).containsEntry("ids", expired.getItems(0).getId());
      queue.complete(held);
      Reply again =
          cluster
              .api()
              .all(Call.QUEUE_PRODUCE, queue.produceRequest().addItems(item.setGroup("b")));
      assertThat(again.getDuplicatesList()).containsExactly(0);
      assertThat(again.getIdsList()).isEqualTo(first.getIdsList());
      assertThat(queue.total()).isZero();
    }
  }
}
