package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.CheckpointFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.ItemFlows;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.api.job.CheckpointUse;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.Reply;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.SplitRequest;
import io.querator.service.ServedQueue;
import io.querator.service.join.JoinAddress;
import io.querator.service.join.JoinWatch;
import io.querator.service.join.SeenPart;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Handles `queue.split`.

record SplitHandler(
    QueueLookup queues,
    Deadlines deadlines,
    RefusedIds refusedIds,
    FollowUps followUps,
    CheckpointUse checkpointUse,
    JoinWatch joins)
    implements CallHandler<QueueSplitRequest, Reply> {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final Duration WAIT_MIN = Duration.ofMillis(1);

  /// An ancestor in an unavailable partition must not make the split fail. The check therefore
  /// takes at most this long, and at most half of the time that the call has left.
  private static final Duration ANCESTORS_TIMEOUT = Duration.ofSeconds(2);

  @Override
  public Reply handle(QueueSplitRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    long deadline = deadlines.of(context, RequestTimeout.ofWorker(request.getRequestTimeout()));
    Texts.checkSize("memo", request.getMemo(), Limits.MEMO_BYTES_MAX);
    Duration timeout = Durations.delay("timeout", request.getTimeout());
    Duration min = CheckpointFields.isWait(request) ? WAIT_MIN : TIMEOUT_MIN;
    if (!request.getTimeout().isEmpty() && timeout.compareTo(min) < 0) {
      throw Refusals.invalid(
          "timeout is invalid; cannot be less than '" + GoDuration.format(min) + "'");
    }
    CheckpointFields.check(request);
    if (CheckpointFields.isWait(request) || !request.getGather().isEmpty()) {
      checkpointUse.check(queue, slot, request.getId(), deadline);
    }
    var ids = new RefusedIds.Request(queue, slot, "split", deadline);
    ItemId id = refusedIds.parse(ids, List.of(request.getId())).getFirst();

    List<FollowUp> parts = followUps.parts(queue, request.getPartsList(), context);
    checkGroups(ids, id, request.getPartsList(), context);
    LeaseCommand.Split command =
        new LeaseCommand.Split(
            id,
            new SplitRequest(
                parts,
                request.getMemo(),
                Micros.of(timeout),
                request.getRequireSuccess(),
                request.getGather(),
                request.getUntilList(),
                request.getSleep()));
    if (!Refusals.value(slot.index(), queue.complete(slot, command, deadline))) {
      throw refusedIds.explain(ids, List.of(id));
    }
    return Refusals.DONE;
  }

  /// The item and its ancestors block their groups while they wait, so a part in one of those
  /// groups could never run.
  private void checkGroups(
      RefusedIds.Request call, ItemId id, List<QueueProduceItem> parts, RequestContext context) {
    String queue = call.queue().name();
    Set<SeenPart.Order> groups = new HashSet<>();
    for (QueueProduceItem part : parts) {
      ItemFlow flow = ItemFlows.of(part);
      if (!flow.group().isEmpty()) {
        groups.add(order(part.getQueueName().isEmpty() ? queue : part.getQueueName(), flow));
      }
    }
    if (groups.isEmpty()) {
      return;
    }
    ItemExtra item =
        Refusals.value(
                call.slot().index(),
                refusedIds.items().find(call.queue(), call.slot(), id, call.deadline()))
            .map(one -> one.item().extra())
            .orElse(ItemExtra.NONE);
    if (groups.contains(order(queue, item.flow()))) {
      throw Refusals.invalid("parts is invalid; a part cannot wait in the group of its own item");
    }
    if (item.partOf().isEmpty()) {
      return;
    }
    long now = Micros.of(deadlines.clock().instant());
    long deadline = now + Math.min((call.deadline() - now) / 2, Micros.of(ANCESTORS_TIMEOUT));
    if (joins
        .diagnosis(queues.memory(call.queue(), context), deadline)
        .waitingFrom(JoinAddress.above(item.chain()))
        .anyMatch(ancestor -> groups.contains(ancestor.order()))) {
      throw Refusals.invalid(
          "parts is invalid; a part cannot wait in the group of an item that waits for it, use another group");
    }
  }

  private static SeenPart.Order order(String queue, ItemFlow flow) {
    return new SeenPart.Place(queue, flow.tenant(), flow.group()).order();
  }
}
