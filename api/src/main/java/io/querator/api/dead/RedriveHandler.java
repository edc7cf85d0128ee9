package io.querator.api.dead;

import static java.util.Objects.requireNonNullElseGet;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.checkpoint.StepReruns;
import io.querator.api.field.CheckpointFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Selectors;
import io.querator.api.item.FindItemHandler;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.redrive.Redrives;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.catalog.Redrive;
import io.querator.storage.catalog.Redrive.Progress;
import io.querator.storage.catalog.Redrive.Selection;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Handles `queue.redrive`.
final class RedriveHandler implements CallHandler<QueueRedriveRequest, QueueRedriveResponse> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final StepReruns reruns;
  private final Redrives redrives;
  private final QueueDefinitions definitions;
  private final ClusterStats clusterStats;
  private final FindItemHandler letters;
  private final PartitionCall<QueueRedriveRequest, QueueRedriveResponse> partition;

  RedriveHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      JobRoutes jobs,
      StepReruns reruns,
      Redrives redrives,
      QueueDefinitions definitions,
      ClusterStats clusterStats) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.reruns = reruns;
    this.redrives = redrives;
    this.definitions = definitions;
    this.clusterStats = clusterStats;
    letters = new FindItemHandler(queues, deadlines, routes, jobs);
    partition =
        routes.onPartitions(Call.QUEUE_REDRIVE, QueueRedriveRequest::getDeadQueue, this::handleIn);
  }

  /// The part that counts the items of one partition for a dry run, or that clears a step.
  CallHandler<QueueRedriveRequest, QueueRedriveResponse> part() {
    return partition;
  }

  private QueueRedriveResponse handleIn(
      ServedQueue queue, PartitionSlot slot, QueueRedriveRequest request, RequestContext context) {
    if (!request.getRerunStep().isEmpty()) {
      return reruns.handle(queue, slot, request, context);
    }
    if (!context.access().isCheckedHere()) {
      context.access().markDryRun(); // On the receiving node, a count may precede a real redrive.
    }
    return RedriveMessages.counted(
        Refusals.value(
            slot.index(),
            redrives.count(queue, slot, redrive(request, context), request.getByCause())));
  }

  @Override
  public QueueRedriveResponse handle(QueueRedriveRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getDeadQueue(), context.access());
    checkTargets(request, queue, context.access());
    var _ = redrive(request, context); // Refuses an invalid request before any item is looked up.
    if (request.getRequireSelector() && RedriveSelections.selectsAll(request)) {
      throw Selectors.selectsAll();
    }
    Selectors.checkNotEmpty(request, context, "ids", "older_than", "parent", "max");
    if (request.getErrorMatch().equals(RedriveSelections.CONTAINS)) {
      Selectors.checkNotEmpty(request, context, "error");
    }
    boolean rerunsStep = !request.getRerunStep().isEmpty();
    if (rerunsStep) {
      CheckpointFields.check(request);
    }
    awaitDrift();
    DeadLetterIds.Resolved resolved =
        new DeadLetterIds(queues.queues(), jobs, queue, context).resolve(request);
    QueueRedriveRequest plain = resolved.request().toBuilder().clearRerunStep().build();
    if (rerunsStep && resolved.notFound().isEmpty()) {
      checkResumable(queue, plain, context);
      clearStep(queue, resolved.request(), context);
    }
    return execute(queue, plain, context).toBuilder().addAllNotFound(resolved.notFound()).build();
  }

  /// A step must not be cleared for a job that the redrive would then leave where it is.
  private void checkResumable(
      ServedQueue queue, QueueRedriveRequest request, RequestContext context) {
    if (!request.getDryRun()) {
      checkNoneRuns(queue.name(), queue.record().definition().redrive());
    }
    QueueRedriveResponse trial = RedriveMessages.sum(partition.readEach(queue, request, context));
    if (trial.getTotal() == 0) {
      throw StepReruns.refusal(
          trial.getKept().getNote().isEmpty()
              ? "the dead letter is leased, or does not match the other fields"
              : trial.getKept().getNote());
    }
  }

  private void clearStep(
      ServedQueue deadQueue, QueueRedriveRequest request, RequestContext context) {
    var find =
        StorageItemsFindRequest.newBuilder()
            .setQueueName(deadQueue.name())
            .setId(request.getIds(0));
    StorageItem letter = letters.handle(find.build(), context).getItem();
    // The caller's permission has been checked for these queues only.
    ServedQueue source =
        targets(deadQueue.name(), request.getTo(), context.access()).stream()
            .filter(
                queue -> !request.getTo().isEmpty() || queue.name().equals(letter.getDeadFrom()))
            .findAny()
            .orElseThrow(StepReruns::notKept);
    PartitionSlot slot =
        jobs.partitionOf(source, ItemId.parse(letter.getOrigin()), context, StepReruns.TIMEOUT)
            .orElseThrow(StepReruns::notKept);
    // The owner looks for the partition in the queue that `dead_queue` names.
    QueueRedriveRequest part =
        request.toBuilder().setDeadQueue(source.name()).setIds(0, letter.getOrigin()).build();
    var _ = partition.on(source, slot, part, context, StepReruns.TIMEOUT);
  }

  /// Waits until the creation times of the items that were just produced have passed. A cutoff in
  /// the future would need no wait, but would also select the items that die again during the
  /// redrive.
  private void awaitDrift() {
    try {
      Thread.sleep(deadlines.clock().drift());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusals.shutdown();
    }
  }

  private QueueRedriveResponse execute(
      ServedQueue queue, QueueRedriveRequest request, RequestContext context) {
    Redrive requested = redrive(request, context);
    if (request.getDryRun()) {
      context.access().markDryRun();
      return RedriveMessages.sum(partition.readEach(queue, request, context));
    }
    long waiting = clusterStats.waiting(queue);
    Redrive redrive = requested.withWaitingAtStart(Math.clamp(waiting, 0, Integer.MAX_VALUE));
    var _ =
        Refusals.changed(
            queue.name(),
            definitions.update(
                queue.name(),
                before -> {
                  Redrive latest = before.redrive();
                  if (latest != null && latest.id().equals(redrive.id())) {
                    return before;
                  }
                  checkNoneRuns(queue.name(), latest);
                  return before.withRedrive(redrive);
                },
                deadlines.ofDefinition()),
            "");
    return QueueRedriveResponse.newBuilder()
        .setRedrive(RedriveMessages.message(queue.name(), redrive))
        .build();
  }

  private void checkTargets(QueueRedriveRequest request, ServedQueue queue, CallAccess access) {
    targets(queue.name(), request.getTo(), access)
        .forEach(target ->
            access.check(Permission.QUEUE_PRODUCE, target.record().namespace(), target.name()));
  }

  private Redrive redrive(QueueRedriveRequest request, RequestContext context) {
    Instant now = Micros.instant(Micros.of(deadlines.calendar().instant()));
    Selection selection = RedriveSelections.of(request, now);
    checkNotNegative("max", request.getMax());
    checkNotNegative("rate", request.getRate());
    return new Redrive(
        requireNonNullElseGet(context.redriveId(), UUID::randomUUID).toString(),
        request.getTo(),
        selection,
        request.getMax(),
        request.getRate(),
        now,
        Progress.NONE);
  }

  /// Returns the queues that may receive items: the queue `to`, or if that is empty, all queues
  /// that use this dead-letter queue.
  private List<ServedQueue> targets(String deadQueue, String to, CallAccess access) {
    if (to.isEmpty()) {
      return queues.queues().withDeadQueue(deadQueue);
    }
    Texts.checkNoNul("to", to);
    if (to.equals(deadQueue)) {
      throw Refusals.invalid("to is invalid; '" + to + "' is the dead queue itself");
    }
    access.checkName(Permission.QUEUE_PRODUCE, to);
    ServedQueue target = queues.known(to);
    if (target == null) {
      throw Refusals.invalid("to is invalid; no such queue named '" + to + "'");
    }
    return List.of(target);
  }

  private static void checkNotNegative(String field, int number) {
    if (number < 0) {
      throw Refusals.invalid(field + " is invalid; cannot be negative");
    }
  }

  private static void checkNoneRuns(String deadQueue, @Nullable Redrive before) {
    if (before != null && before.isRunning()) {
      throw Refusals.redriveRunning(before.id(), deadQueue);
    }
  }
}
