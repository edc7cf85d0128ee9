package io.querator.api.item;

import com.google.protobuf.Timestamp;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.api.work.ProduceHandler;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.routing.PartitionSlot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/// Handles `storage/items.run`.
final class RunItemsHandler
    implements CallHandler<StorageItemsRunRequest, StorageItemsRunResponse> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final PartitionCall<StorageItemsRunRequest, StorageItemsRunResponse> partition;

  RunItemsHandler(QueueLookup queues, Deadlines deadlines, Routes routes) {
    this.queues = queues;
    this.deadlines = deadlines;
    jobs = new JobRoutes(queues.service());
    partition =
        routes.onPartitions(
            Call.STORAGE_ITEMS_RUN, StorageItemsRunRequest::getQueueName, this::runIn);
  }

  /// The part that the owner of one partition executes.
  CallHandler<StorageItemsRunRequest, StorageItemsRunResponse> part() {
    return partition;
  }

  @Override
  public StorageItemsRunResponse handle(StorageItemsRunRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot named = QueueLookup.partition(queue, request.getPartition());
    List<ItemId> ids = ids(request, context);
    var _ = command(ids, request); // Rejects an invalid time even if no item is found.

    BiFunction<PartitionSlot, Set<String>, List<String>> run =
        (slot, some) ->
            partition
                .on(
                    queue,
                    slot,
                    request.toBuilder()
                        .setPartition(slot.index())
                        .clearIds()
                        .addAllIds(some)
                        .build(),
                    context)
                .getSkippedList();
    StorageItemsRunResponse.Builder answer = StorageItemsRunResponse.newBuilder();
    if (!jobs.isSupported()) {
      return answer
          .addAllSkipped(
              IdsByPartition.without(ids, IdsByPartition.of(queue, ids, named).change(run)))
          .build();
    }
    Map<ItemId, Job> found = jobs.locate(queue, ids, context, ItemSearches.TIMEOUT);
    Set<ItemId> moved =
        IdsByPartition.follow(
            found, rest -> jobs.locate(queue, rest, context, ItemSearches.TIMEOUT), run);
    return answer
        .addAllSkipped(IdsByPartition.without(ids, moved))
        .addAllNotFound(IdsByPartition.without(ids, found.keySet()))
        .build();
  }

  private StorageItemsRunResponse runIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsRunRequest request,
      RequestContext context) {
    Command<List<ItemId>> run = command(ids(request, context), request);
    List<ItemId> skipped =
        Refusals.value(slot.index(), queue.call(slot, run, deadlines.byDefault(context)));
    return StorageItemsRunResponse.newBuilder()
        .addAllSkipped(skipped.stream().map(ItemId::toString).toList())
        .build();
  }

  private static List<ItemId> ids(StorageItemsRunRequest request, RequestContext context) {
    if (request.getIdsCount() == 0 || context.listed() > Limits.SELECTED_ITEMS_MAX) {
      throw Refusals.invalid(
          "ids is invalid; must have 1 to " + Limits.SELECTED_ITEMS_MAX + " ids");
    }
    return request.getIdsList().stream().map(ItemSearches::id).toList();
  }

  private Command<List<ItemId>> command(List<ItemId> ids, StorageItemsRunRequest request) {
    if (request.getDelay().isEmpty() && !request.hasEnqueueAt()) {
      return new Command.RunNow(ids);
    }
    Timestamp time = request.hasEnqueueAt() ? request.getEnqueueAt() : null;
    return new Command.Reschedule(
        ids, ProduceHandler.enqueueAt(request.getDelay(), time, deadlines.calendar()));
  }
}
