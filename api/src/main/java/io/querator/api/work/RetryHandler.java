package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.client.Limits;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Retry;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;

/// Handles `queue.retry`.
public record RetryHandler(
    QueueLookup queues, Deadlines deadlines, RefusedIds refusedIds, RetryItems items)
    implements CallHandler<QueueRetryRequest, Reply> {
  @Override
  public Reply handle(QueueRetryRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    long deadline = deadlines.of(context, timeout(request));
    Batches.check("items", "max_complete_batch_size", context.listed());
    var ids = new RefusedIds.Request(queue, slot, "retried", deadline);
    List<ItemId> parsed = refusedIds.parse(ids, RetryItems.ids(request.getItemsList()));
    Retry command = new Retry(items.of(request.getItemsList(), parsed), request.getPartial());
    List<ItemId> refused = Refusals.value(slot.index(), queue.retry(slot, command, deadline));
    if (!refused.isEmpty() && !request.getPartial()) {
      throw refusedIds.explain(ids, refused);
    }
    return Batches.doneBut(refused);
  }

  static Duration timeout(QueueRetryRequest request) {
    return RequestTimeout.of(request.getRequestTimeout(), Limits.RETRY_TIMEOUT);
  }
}
