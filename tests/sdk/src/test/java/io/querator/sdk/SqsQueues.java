package io.querator.sdk;

import static io.querator.sdk.Patience.await;

import io.querator.client.ClientSettings;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueuePartition;
import io.querator.client.message.QueuesDeleteRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/// Inspects and changes the queues that SQS clients have created, through the native API. Such a
/// queue has one partition.
final class SqsQueues implements AutoCloseable {
  private final QueratorClient client;

  SqsQueues(URI node) {
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(node)).apiKey(SqsGuide.ADMIN_KEY).build());
  }

  /// Whether no message is visible or in flight.
  boolean isEmpty(String queue) {
    QueuePartition partition = servedPartition(queue);
    return partition.getWaiting() + partition.getLeased() == 0;
  }

  String owner(String queue) {
    return servedPartition(queue).getNode();
  }

  private QueuePartition servedPartition(String queue) {
    QueueExplainRequest request = QueueExplainRequest.newBuilder().setQueueName(queue).build();
    return await()
        .until(() -> client.explain(request).getPartitions(0), found -> !found.getNotServed());
  }

  void setVisibilityTimeout(String queue, Duration timeout) {
    client.updateQueue(queue, info -> info.setLeaseTimeout(GoDuration.format(timeout)));
  }

  void delete(String queue) {
    client.deleteQueue(QueuesDeleteRequest.newBuilder().setQueueName(queue).setForce(true).build());
  }

  @Override
  public void close() {
    client.close();
  }
}
