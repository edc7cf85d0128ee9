package io.querator.benchmarks.chains;

import io.querator.benchmarks.sides.LoadException;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesPutRequest;
import java.net.URI;
import java.util.Collections;
import java.util.List;

/// The calls of this benchmark, for queues with one partition. Safe for use by many threads.
record Calls(QueratorClient client) implements AutoCloseable {
  static final QueueProduceItem ITEM =
      QueueProduceItem.newBuilder().setUtf8("x".repeat(100)).build();

  /// The result of most items. It is a number, so that a join can add up its parts.
  static final String RESULT = "1";

  /// The client sends no idempotency keys, because they would slow down the baselines.
  static Calls to(URI node) {
    return new Calls(new QueratorClient(ClientSettings.builder(List.of(node)).keys(false).build()));
  }

  void putQueue(String name) {
    client.putQueue(queue(name).build());
  }

  void putQueue(String name, String keep) {
    client.putQueue(queue(name).setKeep(keep).build());
  }

  private static QueuesPutRequest.Builder queue(String name) {
    return QueuesPutRequest.newBuilder()
        .setQueueName(name)
        .setRequestedPartitions(1)
        .setLeaseTimeout("1h");
  }

  /// Returns the id of the new item.
  String produceOne(String queue, QueueProduceItem item) {
    return client
        .produceWithIds(QueueProduceRequest.newBuilder().setQueueName(queue).addItems(item).build())
        .getIds(0);
  }

  void produce(String queue, QueueProduceItem item, int count) {
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(queue)
            .addAllItems(Collections.nCopies(count, item))
            .build());
  }

  List<QueueLeaseItem> lease(String queue, int batch) {
    return client
        .lease(
            QueueLeaseRequest.newBuilder()
                .setQueueName(queue)
                .setClientId("bench-" + Thread.currentThread().threadId())
                .setBatchSize(batch)
                .setRequestTimeout("1m")
                .build())
        .getItemsList();
  }

  void complete(String queue, List<QueueLeaseItem> items) {
    QueueCompleteRequest.Builder request = QueueCompleteRequest.newBuilder().setQueueName(queue);
    items.forEach(item -> request.addIds(item.getId()));
    client.complete(request.build());
  }

  /// Completes each of the items with the result and the follow-ups of `done`.
  void complete(String queue, List<QueueLeaseItem> items, QueueDone done) {
    QueueCompleteRequest.Builder request = QueueCompleteRequest.newBuilder().setQueueName(queue);
    items.forEach(item -> request.addDone(done.toBuilder().setId(item.getId())));
    client.complete(request.build());
  }

  static QueueDone result(String result) {
    return QueueDone.newBuilder().setResult(result).build();
  }

  static QueueDone followUp(String queue) {
    return QueueDone.newBuilder().addThen(ITEM.toBuilder().setQueueName(queue)).build();
  }

  /// Waits until an item is completed, and checks its result.
  void awaitResult(String queue, String id, String expected) {
    QueueItem item =
        client.waitFor(
            QueueWaitRequest.newBuilder()
                .setQueueName(queue)
                .setId(id)
                .setRequestTimeout("1m")
                .build());
    if (!item.getItem().getResult().equals(expected)) {
      throw new LoadException("expected the result %s, but got %s".formatted(expected, item));
    }
  }

  int kept(String queue) {
    return client
        .stats(QueueStatsRequest.newBuilder().setQueueName(queue).build())
        .getLogicalQueues(0)
        .getPartitions(0)
        .getKept();
  }

  @Override
  public void close() {
    client.close();
  }
}
