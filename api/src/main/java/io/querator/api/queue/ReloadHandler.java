package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.Reply;
import io.querator.queue.ControlCommand.Reload;
import io.querator.service.ServedQueue;
import java.util.function.ObjLongConsumer;

/// Handles `queue.reload`.
record ReloadHandler(QueueLookup queues, PartitionCall<QueueReloadRequest, Reply> part)
    implements CallHandler<QueueReloadRequest, Reply> {

  /// @param reopen begins to reopen the failed partitions of a queue, and waits until a deadline
  static ReloadHandler of(
      QueueLookup queues, Deadlines deadlines, Routes routes, ObjLongConsumer<ServedQueue> reopen) {
    return new ReloadHandler(
        queues,
        routes.onPartitions(
            Call.QUEUE_RELOAD,
            QueueReloadRequest::getQueueName,
            (queue, slot, _, context) -> {
              long deadline = deadlines.byDefault(context);
              if (slot.isFailed()) {
                reopen.accept(queue, deadline);
              }
              Refusals.value(slot.index(), queue.call(slot, new Reload(), deadline));
              return Refusals.DONE;
            }));
  }

  @Override
  public Reply handle(QueueReloadRequest request, RequestContext context) {
    part.changeEach(queues.find(request.getQueueName(), context.access()), request, context);
    return Refusals.DONE;
  }
}
