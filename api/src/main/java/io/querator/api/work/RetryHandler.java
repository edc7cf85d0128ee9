package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.client.Limits;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import java.util.List;

/// Handles `queue.retry`.
public record RetryHandler(
    QueueLookup queues, Deadlines deadlines, RefusedIds refusedIds, RetryItems items)
    implements CallHandler<QueueRetryRequest, Reply> {
  @Override
  public Reply handle(QueueRetryRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    Batches.check("items", "max_complete_batch_size", context.listed());
    long deadline = deadlines.of(context, Limits.RETRY_TIMEOUT);
    var ids = new RefusedIds.Request(queue, slot, "retried", deadline);
    List<ItemId> parsed = refusedIds.parse(ids, RetryItems.ids(request.getItemsList()));
    Retry command = new Retry(items.of(request.getItemsList(), parsed), request.getPartial());
    List<ItemId> refused = Refusals.value(slot.index(), queue.retry(slot, command, deadline));
    if (!refused.isEmpty() && !request.getPartial()) {
      throw refusedIds.explain(ids, refused);
    }
    return Batches.doneBut(refused);
  }
}
