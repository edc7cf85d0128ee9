package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.api.field.Timestamps;
import io.querator.client.Limits;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueExtendedItem;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.Extend;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;

/// Handles `queue.extend`.
public record ExtendHandler(
    QueueLookup queues, Deadlines deadlines, RefusedIds refusedIds, LeaseMessages messages)
    implements CallHandler<QueueExtendRequest, QueueExtendResponse> {
  @Override
  public QueueExtendResponse handle(QueueExtendRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    Duration timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
    Batches.check("ids", "max_extend_batch_size", context.listed());
    Duration lease = leaseTimeout(request, queue);
    Texts.checkSize("progress", request.getProgress(), Limits.PROGRESS_BYTES_MAX);
    var ids = new RefusedIds.Request(queue, slot, "extended", deadlines.of(context, timeout));
    if (request.getCheckOnly() && (request.getExact() || request.getFollow())) {
      throw Refusals.invalid("check_only is invalid; cannot be given with 'exact' or 'follow'");
    }
    List<ItemId> items = refusedIds.parse(ids, request.getIdsList());
    Command<List<Extended>> command =
        request.getCheckOnly()
            ? new LeaseCommand.CheckLeases(items)
            : new Extend(
                items,
                Micros.of(lease),
                request.getExact(),
                request.getFollow(),
                request.getProgress());
    QueueExtendResponse.Builder answer = QueueExtendResponse.newBuilder();
    for (Extended item : Refusals.value(slot.index(), queue.call(slot, command, ids.deadline()))) {
      answer.addItems(message(item));
    }
    return answer.build();
  }

  private QueueExtendedItem message(Extended item) {
    QueueExtendedItem.Builder message = QueueExtendedItem.newBuilder().setId(item.id().toString());
    if (item.isLost()) {
      return message.setLost(true).build();
    }
    if (!item.currentId().equals(item.id())) {
      message.setCurrentId(item.currentId().toString());
    }
    if (item.cancelReason() != null) {
      message.setLost(true).setCancelled(true).setCancelMessage(item.cancelReason());
    }
    if (item.isWaiting()) {
      return message.setWaiting(true).build();
    }
    return message
        .setLeaseDeadline(Timestamps.of(item.deadline()))
        .setLeaseLeft(messages.left(item.deadline()))
        .build();
  }

  /// Parses and validates the new lease timeout: see [Extend#leaseMicros].
  private static Duration leaseTimeout(QueueExtendRequest request, ServedQueue queue) {
    String text = request.getLeaseTimeout();
    if (text.isEmpty()) {
      return request.getExact() ? queue.record().definition().leaseTimeout() : Duration.ZERO;
    }
    return Durations.leaseTimeout(text, request.getExact() ? Duration.ZERO : Limits.EXTEND_MIN);
  }
}
