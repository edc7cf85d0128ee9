package io.querator.api.checkpoint;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.api.field.CheckpointFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RequestTimeout;
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.PartitionHandler;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueSignalRequest;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.WriteResult;
import io.querator.service.ServedQueue;
import io.querator.service.job.Job;
import io.querator.service.job.PartitionJobs;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles `queue.signal`.
final class SignalHandler implements CallHandler<QueueSignalRequest, Checkpoint> {

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final CheckpointUse checkpointUse;
  private final AfterOutbox afterOutbox;
  private final PartitionCall<QueueSignalRequest, Checkpoint> partition;

  SignalHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      JobRoutes jobs,
      CheckpointUse checkpointUse,
      AfterOutbox afterOutbox) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.checkpointUse = checkpointUse;
    this.afterOutbox = afterOutbox;
    partition =
        routes.onPartitions(Call.QUEUE_SIGNAL, QueueSignalRequest::getQueueName, startingAt(null));
  }

  /// The part that the owner of the job's partition executes.
  CallHandler<QueueSignalRequest, Checkpoint> part() {
    return partition;
  }

  @Override
  public Checkpoint handle(QueueSignalRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    Duration timeout = RequestTimeout.ofWorker(request.getRequestTimeout());
    CheckpointFields.check(request);
    if (request.getAfterOutbox()) {
      afterOutbox.await(queue, request.getAlias(), context, timeout);
    }

    if (request.getAlias().isEmpty()) {
      ItemId id = ItemSearches.id(request.getId());
      Supplier<ReplyException> missing =
          () -> CheckpointUse.orKeepsNothing(queue, Refusals.noItem(request.getId()));
      if (jobs.needsLookup(queue)) {
        Job job =
            Optional.ofNullable(jobs.locate(queue, List.of(id), context, timeout).get(id))
                .orElseThrow(missing);
        return partition
            .locallyWith(startingAt(job))
            .on(queue, job.slot(), request, context, timeout);
      }
      PartitionSlot slot = jobs.partitionOf(queue, id, context, timeout).orElseThrow(missing);
      return partition.on(queue, slot, request, context, timeout);
    }
    AliasFields.checkLookup(request.getId(), request.getAlias());
    String unknown = "alias is invalid; no item has the alias '" + request.getAlias() + "'";
    Job job =
        afterOutbox
            .lookUp(
                queue,
                request.getAfterOutbox(),
                context,
                timeout,
                () -> jobs.withAlias(queue, request.getAlias(), context, timeout))
            .orElseThrow(() ->
                CheckpointUse.orKeepsNothing(
                    queue, Refusals.invalid(RefusalCode.NO_ITEM, unknown)));
    QueueSignalRequest byOrigin =
        request.toBuilder().clearAlias().setId(job.origin().toString()).build();
    return partition.locallyWith(startingAt(job)).on(queue, job.slot(), byOrigin, context, timeout);
  }

  /// @param found the result of an earlier lookup, which saves the first lookup in the partition
  private PartitionHandler<QueueSignalRequest, Checkpoint> startingAt(@Nullable Job found) {
    return (queue, slot, request, context) -> handleIn(queue, slot, request, context, found);
  }

  /// Follows the job if it moves between the lookup and the write, until the deadline.
  private Checkpoint handleIn(
      ServedQueue queue,
      PartitionSlot slot,
      QueueSignalRequest request,
      RequestContext context,
      @Nullable Job found) {
    long deadline = deadlines.of(context, RequestTimeout.ofWorker(request.getRequestTimeout()));
    var signal =
        new CheckpointRecord(
            CheckpointRecord.Kind.SIGNAL, request.getName(), request.getValue(), 0);
    PartitionJobs here = jobs.in(queue, slot, deadline);
    ItemId id = ItemSearches.id(request.getId());
    checkpointUse.check(queue, slot, request.getId(), deadline);
    ItemId refused = null;
    while (true) {
      Job job =
          found != null && refused == null
              ? found
              : JobRoutes.value(slot.index(), here.locate(List.of(id))).get(id);
      if (job == null) {
        throw Refusals.noItem(request.getId());
      }
      id = job.origin();
      var command =
          new JobCommand.Checkpoints<>(
              new CheckpointRequest.Signal(job.id(), id.toString(), signal));
      WriteResult result = Refusals.value(slot.index(), queue.call(slot, command, deadline));
      Optional<Checkpoint> stored = CheckpointMessages.of(result, queues.memory(queue, context));
      if (stored.isPresent()) {
        return stored.get().toBuilder().setJobDead(job.hasDied()).build();
      }
      // A dead job is looked up once more, because a redrive may just have replaced its record.
      if (job.hasDied() ? job.id().equals(refused) : job.stage() != Job.Stage.UNFINISHED) {
        throw Refusals.invalid("item cannot be signalled; '" + id + "' has ended");
      }
      refused = job.id();
    }
  }
}
