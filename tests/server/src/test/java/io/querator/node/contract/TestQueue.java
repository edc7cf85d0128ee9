package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.querator.client.Call;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueLogicalStats;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueStatsResponse;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsListResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/// A queue on a server, with the calls that most tests make. A call that is refused fails the test
/// unless the method says otherwise.
public final class TestQueue {
  private static final Duration COUNTING = Duration.ofSeconds(10);

  private static final int RAN_OUT_MAX = 20;

  private final ApiClient api;
  private final String name;

  public TestQueue(ApiClient api, String name) {
    this.api = api;
    this.name = name;
  }

  /// A new queue; see [TestServer#queue(UnaryOperator, String)].
  public static TestQueue create(
      ApiClient api, String name, UnaryOperator<QueueInfo.Builder> change) {
    TestQueue queue = new TestQueue(api, name);
    queue.create(change);
    return queue;
  }

  public String name() {
    return name;
  }

  // The queue itself

  /// Unless `change` says otherwise, the queue deletes its dead items and does not count retries.
  public void create(UnaryOperator<QueueInfo.Builder> change) {
    QueueInfo.Builder info =
        QueueInfo.newBuilder()
            .setQueueName(name)
            .setLeaseTimeout("1m")
            .setExpireTimeout("24h")
            .setDeadQueue("")
            .setCountRetries(false)
            .setRequestedPartitions(1);
    Reply _ = api.ok(Call.QUEUES_CREATE, change.apply(info));
  }

  public QueueInfo info() {
    return api.ok(Call.QUEUES_INFO, QueuesInfoRequest.newBuilder().setQueueName(name));
  }

  /// Changes the queue from what it is.
  public void update(UnaryOperator<QueueInfo.Builder> change) {
    Reply _ = api.ok(Call.QUEUES_UPDATE, change.apply(info().toBuilder()));
  }

  /// Deletes the queue with everything in it.
  public void delete() {
    Reply _ =
        api.ok(
            Call.QUEUES_DELETE, QueuesDeleteRequest.newBuilder().setQueueName(name).setForce(true));
  }

  public QueueLogicalStats stats() {
    QueueStatsResponse stats =
        api.ok(Call.QUEUE_STATS, QueueStatsRequest.newBuilder().setQueueName(name));
    assertThat(stats.getQueueName()).isEqualTo(name);
    assertThat(stats.getLogicalQueuesList()).hasSize(1);
    return stats.getLogicalQueues(0);
  }

  public QueuePartitionStats stats(int partition) {
    return stats().getPartitions(partition);
  }

  /// Items of all partitions, queued and leased.
  public int total() {
    return counted().stream().mapToInt(QueuePartitionStats::getTotal).sum();
  }

  /// The stats of all partitions. One that moves, still counts, or whose node is slow to answer has
  /// no exact figures, so it is waited for, up to [#COUNTING].
  public List<QueuePartitionStats> counted() {
    long begun = System.nanoTime();
    List<QueuePartitionStats> partitions = stats().getPartitionsList();
    while (partitions.stream().anyMatch(one -> one.getFailures() < 0)
        && System.nanoTime() - begun < COUNTING.toNanos()) {
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      partitions = stats().getPartitionsList();
    }
    return partitions;
  }

  // Items

  public static QueueProduceItem item(String payload) {
    return QueueProduceItem.newBuilder().setUtf8(payload).build();
  }

  /// A produce of items with these payloads.
  public QueueProduceRequest.Builder produceRequest(String... payloads) {
    return QueueProduceRequest.newBuilder()
        .setQueueName(name)
        .setRequestTimeout("1m")
        .addAllItems(Arrays.stream(payloads).map(TestQueue::item).toList());
  }

  public void produce(String... payloads) {
    produce(produceRequest(payloads));
  }

  public void produce(QueueProduceItem item) {
    produce(produceRequest().addItems(item));
  }

  public void produce(QueueProduceRequest.Builder request) {
    assertThat(api.ok(Call.QUEUE_PRODUCE, request).getCode()).isEqualTo(200);
  }

  /// A produce of items whose payloads begin with their priorities.
  public QueueProduceRequest.Builder ranked(String... payloads) {
    QueueProduceRequest.Builder request = produceRequest(payloads);
    request.getItemsBuilderList().forEach(item -> item.setPriority(item.getUtf8().charAt(0) - '0'));
    return request;
  }

  /// Produces items of the kinds `item 0`, `item 1` and so on.
  public void produceKinds(int count) {
    QueueProduceRequest.Builder request = produceRequest();
    for (int i = 0; i < count; i++) {
      request.addItems(QueueProduceItem.newBuilder().setKind("item " + i));
    }
    produce(request);
  }

  public QueueLeaseRequest.Builder leaseRequest(int batchSize, String timeout) {
    return QueueLeaseRequest.newBuilder()
        .setQueueName(name)
        .setBatchSize(batchSize)
        .setClientId(UUID.randomUUID().toString())
        .setRequestTimeout(timeout);
  }

  /// Leases what is there, or comes within a minute. It asks again if a short lease runs out during
  /// a slow commit, as a worker would.
  public QueueLeaseResponse lease(int batchSize) {
    Answer answer = api.send(Call.QUEUE_LEASE, leaseRequest(batchSize, "1m"));
    for (int i = 0; i < RAN_OUT_MAX && hasRunOut(answer); i++) {
      answer = api.send(Call.QUEUE_LEASE, leaseRequest(batchSize, "1m"));
    }
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.as(QueueLeaseResponse.getDefaultInstance());
  }

  private static boolean hasRunOut(Answer answer) {
    return answer.status() == 454 && answer.reply().getMessage().startsWith("the lease ran out");
  }

  /// Leases one item.
  public QueueLeaseItem leaseOne() {
    return lease(1).getItems(0);
  }

  /// Leases one item, with its optional fields.
  public QueueLeaseItem leaseWhole() {
    return api.all(Call.QUEUE_LEASE, leaseRequest(1, "1m")).getItems(0);
  }

  /// Leases what is there, perhaps nothing: then the answer is 454.
  public Answer leaseNow(int batchSize) {
    return api.send(Call.QUEUE_LEASE, leaseRequest(batchSize, "20ms"));
  }

  /// Whether nothing can be leased now.
  public boolean isEmpty() {
    return leaseNow(1).status() == 454;
  }

  /// A lease call that waits on the server, unless something came for it at once.
  public CompletableFuture<QueueLeaseResponse> leaseWaiting(int batchSize) {
    int before = stats().getLeaseWaiting();
    CompletableFuture<Answer> answer = leaseLater(batchSize);
    await().until(() -> answer.isDone() || stats().getLeaseWaiting() == before + 1);
    return answer.thenApply(got -> {
      assertThat(got.status()).as(got.toString()).isEqualTo(200);
      return got.as(QueueLeaseResponse.getDefaultInstance());
    });
  }

  public CompletableFuture<Answer> leaseLater(int batchSize) {
    return api.later(Call.QUEUE_LEASE, leaseRequest(batchSize, "1m"));
  }

  /// Waits until so many lease calls wait.
  public void awaitWaiting(int calls) {
    await().until(() -> stats().getLeaseWaiting() == calls);
  }

  public Answer complete(int partition, List<String> ids) {
    return api.send(
        Call.QUEUE_COMPLETE,
        QueueCompleteRequest.newBuilder()
            .setQueueName(name)
            .setPartition(partition)
            .setRequestTimeout("1m")
            .addAllIds(ids));
  }

  public void complete(QueueLeaseResponse leased) {
    Answer answer = complete(leased.getPartition(), ids(leased));
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
  }

  public Answer complete(String... ids) {
    return complete(0, List.of(ids));
  }

  public Answer retry(QueueRetryItem.Builder... items) {
    return retry(List.of(items));
  }

  public Answer retry(int partition, List<String> ids) {
    return retry(
        partition, ids.stream().map(TestQueue::retried).toArray(QueueRetryItem.Builder[]::new));
  }

  public Answer retry(int partition, QueueRetryItem.Builder... items) {
    QueueRetryRequest.Builder request =
        QueueRetryRequest.newBuilder().setQueueName(name).setPartition(partition);
    for (QueueRetryItem.Builder item : items) {
      request.addItems(item);
    }
    return api.send(Call.QUEUE_RETRY, request);
  }

  public Answer retry(List<QueueRetryItem.Builder> items) {
    return retry(0, items.toArray(QueueRetryItem.Builder[]::new));
  }

  /// Extends a lease, of which nothing may be lost.
  public void extend(QueueLeaseResponse leased, Duration timeout) {
    QueueExtendRequest.Builder request =
        QueueExtendRequest.newBuilder()
            .setQueueName(name)
            .setPartition(leased.getPartition())
            .setLeaseTimeout(Times.text(timeout))
            .addAllIds(ids(leased));
    assertThat(api.ok(Call.QUEUE_EXTEND, request).getItemsList())
        .hasSize(leased.getItemsCount())
        .noneMatch(QueueExtendedItem::getLost);
  }

  /// Gives items of partition 0 back to their places.
  public void release(String... ids) {
    Reply _ =
        api.ok(
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder().setQueueName(name).addAllIds(List.of(ids)));
  }

  public static QueueRetryItem.Builder retried(String id) {
    return QueueRetryItem.newBuilder().setId(id);
  }

  // Storage calls

  public StorageItemsListRequest.Builder listRequest() {
    return StorageItemsListRequest.newBuilder().setQueueName(name).setLimit(100_000);
  }

  /// The queued and leased items of partition 0.
  public List<StorageItem> items() {
    return items(listRequest());
  }

  public List<StorageItem> items(StorageItemsListRequest.Builder request) {
    return published(api.ok(Call.STORAGE_ITEMS_LIST, request).getItemsList());
  }

  /// The scheduled items of partition 0.
  public List<StorageItem> scheduled() {
    return published(api.ok(Call.STORAGE_SCHEDULED_LIST, listRequest()).getItemsList());
  }

  /// Imports into partition 0.
  public List<StorageItem> imported(StorageItem.Builder... items) {
    StorageItemsImportRequest.Builder request =
        StorageItemsImportRequest.newBuilder().setQueueName(name);
    for (StorageItem.Builder item : items) {
      request.addItems(item);
    }
    return published(api.ok(Call.STORAGE_ITEMS_IMPORT, request).getItemsList());
  }

  /// How often each queued or leased item of partition 0 was released.
  public List<Integer> releases() {
    Answer answer =
        api.send(
            Call.STORAGE_ITEMS_LIST, listRequest(), Encoding.PROTOBUF, Encoding.PROTOBUF.type());
    return answer.as(StorageItemsListResponse.getDefaultInstance()).getItemsList().stream()
        .map(StorageItem::getReleases)
        .toList();
  }

  /// Without the fields that only some encodings have, so that items can be compared.
  private static List<StorageItem> published(List<StorageItem> items) {
    return items.stream()
        .map(item -> item.toBuilder().clearOrigin().clearMessageId().clearPhase().build())
        .toList();
  }

  /// Imports so many items into a partition.
  public List<StorageItem> imported(int partition, int count) {
    StorageItemsImportRequest.Builder request =
        StorageItemsImportRequest.newBuilder().setQueueName(name).setPartition(partition);
    for (int i = 0; i < count; i++) {
      request.addItems(StorageItem.newBuilder().setKind(Integer.toString(i)));
    }
    return api.ok(Call.STORAGE_ITEMS_IMPORT, request).getItemsList();
  }

  // Reading answers

  public static List<String> ids(QueueLeaseResponse leased) {
    return leased.getItemsList().stream().map(QueueLeaseItem::getId).toList();
  }

  public static List<String> payloads(QueueLeaseResponse leased) {
    return leased.getItemsList().stream()
        .map(QueueLeaseItem::getBytes)
        .map(ByteString::toStringUtf8)
        .toList();
  }

  public static List<String> payloads(List<StorageItem> items) {
    return items.stream().map(item -> item.getPayload().toStringUtf8()).toList();
  }
}
