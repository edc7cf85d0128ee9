package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.TestQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Many groups in a queue, so that each of its partitions has some.
record SpreadGroups(ApiClient api, TestQueue queue) {
  static final int GROUPS = 40;

  /// One item for each group.
  QueueProduceRequest.Builder request(QueueProduceItem.Builder item) {
    QueueProduceRequest.Builder request = queue.produceRequest();
    IntStream.range(0, GROUPS)
        .forEach(group -> request.addItems(item.setGroup("g" + group).build()));
    return request;
  }

  QueueProduceRequest.Builder request(String payload) {
    return request(TestQueue.item(payload).toBuilder());
  }

  Reply produce(QueueProduceRequest.Builder request) {
    Answer answer = api.send(Call.QUEUE_PRODUCE, request, Encoding.any(), "application/json");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.reply();
  }

  /// Leases the first item of each group, which must be `payload`; no other may be ready then.
  List<QueueLeaseResponse> leaseFirsts(String payload) {
    List<QueueLeaseResponse> leases = new ArrayList<>();
    List<String> payloads = new ArrayList<>();
    while (payloads.size() < GROUPS) {
      leases.add(queue.lease(2 * GROUPS));
      payloads.addAll(TestQueue.payloads(leases.getLast()));
    }
    assertThat(payloads).hasSize(GROUPS).containsOnly(payload);
    assertThat(queue.leaseNow(1).ok()).isFalse();
    return leases;
  }

  /// How many items each partition has that has any.
  List<Integer> totals() {
    return queue.counted().stream()
        .map(QueuePartitionStats::getTotal)
        .filter(total -> total > 0)
        .toList();
  }
}
