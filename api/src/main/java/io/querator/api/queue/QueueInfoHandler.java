package io.querator.api.queue;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;

/// Handles `queues.info`.
public record QueueInfoHandler(QueueLookup queues)
    implements CallHandler<QueuesInfoRequest, QueueInfo> {
  @Override
  public QueueInfo handle(QueuesInfoRequest request, RequestContext context) {
    return QueueInfos.of(queues.find(request.getQueueName(), context.access()), context.access());
  }
}
