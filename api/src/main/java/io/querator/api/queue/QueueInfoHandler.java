package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.service.ServedQueue;
import java.util.List;

/// Handles `queues.info`.
public record QueueInfoHandler(QueueLookup queues, QueuePlacements placements)
    implements CallHandler<QueuesInfoRequest, QueueInfo> {
  @Override
  public QueueInfo handle(QueuesInfoRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    return placements.describe(List.of(queue), context.access()).getFirst();
  }
}
