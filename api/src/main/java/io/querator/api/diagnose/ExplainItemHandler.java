package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.item.ItemSearches;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueLineup;
import io.querator.client.message.QueueReason;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.inspect.ItemLocation;
import io.querator.service.NodeService;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemTracker;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.QueueDefinition;
import java.time.Duration;
import java.util.Optional;

/// Handles `queue.explain` for one item, on the owner of the item's partition.
public record ExplainItemHandler(NodeService service, QueueLookup queues, Deadlines deadlines)
    implements CallHandler<QueueExplainRequest, QueueExplainResponse> {
  public static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int NOWHERE = -1;

  /// Returns the index of the partition that the item's id names, or [#NOWHERE] if the queue has no
  /// such partition.
  public int partition(QueueExplainRequest request) {
    ServedQueue queue = queues.queues().find(request.getQueueName());
    try {
      PartitionSlot slot =
          queue == null ? null : queue.partition(ItemId.parse(request.getId()).partition());
      return slot == null ? NOWHERE : slot.index();
    } catch (ItemId.MalformedException e) {
      // The handler then runs on this node, and rejects the id.
      return NOWHERE;
    }
  }

  @Override
  public QueueExplainResponse handle(QueueExplainRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    ItemId id = ItemSearches.id(request.getId());
    QueueDefinition definition = queue.record().definition();
    PartitionSlot slot = queue.partition(id.partition());
    if (slot == null) {
      return answer(queue, ItemReason.gone(definition.deadQueue())).build();
    }
    long deadline = deadlines.of(context, TIMEOUT);
    long now = Micros.of(service.clock().instant());
    Optional<ListedItem> tracked = tracked(queue, slot, id, deadline);
    Optional<QueueReason> chained = tracked.flatMap(item -> ChainReasons.ofItem(item, now));
    if (chained.isPresent()) {
      return answer(queue, chained.get()).build();
    }
    Optional<ItemLocation> found =
        Refusals.value(
            slot.index(), located(queue, slot, tracked.map(ListedItem::id).orElse(id), deadline));
    QueueExplainResponse.Builder answer =
        answer(queue, ItemReason.of(found, slot.index(), definition.deadQueue(), now));
    if (found.orElse(null) instanceof ItemLocation.InSubqueue subqueue) {
      QueueLineup own = LineupMessages.of(subqueue.own(), slot.index());
      answer.setLineup(own).addAllReasons(new FlowReasons(own, definition).ofNames());
    }
    return answer.build();
  }

  private static QueueExplainResponse.Builder answer(ServedQueue queue, QueueReason reason) {
    return QueueExplainResponse.newBuilder()
        .setQueueName(queue.name())
        .setAnswer(reason.getText())
        .addReasons(reason);
  }

  /// Finds an item that has moved or ended, if its partition records that.
  private Optional<ListedItem> tracked(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    Partition partition = slot.partitionNow();
    return partition != null && partition.usesChains()
        ? Refusals.value(
            slot.index(), new ItemTracker(service.items()).find(queue, slot, id, deadline))
        : Optional.empty();
  }

  private Outcome<Optional<ItemLocation>> located(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    try {
      return service.items().locate(queue, slot, id, deadline);
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      return new NotExecuted<>(Reason.FAILING);
    }
  }
}
