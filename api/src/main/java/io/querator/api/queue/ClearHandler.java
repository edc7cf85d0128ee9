package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.NameFilters;
import io.querator.api.field.Selectors;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.Reply;
import io.querator.queue.RemovalCommand.Clear;
import io.querator.service.ServedQueue;
import io.querator.service.browse.FilteredClear;
import io.querator.service.browse.ItemFilter;

/// Handles `queue.clear`.
record ClearHandler(QueueLookup queues, PartitionCall<QueueClearRequest, Reply> part)
    implements CallHandler<QueueClearRequest, Reply> {

  static ClearHandler of(QueueLookup queues, Deadlines deadlines, Routes routes) {
    NameFilters names = new NameFilters(queues.queues());
    return new ClearHandler(
        queues,
        routes.onPartitions(
            Call.QUEUE_CLEAR,
            QueueClearRequest::getQueueName,
            (queue, slot, request, context) -> {
              Clear command =
                  new Clear(request.getQueue(), request.getScheduled(), request.getDestructive());
              long deadline = deadlines.byDefault(context);
              ItemFilter filter = names.of(queue, request.getTenant(), request.getGroup());
              if (filter != null
                  || !Refusals.value(slot.index(), queue.call(slot, command, deadline))) {
                Refusals.value(
                    slot.index(),
                    new FilteredClear(queue, filter, command, deadlines.calendar(), deadline)
                        .execute(slot));
              }
              return Refusals.DONE;
            }));
  }

  @Override
  public Reply handle(QueueClearRequest request, RequestContext context) {
    ServedQueue queue = queues.findCurrent(request.getQueueName(), context.access());
    if (!request.getQueue() && !request.getScheduled()) {
      throw Refusals.invalid("invalid clear request; one of 'queue', 'scheduled' must be true");
    }
    NameFilters.check(request.getTenant(), request.getGroup());
    if (request.getRequireSelector() && (request.getTenant() + request.getGroup()).isEmpty()) {
      throw Selectors.selectsAll();
    }
    Selectors.checkNotEmpty(request, context, "group");
    if (request.getGroup().isEmpty()) { // A group can belong to no tenant.
      Selectors.checkNotEmpty(request, context, "tenant");
    }
    part.changeEach(queue, request, context);
    return Refusals.DONE;
  }
}
