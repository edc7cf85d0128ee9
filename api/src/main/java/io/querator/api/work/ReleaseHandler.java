package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.Reply;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.Release;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;

/// Handles `queue.release`.
public record ReleaseHandler(QueueLookup queues, Deadlines deadlines, RefusedIds refusedIds)
    implements CallHandler<QueueReleaseRequest, Reply> {
  @Override
  public Reply handle(QueueReleaseRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    Duration timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
    Batches.check("ids", "max_release_batch_size", context.listed());
    Duration delay = Durations.delay("delay", request.getDelay());
    Duration hold = Durations.hold(request.getHold());
    var ids = new RefusedIds.Request(queue, slot, "released", deadlines.of(context, timeout));
    boolean partial = !request.hasPartial() || request.getPartial();
    Release command =
        new Release(
            refusedIds.parse(ids, request.getIdsList()),
            Micros.of(delay),
            Micros.of(hold),
            partial);
    List<ItemId> refused = Refusals.value(slot.index(), queue.retry(slot, command, ids.deadline()));
    if (!refused.isEmpty() && !partial) {
      throw refusedIds.explain(ids, refused);
    }
    return Batches.doneBut(refused);
  }
}
