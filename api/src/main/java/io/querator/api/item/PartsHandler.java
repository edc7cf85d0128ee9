package io.querator.api.item;

import io.querator.api.CallHandler;
import io.querator.api.CallMemory;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.queue.ItemId;
import io.querator.queue.Partition;
import io.querator.queue.chain.ChainReader;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.state.PartReport;
import java.util.List;

/// Handles `queue.parts`.

final class PartsHandler implements CallHandler<QueuePartsRequest, QueuePartsResponse> {
  private static final int LIMIT_MAX = 1_000;

  private final QueueLookup queues;
  private final Deadlines deadlines;

  private final PartitionCall<QueuePartsRequest, QueuePartsResponse> partition;

  PartsHandler(QueueLookup queues, Deadlines deadlines, Routes routes) {
    this.queues = queues;
    this.deadlines = deadlines;
    partition =
        routes.onPartitions(Call.QUEUE_PARTS, QueuePartsRequest::getQueueName, this::listIn);
  }

  /// The part that the owner of the item's partition executes.
  CallHandler<QueuePartsRequest, QueuePartsResponse> part() {
    return partition;
  }

  @Override
  public QueuePartsResponse handle(QueuePartsRequest request, RequestContext context) {
    ServedQueue queue =
        queues.find(request.getQueueName(), context.access(), Permission.QUEUE_STATS);
    ItemId id = ItemSearches.id(request.getId());
    if (request.getLimit() < 0 || request.getLimit() > LIMIT_MAX) {
      throw Refusals.invalid("limit is invalid; must be 0 to " + LIMIT_MAX);
    }
    if (request.getPivot() < 0) {
      throw Refusals.invalid("pivot is invalid; cannot be negative");
    }
    PartitionSlot slot =
        new JobRoutes(queues.service())
            .partitionOf(queue, id, context, ItemSearches.TIMEOUT)
            .orElseThrow(() -> missing(id));
    return partition.on(queue, slot, request, context, ItemSearches.TIMEOUT);
  }

  private QueuePartsResponse listIn(
      ServedQueue queue, PartitionSlot slot, QueuePartsRequest request, RequestContext context) {
    ItemId id = ItemSearches.id(request.getId());
    long deadline = deadlines.of(context, ItemSearches.TIMEOUT);
    ListedItem item =
        JobRoutes.value(
                slot.index(),
                queues
                    .service()
                    .jobs()
                    .in(queue, slot, deadline)
                    .read(id, queues.reader(queue, context)))
            .filter(found -> found.item().head().isUnfinished())
            .orElseThrow(() -> missing(id));
    Partition open = slot.partition(deadline);
    if (open == null) {
      throw new MovedException(slot.index());
    }
    List<PartReport> parts =
        new ChainReader(open.store(), open.opened())
            .parts(
                item.item().extra(),
                request.getPivot(),
                request.getLimit() == 0 ? LIMIT_MAX : request.getLimit(),
                bytes -> CallMemory.reserve(queues.memory(queue, context), bytes))
            .orElseThrow(() -> missing(id));
    return QueuePartsResponse.newBuilder()
        .addAllItems(parts.stream().map(PartsHandler::message).toList())
        .build();
  }

  /// An empty list would look like the end of the parts, and a handler would use only some of them.
  private static ReplyException missing(ItemId id) {
    return Refusals.invalid("invalid storage id; '" + id + "' does not exist");
  }

  private static QueuePart message(PartReport part) {
    return QueuePart.newBuilder()
        .setPart(part.part())
        .setState(part.ending().isCompleted() ? "completed" : "failed")
        .setResult(part.ending().result())
        .setReason(part.ending().reason())
        .setError(part.error())
        .setOrigin(part.origin())
        .build();
  }
}
