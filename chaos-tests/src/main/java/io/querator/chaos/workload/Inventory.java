package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsListResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;

/// Reads what the queues contain after the clients have ended.
record Inventory(QueratorClient client) {
  private static final int PAGE = 1_000;
  private static final long POLL_PAUSE_NANOS = 1_000_000_000;

  private record Counted(Entry.Queue queue, QueuePartitionStats partition) {}

  /// Returns the counters and items of all partitions, once nothing is leased and the counters are
  /// the same before and after the listing. A delayed item can become due at any moment.
  ///
  /// After `timeout` it returns what it has read. A node whose memory is wrong never comes to rest,
  /// which is for the checker to find.
  List<Entry.Rest> atRest(List<Entry.Queue> queues, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    List<Counted> last = List.of();
    while (true) {
      List<Counted> now = counters(queues);
      boolean late = System.nanoTime() - end > 0;
      if (late || (now.equals(last) && now.stream().allMatch(Inventory::hasNoLeases))) {
        List<Entry.Rest> listed = now.stream().map(this::list).toList();
        if (late || now.equals(counters(queues))) {
          return listed;
        }
      }
      last = now;
      LockSupport.parkNanos(POLL_PAUSE_NANOS); // Nodes send no notification when leases expire.
    }
  }

  boolean isEmpty(Entry.Queue queue) {
    return counters(List.of(queue)).stream()
        .map(Counted::partition)
        .allMatch(one -> isCounted(one) && one.getTotal() == 0 && one.getScheduled() == 0);
  }

  List<StorageItem> items(Entry.Queue queue, int partition) {
    return items(queue, partition, QueratorClient::listItems);
  }

  /// The durations are left out, because they change all the time.
  private List<Counted> counters(List<Entry.Queue> queues) {
    List<Counted> all = new ArrayList<>();
    for (Entry.Queue queue : queues) {
      client
          .stats(QueueStatsRequest.newBuilder().setQueueName(queue.name()).build())
          .getLogicalQueues(0)
          .getPartitionsList()
          .stream()
          .map(one ->
              one.toBuilder()
                  .clearAverageAge()
                  .clearAverageLeasedAge()
                  .clearNextLifecycleRun()
                  .build())
          .forEach(one -> all.add(new Counted(queue, one)));
    }
    return all;
  }

  private static boolean hasNoLeases(Counted one) {
    return isCounted(one.partition()) && one.partition().getTotalLeased() == 0;
  }

  private static boolean isCounted(QueuePartitionStats partition) {
    return partition.getFailures() == 0;
  }

  private Entry.Rest list(Counted counted) {
    Entry.Queue queue = counted.queue();
    QueuePartitionStats partition = counted.partition();
    return new Entry.Rest(
        queue.name(),
        partition.getPartition(),
        isCounted(partition),
        partition.getTotal(),
        partition.getScheduled(),
        payloads(items(queue, partition.getPartition())),
        payloads(items(queue, partition.getPartition(), QueratorClient::listScheduled)));
  }

  private static List<String> payloads(List<StorageItem> items) {
    return items.stream().map(item -> item.getPayload().toStringUtf8()).toList();
  }

  private List<StorageItem> items(
      Entry.Queue queue,
      int partition,
      BiFunction<QueratorClient, StorageItemsListRequest, StorageItemsListResponse> list) {
    List<StorageItem> items = new ArrayList<>();
    String pivot = "";
    while (true) {
      StorageItemsListRequest request =
          StorageItemsListRequest.newBuilder()
              .setQueueName(queue.name())
              .setPartition(partition)
              .setPivot(pivot)
              .setLimit(PAGE)
              .build();
      List<StorageItem> page = list.apply(client, request).getItemsList();
      // A page begins with its pivot, which was the last item of the previous page.
      int from = pivot.isEmpty() ? 0 : 1;
      items.addAll(page.subList(Math.min(from, page.size()), page.size()));
      if (page.size() < PAGE) {
        return items;
      }
      pivot = page.getLast().getId();
    }
  }
}
