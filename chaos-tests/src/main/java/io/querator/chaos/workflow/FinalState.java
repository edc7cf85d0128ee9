package io.querator.chaos.workflow;

import io.querator.chaos.history.WorkflowRest;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueuePartitionStats;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reads what the queues of the workflows contain at the end of a run.
record FinalState(QueratorClient client, Topic topic) {
  private static final Duration POLL_PAUSE = Duration.ofMillis(500);
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(30);
  private static final int PAGE = 1_000;

  /// Waits until no work is left twice in a row. Work that is left after `timeout` is for the
  /// checker to find.
  void awaitRest(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (int quiet = 0; quiet < 2 && System.nanoTime() < deadline; ) {
      Thread.sleep(POLL_PAUSE); // The nodes send no notification when the queues are empty.
      quiet = isAtRest() ? quiet + 1 : 0;
    }
  }

  private boolean isAtRest() {
    try {
      return topic.hasCaughtUp()
          && WorkflowQueues.ALL.stream()
              .flatMap(queue -> partitions(queue).stream())
              .allMatch(one -> one.getFailures() == 0 && unfinished(one) + one.getOutgoing() == 0);
    } catch (QueratorException e) {
      // The cluster may still be recovering from the last fault.
      return false;
    }
  }

  WorkflowRest of(String queue) throws InterruptedException {
    List<QueuePartitionStats> partitions = servingPartitions(queue);
    return new WorkflowRest(
        queue,
        partitions.stream().mapToInt(FinalState::unfinished).sum(),
        partitions.stream().mapToInt(QueuePartitionStats::getOutgoing).sum(),
        partitions.stream().mapToInt(QueuePartitionStats::getKept).sum(),
        kept(queue),
        queue.equals(WorkflowQueues.EVENTS) ? topic.subscriptions() : List.of());
  }

  /// A partition has no counts while it moves to another node, which can happen at any time.
  private List<QueuePartitionStats> servingPartitions(String queue) throws InterruptedException {
    long deadline = System.nanoTime() + MOVE_TIMEOUT.toNanos();
    while (true) {
      List<QueuePartitionStats> partitions = partitions(queue);
      if (partitions.stream().allMatch(one -> one.getFailures() == 0)
          || System.nanoTime() > deadline) {
        return partitions;
      }
      Thread.sleep(POLL_PAUSE); // The nodes send no notification when a move has ended.
    }
  }

  private static int unfinished(QueuePartitionStats partition) {
    return partition.getTotal() + partition.getScheduled();
  }

  private List<QueuePartitionStats> partitions(String queue) {
    return client
        .stats(QueueStatsRequest.newBuilder().setQueueName(queue).build())
        .getLogicalQueues(0)
        .getPartitionsList();
  }

  private List<WorkflowRest.Kept> kept(String queue) {
    List<WorkflowRest.Kept> kept = new ArrayList<>();
    StorageItemsSearchRequest.Builder request =
        StorageItemsSearchRequest.newBuilder().setQueueName(queue).setState("kept").setLimit(PAGE);
    do {
      StorageItemsSearchResponse page = client.searchItems(request.build());
      for (FoundItem found : page.getItemsList()) {
        StorageItem item = found.getItem();
        kept.add(
            new WorkflowRest.Kept(
                item.getOrigin(),
                item.getReference(),
                item.getKind(),
                item.getGroup(),
                Topic.micros(item.getEndedAt())));
      }
      request.setFrom(page.getNext());
    } while (!request.getFrom().isEmpty());
    return kept;
  }
}
