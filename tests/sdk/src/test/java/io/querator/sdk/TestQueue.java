package io.querator.sdk;

import static io.querator.sdk.Patience.await;

import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.QueueBacklog;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLogicalStats;
import io.querator.client.message.QueuePartition;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.work.NewItem;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A new queue, as a scenario sees it by plain calls.
final class TestQueue {
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final String name = "queue-" + COUNT.incrementAndGet();
  private final QueratorClient client;
  private final List<URI> nodes;
  private final QueueInfo info;

  TestQueue(QueratorClient client, List<URI> nodes, Duration lease, int partitions) {
    this.client = client;
    this.nodes = nodes;
    info =
        QueueInfo.newBuilder()
            .setQueueName(name)
            .setLeaseTimeout(GoDuration.format(lease))
            .setExpireTimeout("24h")
            .setRequestedPartitions(partitions)
            .build();
    client.createQueue(info.toBuilder().setDeadQueue(info.getDeadQueue()).build());
  }

  String name() {
    return name;
  }

  Driver.Plan with(Sdk sdk) {
    return new Driver.Plan(sdk, name, nodes, null);
  }

  /// Gives it a dead queue, which is returned.
  TestQueue deadAfter(int attempts) {
    TestQueue dead = new TestQueue(client, nodes, Duration.ofMinutes(1), 1);
    client.updateQueue(
        info.toBuilder()
            .setDeadQueue(dead.name)
            .setMaxAttempts(attempts)
            .setCountRetries(true)
            .build());
    return dead;
  }

  /// Turns on `keep`, with a dead-letter queue and retries without a delay.
  TestQueue keeping(int attempts) {
    client.putQueue(
        QueuesPutRequest.newBuilder()
            .setQueueName(name)
            .setKeep("1h")
            .setDeadQueue(name + "-dead")
            .setMaxAttempts(attempts)
            .setCountRetries(true)
            .build());
    return this;
  }

  Submitted submit(Job job) {
    return submit(NewItem.json(job));
  }

  Submitted submit(NewItem item) {
    Reply reply =
        client.produceWithIds(
            QueueProduceRequest.newBuilder().setQueueName(name).addItems(item.message()).build());
    return new Submitted(client, name, reply.getIds(0));
  }

  void groupBatch(int items) {
    change(settings -> settings.getFlowBuilder().setGroupBatch(items));
  }

  void change(Consumer<QueueInfo.Builder> change) {
    QueueInfo.Builder changed =
        client.queueInfo(QueuesInfoRequest.newBuilder().setQueueName(name).build()).toBuilder();
    change.accept(changed);
    client.updateQueue(changed.build());
  }

  /// Into a group that has the same name for all tenants.
  void produceInGroup(String tenant, Job... jobs) {
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(name);
    for (Job job : jobs) {
      request.addItemsBuilder().setTenant(tenant).setGroup("g").setUtf8(job.json());
    }
    client.produce(request.build());
  }

  /// Produces the jobs in one request, so that they become available together.
  void produceTogether(Job... jobs) {
    produceTogether(
        Stream.of(jobs).map(job -> NewItem.json(job).reference(job.name()).message()).toList());
  }

  void produceTogether(List<QueueProduceItem> items) {
    client.produce(QueueProduceRequest.newBuilder().setQueueName(name).addAllItems(items).build());
  }

  void produce(Job... jobs) {
    for (Job job : jobs) {
      produce(job.name(), job.json());
    }
  }

  void produce(String reference, String payload) {
    client.produce(
        QueueProduceRequest.newBuilder()
            .setQueueName(name)
            .addItems(
                QueueProduceItem.newBuilder()
                    .setReference(reference)
                    .setEncoding("json")
                    .setUtf8(payload))
            .build());
  }

  /// Waits for items, and takes what one partition has.
  List<QueueLeaseItem> lease() {
    return client
        .lease(
            QueueLeaseRequest.newBuilder()
                .setQueueName(name)
                .setClientId("scenario")
                .setBatchSize(100)
                .setRequestTimeout(GoDuration.format(Patience.LIMIT))
                .build())
        .getItemsList();
  }

  /// The items of its first partition, but for scheduled ones.
  List<StorageItem> items() {
    return client
        .listItems(StorageItemsListRequest.newBuilder().setQueueName(name).setLimit(100).build())
        .getItemsList();
  }

  /// Removes its items, leased ones too.
  void clear() {
    client.clear(
        QueueClearRequest.newBuilder()
            .setQueueName(name)
            .setQueue(true)
            .setDestructive(true)
            .build());
  }

  QueueBacklog backlog() {
    return client.backlog(name);
  }

  /// Where they lie, and who owns them.
  List<QueuePartition> partitions() {
    return client
        .explain(QueueExplainRequest.newBuilder().setQueueName(name).build())
        .getPartitionsList();
  }

  /// Returns the codes of the reasons that `explain` gives.
  List<String> reasons() {
    return client
        .explain(QueueExplainRequest.newBuilder().setQueueName(name).build())
        .getReasonsList()
        .stream()
        .map(QueueReason::getCode)
        .toList();
  }

  /// Of its first partition.
  String owner() {
    return await().until(() -> partitions().getFirst().getNode(), node -> !node.isEmpty());
  }

  /// How many lease calls wait.
  int waitingCalls() {
    return client
        .stats(QueueStatsRequest.newBuilder().setQueueName(name).build())
        .getLogicalQueuesList()
        .stream()
        .mapToInt(QueueLogicalStats::getLeaseWaiting)
        .sum();
  }

  void move(int partition, String storage) {
    client.movePartition(
        PartitionsMoveRequest.newBuilder()
            .setQueueName(name)
            .setPartition(partition)
            .setStorage(storage)
            .build());
  }

  /// Until nothing waits or is leased.
  void awaitEmpty() {
    await().until(() -> isEmpty());
  }

  boolean isEmpty() {
    List<QueuePartition> all = partitions();
    return !all.isEmpty() && all.stream().allMatch(partition -> isEmpty(partition));
  }

  private static boolean isEmpty(QueuePartition partition) {
    return !partition.getNotServed() && partition.getWaiting() + partition.getLeased() == 0;
  }
}
