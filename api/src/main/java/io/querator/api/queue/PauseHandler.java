package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.Deadlines;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.Reply;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.QueueDefinition.Pause;

/// Handles `queue.pause` and `queue.resume`.
public record PauseHandler(QueueDefinitions definitions, QueueLookup queues, Deadlines deadlines)
    implements CallHandler<QueuePauseRequest, Reply> {
  @Override
  public Reply handle(QueuePauseRequest request, RequestContext context) {
    queues.find(request.getQueueName(), context.access());
    if (!request.getLease() && !request.getProduce()) {
      throw Refusals.invalid("pause is invalid; one of 'lease', 'produce' must be true");
    }
    if (Text.utf8Bytes(request.getNote()) > Limits.PAUSE_NOTE_BYTES_MAX) {
      throw Refusals.invalid("note is invalid; cannot be greater than '2000' characters");
    }
    Texts.checkNoNul("note", request.getNote());
    return pause(
        request.getQueueName(),
        new Pause(request.getLease(), request.getProduce(), request.getNote()));
  }

  public Reply resume(String name, CallAccess access) {
    queues.find(name, access);
    return pause(name, Pause.NONE);
  }

  private Reply pause(String name, Pause pause) {
    return Refusals.changed(
        name,
        definitions.update(name, before -> before.withPause(pause), deadlines.ofDefinition()),
        "");
  }
}
