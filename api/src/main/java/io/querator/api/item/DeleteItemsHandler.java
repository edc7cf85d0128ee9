package io.querator.api.item;

import io.querator.api.CallHandler;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.job.PartitionJobs;
import io.querator.service.routing.PartitionSlot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/// Handles `storage/items.delete`.
final class DeleteItemsHandler implements CallHandler<StorageItemsDeleteRequest, Reply> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final PartitionCall<StorageItemsDeleteRequest, Reply> partition;

  DeleteItemsHandler(QueueLookup queues, Deadlines deadlines, Routes routes, JobRoutes jobs) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    partition =
        routes.onPartitions(
            Call.STORAGE_ITEMS_DELETE, StorageItemsDeleteRequest::getQueueName, this::deleteIn);
  }

  /// The part that the owner of one partition executes.
  CallHandler<StorageItemsDeleteRequest, Reply> part() {
    return partition;
  }

  @Override
  public Reply handle(StorageItemsDeleteRequest request, RequestContext context) {
    ServedQueue queue = queues.findCurrent(request.getQueueName(), context.access());
    PartitionSlot named = QueueLookup.partition(queue, request.getPartition());
    List<ItemId> ids = ids(request);
    BiFunction<PartitionSlot, Set<String>, List<String>> delete =
        (slot, some) ->
            deleteOnOwner(queue, slot, request.toBuilder().clearIds().addAllIds(some), context);
    if (!jobs.needsLookup(queue)) {
      return reply(ids, IdsByPartition.of(queue, ids, named).change(delete));
    }
    Map<ItemId, Job> found = jobs.locate(queue, ids, context, ItemSearches.TIMEOUT);
    Set<ItemId> deleted =
        queue.settings().keeping().keeps()
            ? withOrigins(queue, found).change(delete)
            : IdsByPartition.follow(
                found, rest -> jobs.locate(queue, rest, context, ItemSearches.TIMEOUT), delete);
    // A lookup does not find a damaged row, but the partition that has issued its id knows it.
    List<ItemId> unknown =
        ids.stream()
            .filter(id -> !found.containsKey(id) && queue.partition(id.partition()) != null)
            .toList();
    Set<ItemId> all = new HashSet<>(deleted);
    all.addAll(IdsByPartition.of(queue, unknown, named).change(delete));
    return reply(ids, all);
  }

  /// @return the ids that the partition does not have
  private List<String> deleteOnOwner(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsDeleteRequest.Builder request,
      RequestContext context) {
    StorageItemsDeleteRequest part =
        request.setQueueName(queue.name()).setPartition(slot.index()).build();
    try {
      return partition.on(queue, slot, part, context).getNotFoundList();
    } catch (MovedException e) {
      if (queue.partition(slot.key()) != null) {
        throw e;
      }
      return part.getIdsList(); // A partition that has been dropped in the meantime was empty.
    }
  }

  /// A job that was redriven into another partition may have left a kept record at its origin.
  private static IdsByPartition withOrigins(ServedQueue queue, Map<ItemId, Job> found) {
    IdsByPartition parts = new IdsByPartition();
    found.forEach((id, job) -> {
      parts.add(job.slot(), id);
      parts.add(Objects.requireNonNullElse(queue.partition(id.partition()), job.slot()), id);
    });
    return parts;
  }

  private Reply deleteIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsDeleteRequest request,
      RequestContext context) {
    List<ItemId> ids = ids(request);

    PartitionJobs here = jobs.in(queue, slot, deadlines.of(context, ItemSearches.TIMEOUT));
    return reply(
        ids,
        JobRoutes.value(
            slot.index(), request.getSkipEnded() ? here.deleteUnfinished(ids) : here.delete(ids)));
  }

  private static List<ItemId> ids(StorageItemsDeleteRequest request) {
    if (request.getIdsCount() == 0) {
      throw Refusals.invalid("ids is invalid; cannot be empty");
    }
    return request.getIdsList().stream().map(ItemSearches::id).toList();
  }

  private static Reply reply(List<ItemId> ids, Set<ItemId> deleted) {
    return Refusals.DONE.toBuilder().addAllNotFound(IdsByPartition.without(ids, deleted)).build();
  }
}
