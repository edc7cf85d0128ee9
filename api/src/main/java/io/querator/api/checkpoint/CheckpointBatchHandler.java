package io.querator.api.checkpoint;

import io.querator.api.CallHandler;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.checkpoint.CheckpointHandler.Target;
import io.querator.api.field.CheckpointFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RequestTimeout;
import io.querator.api.route.Address;
import io.querator.api.route.PartitionOfIds;
import io.querator.api.route.Placements;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.CheckpointResult;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCheckpointBatchResponse;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.WriteResult;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Handles `queue.checkpoint.batch`. Each entry becomes the command of a single call, so the
/// partition limits, checks and refuses the entries one by one.
record CheckpointBatchHandler(QueueLookup queues, Deadlines deadlines, CheckpointHandler single) {
  private static final Address<QueueCheckpointBatchRequest> ADDRESS =
      new Address<>(
          QueueCheckpointBatchRequest::getQueueName,
          QueueCheckpointBatchRequest::getPartition,
          request ->
              RequestTimeout.orDefault(request.getRequestTimeout(), Limits.WORKER_TIMEOUT_DEFAULT));

  private static final Outcome<WriteResult> MOVED = new Outcome.NotExecuted<>(Outcome.Reason.MOVED);
  private static final Outcome<WriteResult> DELETED =
      new Outcome.NotExecuted<>(Outcome.Reason.DELETED);

  /// Returns the handler, which executes the call on the owner of its partition.
  CallHandler<QueueCheckpointBatchRequest, QueueCheckpointBatchResponse> onOwner(
      Routes routes, PartitionOfIds byIds, Placements placements) {
    var routed = routes.toOwner(Call.QUEUE_CHECKPOINT_BATCH, ADDRESS, this::handle);
    return byIds.ofBatch(
        ADDRESS,
        batch -> batch.getItemsList().stream().map(QueueCheckpointRequest::getId).toList(),
        placements.ofRequest(ADDRESS, routed));
  }

  private QueueCheckpointBatchResponse handle(
      QueueCheckpointBatchRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    Duration timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
    if (request.getItemsCount() == 0 || request.getItemsCount() > Limits.CHECKPOINT_BATCH_MAX) {
      throw Refusals.invalid(
          "items is invalid; a batch must have 1 to " + Limits.CHECKPOINT_BATCH_MAX + " entries");
    }
    long deadline = deadlines.of(context, timeout);
    return write(new Target(queue, slot, context, deadline), request.getItemsList());
  }

  private QueueCheckpointBatchResponse write(Target target, List<QueueCheckpointRequest> entries) {
    var response = QueueCheckpointBatchResponse.newBuilder();
    List<Command<WriteResult>> commands = new ArrayList<>(entries.size());
    for (QueueCheckpointRequest entry : entries) {
      CheckpointResult.Builder result = response.addItemsBuilder();
      try {
        commands.add(command(target, entry));
      } catch (ReplyException e) {
        result.setError(e.reply());
      }
    }
    Iterator<Outcome<WriteResult>> outcomes = execute(target, commands).iterator();
    for (int i = 0; i < entries.size(); i++) {
      CheckpointResult.Builder result = response.getItemsBuilder(i);
      if (!result.hasError()) {
        try {
          result.setCheckpoint(stored(target, entries.get(i), outcomes.next()));
        } catch (ReplyException e) {
          result.setError(e.reply());
        }
      }
    }
    return response.build();
  }

  private Command<WriteResult> command(Target target, QueueCheckpointRequest entry) {
    if (!entry.getQueueName().equals(target.queue().name())) {
      throw Refusals.invalid("queue name is invalid; an entry must name the queue of its batch");
    }
    CheckpointFields.check(entry);
    return single.command(target, entry);
  }

  /// @throws MovedException if the whole batch can go to the partition's next owner
  private static List<Outcome<WriteResult>> execute(
      Target target, List<Command<WriteResult>> commands) {
    List<Outcome<WriteResult>> outcomes =
        target.queue().callEach(target.slot(), commands, target.deadline());
    if (!outcomes.isEmpty() && outcomes.stream().allMatch(MOVED::equals)) {
      throw new MovedException(target.slot().index());
    }
    return outcomes;
  }

  private Checkpoint stored(
      Target target, QueueCheckpointRequest entry, Outcome<WriteResult> outcome) {
    // A drained partition also ends as deleted. A retry finds out whether the queue still exists.
    WriteResult result =
        Refusals.value(target.slot().index(), outcome.equals(DELETED) ? MOVED : outcome);
    // Otherwise a small request could need 100 MiB, and all entries would wait for that memory.
    if (result instanceof WriteResult.Stored(var earlier, var created)
        && !created
        && earlier.valueBytes() > CheckpointRecord.INLINE_BYTES_MAX) {
      throw Refusals.invalid("the stored value is too large for a batch; use queue.checkpoint");
    }
    return single.response(target, entry, result);
  }
}
