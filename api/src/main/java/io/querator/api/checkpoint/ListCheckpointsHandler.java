package io.querator.api.checkpoint;

import io.querator.api.CallHandler;
import io.querator.api.CallMemory;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.Partition;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.checkpoint.CheckpointReader;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.job.PartitionJobs;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Epoch;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Handles `queue.checkpoints`.
public final class ListCheckpointsHandler
    implements CallHandler<QueueCheckpointsRequest, QueueCheckpointsResponse> {
  private static final int PAGE_ITEMS = 1_000;
  private static final long PAGE_BYTES = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// A page is read again if a round of the job's loop has ended during the read.
  private static final int READS_MAX = 10;

  /// A pivot is the number of the first checkpoint of a page.
  private static final Pattern PIVOT = Pattern.compile("[0-9]{0,10}");

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final CheckpointUse checkpointUse;
  private final PartitionCall<QueueCheckpointsRequest, QueueCheckpointsResponse> partition;

  public ListCheckpointsHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      JobRoutes jobs,
      CheckpointUse checkpointUse) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.checkpointUse = checkpointUse;
    partition =
        routes.onPartitions(
            Call.QUEUE_CHECKPOINTS, QueueCheckpointsRequest::getQueueName, this::handleIn);
  }

  /// The part that the owner of the job's partition executes.
  CallHandler<QueueCheckpointsRequest, QueueCheckpointsResponse> part() {
    return partition;
  }

  @Override
  public QueueCheckpointsResponse handle(QueueCheckpointsRequest request, RequestContext context) {
    ServedQueue queue =
        queues.find(request.getQueueName(), context.access(), Permission.QUEUE_STATS);
    ItemId id = ItemSearches.id(request.getId());
    if (!PIVOT.matcher(request.getPivot()).matches()) {
      throw Refusals.invalid("pivot is invalid; must be the next of the previous page");
    }

    // A worker's id names the job's partition, so most calls need no lookup across partitions.
    PartitionSlot named = queue.partition(id.partition());
    ReplyException missing = Refusals.noItem(request.getId());
    if (named != null) {
      try {
        return partition.on(queue, named, request, context, TIMEOUT);
      } catch (ReplyException e) {
        if (!e.text().equals(missing.text())) {
          throw e;
        }
      }
    }
    PartitionSlot slot =
        jobs.partitionOf(queue, id, context, TIMEOUT)
            .orElseThrow(() -> CheckpointUse.orKeepsNothing(queue, missing));
    return partition.on(queue, slot, request, context, TIMEOUT);
  }

  QueueCheckpointsResponse handleIn(
      ServedQueue queue,
      PartitionSlot slot,
      QueueCheckpointsRequest request,
      RequestContext context) {
    long deadline = deadlines.of(context, TIMEOUT);
    Partition open = slot.partition(deadline);
    ItemId id = ItemSearches.id(request.getId());
    FailedJobRecord failed =
        request.getOfFailedJob() ? failedJob(queue, slot, id, context, deadline) : null;
    Supplier<CheckpointIndex> indexes =
        () ->
            failed == null
                ? index(queue, slot, id, deadline)
                : indexOf(queue, slot, failed.origin(), deadline);
    if (failed == null) {
      checkpointUse.check(queue, slot, request.getId(), deadline);
    }
    CheckpointIndex index = indexes.get();
    if (open == null) {
      throw new MovedException(slot.index());
    }
    Reservation memory = queues.memory(queue, context);
    long reserved = memory.bytes();
    var reader = new CheckpointReader(open.store(), open.opened());
    Optional<QueueCheckpointsResponse> page = page(reader, index, request, memory);
    for (int reads = 1; page.isEmpty() && !index.loops().isEmpty() && reads < READS_MAX; reads++) {
      memory.shrinkTo(reserved);
      index = indexes.get();
      page = page(reader, index, request, memory);
    }
    if (failed != null) {
      failed.checkExists();
    }
    checkStillOwned(slot, open);
    return page.orElseThrow(Refusals::notReady);
  }

  /// A former owner could miss the job, or leave out a step that the worker would then run again.
  private static void checkStillOwned(PartitionSlot slot, @Nullable Partition open) {
    // The owner itself raises the epoch after a database error, so that of `opened()` may be old.
    if (open == null
        || !open.store()
            .superseded(Map.of(open.opened().key(), new Epoch(open.stats().epoch())))
            .isEmpty()) {
      throw new MovedException(slot.index());
    }
  }

  /// Returns empty if a checkpoint has been deleted since `index` was read.
  private static Optional<QueueCheckpointsResponse> page(
      CheckpointReader reader,
      CheckpointIndex index,
      QueueCheckpointsRequest request,
      Reservation memory) {
    int from = Math.clamp(Long.parseLong("0" + request.getPivot()), index.first(), index.end());
    int count = Math.min(index.end() - from, PAGE_ITEMS);
    while (index.sizeOf(count) > PAGE_BYTES) {
      count /= 2;
    }
    CallMemory.reserve(memory, MemoryPool.costOf(index.sizeOf(count)));
    return reader
        .page(index, from, from + count)
        .flatMap(
            page -> request.getOmitLarge() ? Optional.of(page) : withValues(reader, page, memory))
        .map(page -> response(page, from + page.size(), index));
  }

  /// Returns as many of `checkpoints` as fit into a page together with their large values.
  private static Optional<List<CheckpointRecord>> withValues(
      CheckpointReader reader, List<CheckpointRecord> checkpoints, Reservation memory) {
    List<CheckpointRecord> page = new ArrayList<>();
    long bytes = 0;
    for (CheckpointRecord checkpoint : checkpoints) {
      bytes += checkpoint.valueBytes();
      if (bytes > PAGE_BYTES && !page.isEmpty()) {
        break;
      }
      page.add(checkpoint);
    }
    long omitted = page.stream().mapToLong(CheckpointRecord::omittedBytes).sum();
    if (omitted > 0) {
      CallMemory.reserve(memory, MemoryPool.costOf(omitted));
    }
    return reader.withValues(page);
  }

  private static QueueCheckpointsResponse response(
      List<CheckpointRecord> page, int next, CheckpointIndex index) {
    QueueCheckpointsResponse.Builder response = QueueCheckpointsResponse.newBuilder();
    page.forEach(stored -> response.addItems(CheckpointMessages.of(stored)));
    return response.setNext(next < index.end() ? Integer.toString(next) : "").build();
  }

  private CheckpointIndex index(ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    var ofLeased = new JobCommand.Checkpoints<>(new CheckpointRequest.IndexOfLeased(id));
    Optional<CheckpointIndex> leased =
        Refusals.value(slot.index(), queue.call(slot, ofLeased, deadline));
    if (leased.isPresent()) {
      return leased.get();
    }
    Job job =
        JobRoutes.value(slot.index(), jobs.in(queue, slot, deadline).locate(List.of(id))).get(id);
    if (job == null) {
      checkStillOwned(slot, slot.partition(deadline));
      throw Refusals.noItem(id.toString());
    }
    return indexOf(queue, slot, job.origin().toString(), deadline);
  }

  private static CheckpointIndex indexOf(
      ServedQueue queue, PartitionSlot slot, String origin, long deadline) {
    var ofJob = new JobCommand.Checkpoints<>(new CheckpointRequest.IndexOf(origin));
    return Refusals.value(slot.index(), queue.call(slot, ofJob, deadline));
  }

  private FailedJobRecord failedJob(
      ServedQueue queue, PartitionSlot slot, ItemId id, RequestContext context, long deadline) {
    PartitionJobs here = jobs.in(queue, slot, deadline);
    return FailedJobRecord.of(
        new FailedJobRecord.Lookup(slot.index(), here, queues.reader(queue, context)), id);
  }
}
