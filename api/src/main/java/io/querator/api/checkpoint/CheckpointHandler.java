package io.querator.api.checkpoint;

import io.querator.api.CallHandler;
import io.querator.api.CallMemory;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.CheckpointFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.ItemSearches;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.queue.WriteResult;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.queue.checkpoint.CheckpointReader;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.Round;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// Handles `queue.checkpoint`.
final class CheckpointHandler implements CallHandler<QueueCheckpointRequest, Checkpoint> {

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final CheckpointUse checkpointUse;
  private final RefusedIds refusedIds;
  private final RecentGiveBacks giveBacks;
  private final PartitionCall<QueueCheckpointRequest, Checkpoint> partition;

  /// The partition on this node that a call writes to.
  record Target(ServedQueue queue, PartitionSlot slot, RequestContext context, long deadline) {}

  CheckpointHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      CheckpointUse checkpointUse,
      RefusedIds refusedIds,
      RecentGiveBacks giveBacks) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.checkpointUse = checkpointUse;
    this.refusedIds = refusedIds;
    this.giveBacks = giveBacks;
    partition =
        routes.onPartitions(
            Call.QUEUE_CHECKPOINT, QueueCheckpointRequest::getQueueName, this::handleIn);
  }

  /// The part that the owner of the job's partition executes.
  CallHandler<QueueCheckpointRequest, Checkpoint> part() {
    return partition;
  }

  @Override
  public Checkpoint handle(QueueCheckpointRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    Duration timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
    ItemId id = ItemSearches.id(request.getId());
    CheckpointFields.check(request);
    PartitionSlot slot = queue.partition(id.partition());
    if (slot == null) {
      throw CheckpointUse.orKeepsNothing(
          queue, Refusals.noItem(request.getId()).with(Map.of(RefusedIds.DETAIL, request.getId())));
    }
    return partition.on(queue, slot, request, context, timeout);
  }

  private Checkpoint handleIn(
      ServedQueue queue,
      PartitionSlot slot,
      QueueCheckpointRequest request,
      RequestContext context) {
    long deadline = deadlines.of(context, RequestTimeout.ofWorker(request.getRequestTimeout()));
    var target = new Target(queue, slot, context, deadline);
    Outcome<WriteResult> outcome = queue.call(slot, command(target, request), deadline);
    return response(target, request, Refusals.value(slot.index(), outcome));
  }

  /// Returns the command for a request whose fields are valid, if its job may use checkpoints.
  Command<WriteResult> command(Target target, QueueCheckpointRequest request) {
    ItemId id = ItemSearches.id(request.getId());
    checkpointUse.check(target.queue(), target.slot(), request.getId(), target.deadline());
    var checkpoint =
        new CheckpointRecord(kind(request), request.getName(), request.getValue(), 0)
            .with(new Round(request.getLoop(), request.getRound(), request.getFinished()));
    OptionalInt releases =
        request.hasReleases() ? OptionalInt.of(request.getReleases()) : OptionalInt.empty();
    return new JobCommand.Checkpoints<>(
        new CheckpointRequest.Write(id, releases, checkpoint, request.getReplace()));
  }

  /// Returns the stored checkpoint, or throws the error for a write that was refused.
  Checkpoint response(Target target, QueueCheckpointRequest request, WriteResult result) {
    Reservation memory = queues.memory(target.queue(), target.context());
    if (result instanceof WriteResult.Stored(var earlier, _) && earlier.omitted() != null) {
      CallMemory.reserve(memory, MemoryPool.costOf(earlier.valueBytes()));
      return CheckpointMessages.of(withValue(earlier, target.slot(), target.deadline())).build();
    }
    Checkpoint stored =
        CheckpointMessages.of(result, memory).orElseThrow(() -> notLeased(target, request.getId()));
    if (request.getReplace()) {
      SdkRecord.of(stored)
          .ifPresent(record ->
              giveBacks.add(target.slot().key(), record, () -> origin(target, request.getId())));
    }
    return stored;
  }

  private ReplyException notLeased(Target target, String id) {
    var refused =
        new RefusedIds.Request(target.queue(), target.slot(), "checkpointed", target.deadline());
    return refusedIds.explain(refused, List.of(ItemSearches.id(id)));
  }

  /// Returns empty if the lease has just ended, or if the partition does not answer.
  private static Optional<String> origin(Target target, String leased) {
    var command =
        new JobCommand.Checkpoints<>(new CheckpointRequest.IndexOfLeased(ItemSearches.id(leased)));
    return target.queue().call(target.slot(), command, target.deadline())
            instanceof Outcome.Done<Optional<CheckpointIndex>>(var index)
        ? index.map(CheckpointIndex::origin)
        : Optional.empty();
  }

  private static CheckpointRecord withValue(
      CheckpointRecord large, PartitionSlot slot, long deadline) {
    Partition open = slot.partition(deadline);
    if (open == null) {
      throw new MovedException(slot.index());
    }
    return new CheckpointReader(open.store(), open.opened())
        .withValues(List.of(large))
        .orElseThrow(Refusals::notReady)
        .getFirst();
  }

  private static CheckpointRecord.Kind kind(QueueCheckpointRequest request) {
    if (request.getTimedOut()) {
      return CheckpointRecord.Kind.TIMED_OUT_SIGNAL;
    }
    return request.getRejected() ? CheckpointRecord.Kind.REJECTED_STEP : CheckpointRecord.Kind.STEP;
  }
}
