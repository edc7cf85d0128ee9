package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.client.Limits;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.Reply;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;

/// Handles `queue.complete`.
record CompleteHandler(
    QueueLookup queues, Deadlines deadlines, RefusedIds refusedIds, FollowUps followUps)
    implements CallHandler<QueueCompleteRequest, Reply> {
  @Override
  public Reply handle(QueueCompleteRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    Duration timeout = RequestTimeout.parse(request.getRequestTimeout());
    Batches.check("ids", "max_complete_batch_size", context.listed());
    RequestTimeout.checkAtMostMax(timeout);
    if (timeout.isZero()) {
      timeout = Limits.WORKER_TIMEOUT_DEFAULT;
    }
    var ids = new RefusedIds.Request(queue, slot, "completed", deadlines.of(context, timeout));
    if (request.getFollow() && request.getDoneCount() > 0) {
      throw Refusals.invalid("done is invalid; cannot be given with 'follow'");
    }
    List<ItemId> all =
        refusedIds.parse(ids, FollowUps.ids(request.getIdsList(), request.getDoneList()));
    Complete command =
        new Complete(
            all,
            request.getPartial(),
            request.getFollow(),
            followUps.completions(queue, request.getDoneList(), all, context));
    List<ItemId> refused =
        Refusals.value(slot.index(), queue.complete(slot, command, ids.deadline()));
    if (!refused.isEmpty() && !request.getPartial()) {
      throw refusedIds.explain(ids, refused);
    }
    List<String> cancelled = RefusedIds.cancelled(ids, refused);
    Reply reply = Batches.doneBut(refused);
    return cancelled.isEmpty()
        ? reply
        : reply.toBuilder().putAllDetails(RefusedIds.detailOf(cancelled)).build();
  }
}
