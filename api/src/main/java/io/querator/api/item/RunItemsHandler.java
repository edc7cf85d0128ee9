package io.querator.api.item;

import com.google.protobuf.Timestamp;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Timestamps;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.api.work.ProduceHandler;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.routing.PartitionSlot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/// Handles `storage/items.run`.
final class RunItemsHandler
    implements CallHandler<StorageItemsRunRequest, StorageItemsRunResponse> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final PartitionCall<StorageItemsRunRequest, StorageItemsRunResponse> partition;

  RunItemsHandler(QueueLookup queues, Deadlines deadlines, Routes routes, JobRoutes jobs) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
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
    var _ = QueueLookup.partition(queue, request.getPartition()); // Rejects an invalid number.
    List<ItemId> ids = ids(request, context);
    var _ = time(request); // Rejects an invalid time even if no item is found.
    Set<String> joins = ConcurrentHashMap.newKeySet(); // The partitions are asked in parallel.
    BiFunction<PartitionSlot, Set<String>, List<String>> run =
        (slot, some) -> {
          StorageItemsRunResponse part =
              partition.on(
                  queue,
                  slot,
                  request.toBuilder().setPartition(slot.index()).clearIds().addAllIds(some).build(),
                  context);
          joins.addAll(part.getWaitingForPartsList());
          return part.getSkippedList();
        };

    Map<ItemId, Job> found = jobs.locate(queue, ids, context, ItemSearches.TIMEOUT);
    Map<ItemId, Job> latest = new HashMap<>(found);
    Set<ItemId> moved =
        IdsByPartition.follow(
            found,
            rest -> {
              Map<ItemId, Job> again = jobs.locate(queue, rest, context, ItemSearches.TIMEOUT);
              latest.putAll(again);
              return again;
            },
            run);
    latest.values().removeIf(job -> !joins.contains(job.id().toString()));
    return StorageItemsRunResponse.newBuilder()
        .addAllSkipped(IdsByPartition.without(ids, moved))
        .addAllNotFound(IdsByPartition.without(ids, found.keySet()))
        .addAllWaitingForParts(texts(ids.stream().distinct().filter(latest::containsKey).toList()))
        .build();
  }

  private StorageItemsRunResponse runIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsRunRequest request,
      RequestContext context) {
    List<ItemId> ids = ids(request, context);
    long deadline = deadlines.byDefault(context);
    OptionalLong time = time(request);
    if (time.isPresent()) {
      var reschedule = new JobCommand.Reschedule(ids, time.getAsLong());
      return StorageItemsRunResponse.newBuilder()
          .addAllSkipped(
              texts(Refusals.value(slot.index(), queue.call(slot, reschedule, deadline))))
          .build();
    }
    var run = new JobCommand.RunNow(ids, !request.hasProtectJoins() || request.getProtectJoins());
    JobCommand.Skipped skipped = Refusals.value(slot.index(), queue.call(slot, run, deadline));
    return StorageItemsRunResponse.newBuilder()
        .addAllSkipped(texts(skipped.ids()))
        .addAllWaitingForParts(texts(skipped.waitingForParts()))
        .build();
  }

  private static List<String> texts(List<ItemId> ids) {
    return ids.stream().map(ItemId::toString).toList();
  }

  private static List<ItemId> ids(StorageItemsRunRequest request, RequestContext context) {
    if (request.getIdsCount() == 0 || context.listed() > Limits.SELECTED_ITEMS_MAX) {
      throw Refusals.invalid(
          "ids is invalid; must have 1 to " + Limits.SELECTED_ITEMS_MAX + " ids");
    }
    return request.getIdsList().stream().map(ItemSearches::id).toList();
  }

  /// Returns the time to which the items are moved, or empty if they run now.
  private OptionalLong time(StorageItemsRunRequest request) {
    boolean hasTime = Timestamps.isSet(request.hasEnqueueAt(), request.getEnqueueAt());
    if (request.getDelay().isEmpty() && !hasTime) {
      return OptionalLong.empty();
    }
    Timestamp time = hasTime ? request.getEnqueueAt() : null;
    return OptionalLong.of(
        ProduceHandler.enqueueAt(request.getDelay(), time, deadlines.calendar()));
  }
}
