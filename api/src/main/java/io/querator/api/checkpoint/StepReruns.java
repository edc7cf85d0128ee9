package io.querator.api.checkpoint;

import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionHandler;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.queue.JobCommand;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.job.JobRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Clears a failed step of a dead job, for a redrive with `rerun_step`. It runs on the owner of the
/// partition in which the job has died.
///
/// No worker can write a step while the job has its kept record. The plan is therefore made outside
/// the partition loop, which applies it only if that record still exists.
public final class StepReruns
    implements PartitionHandler<QueueRedriveRequest, QueueRedriveResponse> {
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final ListCheckpointsHandler checkpoints;

  public StepReruns(
      QueueLookup queues, Deadlines deadlines, JobRoutes jobs, ListCheckpointsHandler checkpoints) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.checkpoints = checkpoints;
  }

  public static ReplyException refusal(String reason) {
    return Refusals.invalid("rerun_step is invalid; " + reason);
  }

  public static ReplyException notKept() {
    return refusal("the job's own queue has no record of its death, so it has no steps to clear");
  }

  /// @param request has the job's origin as its only id
  @Override
  public QueueRedriveResponse handle(
      ServedQueue queue, PartitionSlot slot, QueueRedriveRequest request, RequestContext context) {
    long deadline = deadlines.of(context, TIMEOUT);
    String origin = request.getIds(0);
    ListedItem job =
        JobRoutes.value(
                slot.index(),
                jobs.in(queue, slot, deadline)
                    .read(ItemSearches.id(origin), queues.reader(queue, context)))
            .filter(found ->
                JobRules.rerunStep(found.phase(), !found.item().extra().chain().isUndone()))
            .orElseThrow(StepReruns::notKept);
    var clear =
        new RerunPlan(request.getRerunStep(), read(queue, slot, origin, context))
            .request(job.id(), origin, job.item().extra().chain());
    if (request.getDryRun()) {
      context.access().markDryRun();
    } else if (!Refusals.value(
        slot.index(), queue.call(slot, new JobCommand.Checkpoints<>(clear), deadline))) {
      throw notKept();
    }
    return QueueRedriveResponse.getDefaultInstance();
  }

  /// Leaves out the values that the plan does not need, which can have 32 MiB together.
  private List<Checkpoint> read(
      ServedQueue queue, PartitionSlot slot, String origin, RequestContext context) {
    var request = QueueCheckpointsRequest.newBuilder().setId(origin).setOmitLarge(true);
    Reservation memory = queues.memory(queue, context);
    long reserved = memory.bytes();
    List<Checkpoint> all = new ArrayList<>();
    do {
      QueueCheckpointsResponse page = checkpoints.handleIn(queue, slot, request.build(), context);
      for (Checkpoint one : page.getItemsList()) {
        boolean isNeeded = one.getRejected() || one.getName().startsWith("querator:");
        all.add(isNeeded ? one : one.toBuilder().clearValue().build());
        reserved += MemoryPool.costOf(all.getLast().getSerializedSize());
      }
      memory.shrinkTo(reserved);
      request.setPivot(page.getNext());
    } while (!request.getPivot().isEmpty());
    return all;
  }
}
