package io.querator.api.dead;

import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Decides which queues the overviews show as dead-letter queues. Thread-safe.
///
/// The definitions show that for most queues. But after the queue `orders` has been deleted, no
/// definition mentions that its dead letters are in `failed`. So the first item of a queue without
/// workers is read too, once for as long as it stays the first.
public final class DeadLetterQueues {
  /// How long after its start a call still reads first items. Later calls read the others.
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final ItemReader items;
  private final PartitionCall<StorageItemsSearchRequest, StorageItemsSearchResponse> search;

  /// By the name of the queue.
  private final Map<String, FirstItem> firstItems = new ConcurrentHashMap<>();

  /// @param since identifies the item, see [PartitionReport#headSince]
  private record FirstItem(long since, boolean isDead) {}

  public DeadLetterQueues(
      QueueLookup queues, Deadlines deadlines, Routes routes, ItemReader items) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.items = items;
    search =
        routes.onPartitions(
            Call.STORAGE_ITEMS_SEARCH, StorageItemsSearchRequest::getQueueName, this::firstIn);
  }

  /// Returns the names of the dead-letter queues among `candidates`. May block for [#TIMEOUT].
  public Set<String> among(
      Collection<ServedQueue> candidates, Map<String, QueueStats> stats, RequestContext context) {
    firstItems.keySet().removeIf(name -> queues.queues().find(name) == null);
    Set<String> names = new HashSet<>();
    for (ServedQueue queue : candidates) {
      QueueStats known = stats.get(queue.name());
      if (queues.queues().isDeadQueue(queue.name())
          || (known != null
              && lacksWorkers(known)
              && startsWithDeadLetter(queue, known, context))) {
        names.add(queue.name());
      }
    }
    return names;
  }

  private static boolean lacksWorkers(QueueStats queue) {
    return queue.waiting() > 0
        && queue.consumers().isEmpty()
        && queue.recent().sum(RecentWork.Kind.LEASED, RecentWork.MINUTE_POINTS) == 0;
  }

  private boolean startsWithDeadLetter(
      ServedQueue queue, QueueStats stats, RequestContext context) {
    PartitionReport partition =
        stats.partitions().stream().filter(one -> one.waiting() > 0).findFirst().orElseThrow();
    PartitionSlot slot = queue.partition(partition.index());
    FirstItem known = firstItems.get(queue.name());
    boolean wasDead = known != null && known.isDead();
    if ((known != null && known.since() == partition.headSince())
        || slot == null
        || partition.stalled()
        || context.time().left(TIMEOUT).isZero()) {
      return wasDead;
    }
    var request = StorageItemsSearchRequest.newBuilder().setQueueName(queue.name()).setLimit(1);
    try {
      boolean isDead =
          search.on(queue, slot, request.build(), context, TIMEOUT).getItemsList().stream()
              .anyMatch(found -> !found.getItem().getDeadFrom().isEmpty());
      firstItems.put(queue.name(), new FirstItem(partition.headSince(), isDead));
      return isDead;
    } catch (ReplyException | StorageException.Unavailable | StorageException.Fenced e) {
      return wasDead; // An overview is needed most while items cannot be read.
    }
  }

  /// Reads a partition of this node. Other nodes answer with their usual search.
  private StorageItemsSearchResponse firstIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsSearchRequest request,
      RequestContext context) {
    StorageItemsSearchResponse.Builder answer = StorageItemsSearchResponse.newBuilder();
    Predicate<ListedItem> sink =
        first -> {
          answer
              .addItemsBuilder()
              .getItemBuilder()
              .setDeadFrom(first.item().extra().death().from());
          return false;
        };
    long deadline = deadlines.of(context, TIMEOUT);
    Refusals.value(
        slot.index(), items.list(queue, slot, ItemReader.Kind.READY, null, deadline, sink));
    return answer.build();
  }
}
