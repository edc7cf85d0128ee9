package io.querator.api.item;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RequestTimeout;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ListedItem;
import io.querator.service.job.Job;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Handles `storage/items.find`.
public final class FindItemHandler implements CallHandler<StorageItemsFindRequest, QueueItem> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final PartitionCall<StorageItemsFindRequest, QueueItem> partition;

  public FindItemHandler(QueueLookup queues, Deadlines deadlines, Routes routes, JobRoutes jobs) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    partition =
        routes.onPartitions(
            Call.STORAGE_ITEMS_FIND, StorageItemsFindRequest::getQueueName, this::findIn);
  }

  /// The part that searches one partition. Its answer has no item if the partition has none.
  CallHandler<StorageItemsFindRequest, QueueItem> part() {
    return partition;
  }

  /// Like [#handle], and also finds a job whose outbox row has just been committed, or that only
  /// the dead-letter queue has.
  CallHandler<StorageItemsFindRequest, QueueItem> with(AfterOutbox afterOutbox) {
    return (request, context) -> {
      ServedQueue queue = queues.find(request.getQueueName(), context.access());
      if (request.getAlias().isEmpty() && !request.getAfterOutbox()) {
        return findById(queue, request, context)
            .or(() -> deadLetter(queue, request, context))
            .orElseThrow(() -> Refusals.noItem(request.getId()));
      }
      if (request.getAfterOutbox()) {
        afterOutbox.await(queue, request.getAlias(), context, timeout(request));
      }
      return afterOutbox
          .lookUp(
              queue,
              request.getAfterOutbox(),
              context,
              timeout(request),
              () -> locateAndRead(queue, request, context))
          .orElseThrow(() -> unknownAlias(request));
    };
  }

  private static ReplyException unknownAlias(StorageItemsFindRequest request) {
    return Refusals.invalid(
        RefusalCode.NO_ITEM, "invalid alias; '" + request.getAlias() + "' does not exist");
  }

  @Override
  public QueueItem handle(StorageItemsFindRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    if (!request.getAlias().isEmpty()) {
      return locateAndRead(queue, request, context).orElseThrow(() -> unknownAlias(request));
    }
    return findById(queue, request, context).orElseThrow(() -> Refusals.noItem(request.getId()));
  }

  /// A job arrives in the dead-letter queue before it leaves its own queue, so it must be looked
  /// for in this order. The caller needs the call's permission for both queues.
  private Optional<QueueItem> deadLetter(
      ServedQueue queue, StorageItemsFindRequest request, RequestContext context) {
    String name = queue.settings().deadQueue();
    ServedQueue dead = name.isEmpty() ? null : queues.seek(name, true);
    if (dead == null || !context.access().may(dead.record().namespace(), name)) {
      return Optional.empty();
    }
    return findById(dead, request.toBuilder().setQueueName(name).build(), context)
        .filter(letter -> letter.getItem().getDeadFrom().equals(queue.name()))
        .map(letter ->
            letter.toBuilder()
                .setState("dead")
                .setStatus("dead")
                .setDeadQueue(name)
                .setItem(letter.getItem().toBuilder().clearStatus().setPhase("dead"))
                .build());
  }

  private Optional<QueueItem> findById(
      ServedQueue queue, StorageItemsFindRequest request, RequestContext context) {
    ItemId id = ItemSearches.id(request.getId());
    return jobs.needsLookup(queue)
        ? locateAndRead(queue, request, context)
        : candidates(queue, id).stream()
            .map(slot -> partition.on(queue, slot, request, context, timeout(request)))
            .filter(QueueItem::hasItem)
            .findFirst();
  }

  /// Starts again if the job moves between the two steps.
  private Optional<QueueItem> locateAndRead(
      ServedQueue queue, StorageItemsFindRequest request, RequestContext context) {
    Duration timeout = timeout(request);
    do {
      Job job =
          jobs.locate(queue, request.getId(), request.getAlias(), context, timeout).orElse(null);
      if (job == null) {
        return Optional.empty();
      }
      StorageItemsFindRequest part =
          request.toBuilder().clearAlias().setId(job.id().toString()).build();
      QueueItem found = partition.on(queue, job.slot(), part, context, timeout);
      if (found.hasItem()) {
        return Optional.of(found);
      }
    } while (!context.time().left(timeout).isZero());
    throw Refusals.searchTooLong(JobRoutes.LONGER_TIMEOUT);
  }

  private static Duration timeout(StorageItemsFindRequest request) {
    String given = request.getRequestTimeout();
    return given.isEmpty() ? ItemSearches.TIMEOUT : RequestTimeout.ofWorker(given);
  }

  /// An item with an id from another queue has been dead-lettered or redriven, and can be anywhere.
  private static List<PartitionSlot> candidates(ServedQueue queue, ItemId id) {
    PartitionSlot origin = queue.partition(id.partition());
    return origin == null ? queue.partitions() : List.of(origin);
  }

  private QueueItem findIn(
      ServedQueue queue,
      PartitionSlot slot,
      StorageItemsFindRequest request,
      RequestContext context) {
    Outcome<Optional<ListedItem>> outcome =
        jobs.in(queue, slot, deadlines.of(context, timeout(request)))
            .read(ItemSearches.id(request.getId()), queues.reader(queue, context));
    return ItemSearches.value(slot.index(), outcome, JobRoutes.LONGER_TIMEOUT)
        .map(item -> JobMessages.of(queue, slot, item))
        .orElse(QueueItem.getDefaultInstance());
  }
}
