package io.querator.node.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesListRequest;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import org.junit.jupiter.api.Test;

/// The Java client's two ways to delete a queue.
final class DeleteEmptyQueueIT {
  @Test
  void refusesAQueueWithItemsUnlessItIsForced() {
    try (TestServer server = TestServer.start();
        QueratorClient client = server.client()) {
      TestQueue empty = server.queue();
      TestQueue used = server.queue();
      used.produce("a");

      client.deleteEmptyQueue(empty.name());
      assertThatThrownBy(() -> client.deleteEmptyQueue(used.name()))
          .isInstanceOfSatisfying(QueratorException.class, e -> assertThat(e.code()).isEqualTo(400))
          .hasMessageContaining("force");
      assertThat(used.total()).isEqualTo(1);

      client.deleteQueue(
          QueuesDeleteRequest.newBuilder().setQueueName(used.name()).setForce(true).build());
      assertThat(client.listQueues(QueuesListRequest.getDefaultInstance()).getItemsList())
          .isEmpty();
    }
  }
}
