package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceItem;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;

/// A queue with every kind of state that groups and unique items store, to be checked after a
/// restart.
final class StoredFlow {
  private final TestQueue queue;
  private final QueueLeaseResponse held;

  StoredFlow(TestServer server) {
    queue = server.queue(info -> info.setLeaseTimeout("10m"));
    queue.produce(
        queue
            .produceRequest()
            .addItems(item("a1"))
            .addItems(item("a2"))
            .addItems(item("b1"))
            .addItems(item("b2").setUnique("waiting"))
            .addItems(item("c1").setReplace(true).setDelay("1h"))
            .addItems(item("c2").setReplace(true).setDelay("1h"))
            .addItems(item("d1").setUnique("1h")));
    held = queue.lease(1);
    assertThat(queue.retry(TestQueue.retried(queue.leaseOne().getId())).status()).isEqualTo(200);
  }

  /// The letter is the group.
  private static QueueProduceItem.Builder item(String payload) {
    return TestQueue.item(payload).toBuilder()
        .setTenant("o'brien \"😀\"")
        .setGroup(payload.substring(0, 1));
  }

  void check() {
    queue.produce(
        queue
            .produceRequest()
            .addItems(item("c3").setReplace(true))
            .addItems(item("d2").setUnique("1h"))
            .addItems(item("b3").setUnique("waiting")));

    QueueLeaseResponse first = queue.lease(10);
    assertThat(TestQueue.payloads(first)).containsExactly("d1", "b1", "c3");
    queue.complete(first);
    queue.complete(held);
    assertThat(TestQueue.payloads(queue.lease(10))).containsExactly("a2", "b2");
    assertThat(queue.items()).hasSize(2);
    assertThat(queue.scheduled()).isEmpty();
  }
}
