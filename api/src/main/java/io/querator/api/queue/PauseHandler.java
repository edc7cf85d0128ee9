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
import io.querator.cluster.Release;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.QueueDefinition.Pause;
import java.util.Optional;
import java.util.function.Predicate;

/// Handles `queue.pause` and `queue.resume`.
public record PauseHandler(
    QueueLookup queues,
    Deadlines deadlines,
    QueueDefinitions definitions,
    Predicate<Release> clusterSupports)
    implements CallHandler<QueuePauseRequest, Reply> {
  private static final String OLDER_NODES =
      "A hold continues in the partitions of nodes older than 0.9.0, until it ends or they restart.";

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
    String name = request.getQueueName();
    return Refusals.changed(
        name,
        definitions.update(
            name,
            before -> before.withPause(added(before.pause(), request)),
            deadlines.ofDefinition()),
        "");
  }

  /// A pause never ends an earlier one, which may be somebody else's.
  private static Pause added(Pause before, QueuePauseRequest request) {
    return new Pause(
        before.lease() || request.getLease(),
        before.produce() || request.getProduce(),
        request.getNote().isEmpty() ? before.note() : request.getNote());
  }

  /// Also ends the holds of the queue's partitions. Their owners learn of that from the queue's
  /// record, so the call succeeds even if some of them are unavailable.
  public Reply resume(String name, CallAccess access) {
    queues.find(name, access);
    Reply done =
        Refusals.changed(
            name,
            definitions.updateIfNeeded(
                name, before -> Optional.of(before.resumed()), deadlines.ofDefinition()),
            "");
    // Previous release: its nodes do not end their holds.
    return clusterSupports.test(Release.V0_9)
        ? done
        : done.toBuilder().addWarnings(OLDER_NODES).build();
  }
}
