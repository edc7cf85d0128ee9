package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.checkpoint.JobRecords;
import io.querator.api.checkpoint.JobRecordsReader;
import io.querator.api.dead.DeadLetterQueues;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.queue.QueueInfos;
import io.querator.client.ReplyCode;
import io.querator.client.message.Outbox;
import io.querator.client.message.PushStatus;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLineup;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.health.ClusterFindings;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.WorkHistory;
import io.querator.storage.Micros;
import io.querator.storage.catalog.PushTarget;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Handles `queue.explain`, which says why a queue or one of its items is not being delivered.
///
/// For a queue, it collects a [QueueCondition] from all nodes, and [Reasons] turns that into
/// sentences with advice. For an item, [ExplainItemHandler] finds out where the item is.
///
/// @param item locates one item, and is executed by the owner of its partition
/// @param finder reads that item
public record ExplainHandler(
    QueueLookup queues,
    ClusterStats clusterStats,
    ClusterFindings findings,
    ClusterMember member,
    PartitionRouter router,
    InstantSource calendar,
    QueueOverviews overviews,
    Lineups lineups,
    ShownSchedules schedules,
    ExplainItemHandler item,
    CallHandler<StorageItemsFindRequest, QueueItem> finder,
    PartReasons parts,
    FailuresHandler failures,
    OutboxReports outboxes,
    PushReports pushes,
    HoldReasons holds,
    MemoryReasons memory,
    DeadItemReasons deadItems,
    WorkerReasons workers,
    JobRecordsReader records,
    GiveBackReports giveBacks,
    DeadLetterQueues deadQueues)
    implements CallHandler<QueueExplainRequest, QueueExplainResponse> {
  private static final FailuresHandler.Size FAILURES = new FailuresHandler.Size(1_000, 5);

  @Override
  public QueueExplainResponse handle(QueueExplainRequest request, RequestContext context) {
    WorkHistory.Reach reach = Histories.reach(request);
    if (!request.getId().isEmpty()) {
      return item(request, context);
    }
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    QueueCondition condition = condition(queue);
    QueueLineup lineup = lineups.of(queue, condition.stats(), context);
    Reasons reasons = reasons(queue, condition, lineup);
    QueueExplainResponse.Builder answer =
        answer(queue, reasons.answer()).addAllReasons(reasons.all());
    ShownFindings.of(findings, context.caller()).write(answer);
    answer.addAllReasons(new ScheduleReasons(schedules).of(queue.name(), condition, context));
    List<Outbox> tables = outboxes.all(context);
    answer.addAllReasons(OutboxReasons.of(queue.name(), tables));
    answer.addAllReasons(ChainReasons.ofQueue(condition.stats().chains(), queues.queues()));
    new SubscriptionReasons(queues.queues(), queue, condition).write(answer);
    answer.addAllReasons(
        new SourceReasons(clusterStats)
            .of(queue, condition.stats(), queues.shown(context.access())));
    answer.addAllReasons(memory.of(queue, condition.stats(), context));
    holds.of(queue, condition, context).ifPresent(answer::addReasons);
    DrainReason.of(queue).ifPresent(answer::addReasons);
    Optional<PushStatus> pushed = pushes.of(queue, context);
    PushTarget target = queue.record().definition().push();
    if (target != null) {
      new PushReasons(target, pushed.orElse(null), condition).write(answer);
    }
    answer.addAllReasons(HoldReasons.ofOutboxes(queue, tables));
    List<QueueReason> givenBack = giveBacks.of(queue, condition.stats(), context);
    answer.addAllReasons(givenBack);
    Set<String> resting = PushReports.isUrlResting(queue, pushed) ? Set.of(queue.name()) : Set.of();
    Set<String> dead =
        deadQueues.among(List.of(queue), Map.of(queue.name(), condition.stats()), context);
    new QueueDetails(queue, condition, router, member.node())
        .write(
            overviews
                .lines(queue, condition.stats(), dead, context.access())
                .withResting(resting)
                .withGiveBacks(Map.of(queue.name(), GiveBackReports.Summary.of(givenBack))),
            answer);
    answer.setInfo(QueueInfos.of(queue, context.access()));
    new StallReasons(queue.record(), condition, tables)
        .write(answer, deadItems.of(queue.record(), condition.stats()).orElse(null));
    if (!lineup.equals(Lineups.NONE)) {
      answer.setLineup(lineup);
    }
    if (reach != null) {
      answer.addAllSchedules(schedules.of(queue.name(), condition, context));
      Histories.write(clusterStats.activity(queue, reach), reach, answer);
    }
    if (condition.hasFailures()) {
      answer
          .getFiguresBuilder()
          .setFailures(failures.of(queue, condition.stats(), FAILURES, context));
    }
    workers.writeForQueue(answer, queue, condition, context);
    DeadItemReasons.ofDeadLetters(answer.getFigures()).ifPresent(answer::addReasons);
    DeadLetterAdvice.write(answer);
    CommandAdvice.write(answer);
    return answer.build();
  }

  /// The part that another node asks for: the location of one item, or this node's lineup, push
  /// status, hold, recent give-backs and waits for memory.
  QueueExplainResponse part(QueueExplainRequest request, RequestContext context) {
    if (!request.getId().isEmpty()) {
      return item.part().handle(request, context);
    }
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    QueueExplainResponse.Builder answer =
        QueueExplainResponse.newBuilder()
            .setLineup(lineups.here(queue))
            .addAllReasons(memory.here(queue))
            .addAllReasons(giveBacks.here(queue));
    holds.here(queue).ifPresent(answer::addReasons);
    pushes.here(queue).ifPresent(answer::setPush);
    return answer.build();
  }

  private static QueueExplainResponse.Builder answer(ServedQueue queue, String answer) {
    return QueueExplainResponse.newBuilder().setQueueName(queue.name()).setAnswer(answer);
  }

  /// Explains where an item is and, if it is waiting, what prevents its delivery.
  private QueueExplainResponse item(QueueExplainRequest request, RequestContext context) {
    QueueExplainResponse found;
    try {
      found = item.handle(request, context);
    } catch (ReplyException e) {
      if (e.code() != ReplyCode.RETRY_REQUEST || Refusals.isSearchTooLong(e)) {
        throw e;
      }
      return notServed(request, context, e);
    }
    String code = found.getReasons(0).getCode();
    if (code.equals(ItemReason.GONE)) {
      return found;
    }
    ServedQueue queue = queues.find(request.getQueueName());
    QueueExplainResponse.Builder answer =
        found.toBuilder().setInfo(QueueInfos.of(queue, context.access()));
    if (code.equals(ItemReason.WAITING)) {
      answer.addAllReasons(blocking(request, context, found.getReasonsCount() == 1));
      workers.writeIfStuck(answer, queue, condition(queue), context);
    }
    read(request, context).ifPresent(answer::setItem);
    StorageItem job = answer.getItem().getItem();
    Optional<JobRecords> stored =
        StepReasons.concern(code, job) ? records.read(queue, job, context) : Optional.empty();
    stored.ifPresent(
        all -> answer.addAllReasons(StepReasons.of(code, job, all, calendar.instant())));
    if (code.equals(ItemReason.WAITING) || code.equals(Reasons.SCHEDULED)) {
      WorkerReasons.writeIfGivenBack(answer, queue, stored.orElseGet(JobRecords::new));
    }
    parts.write(answer, context);
    DeadLetterAdvice.write(answer);
    CommandAdvice.write(answer);
    JobReasons.ofRedrive(job, Micros.of(calendar.instant())).ifPresent(answer::addReasons);
    return answer.build();
  }

  /// Reads the item. Returns empty if it has been removed in the meantime, or cannot be read now.
  private Optional<QueueItem> read(QueueExplainRequest request, RequestContext context) {
    try {
      return Optional.of(
          finder.handle(
              StorageItemsFindRequest.newBuilder()
                  .setQueueName(request.getQueueName())
                  .setId(request.getId())
                  .build(),
              context));
    } catch (ReplyException e) {
      return Optional.empty();
    }
  }

  /// @param free see [Reasons#blockingItem]
  private List<QueueReason> blocking(
      QueueExplainRequest request, RequestContext context, boolean free) {
    ServedQueue queue = queues.find(request.getQueueName());
    QueueCondition condition = condition(queue);
    List<QueueReason> blocking =
        reasons(queue, condition, lineups.of(queue, condition.stats(), context)).blockingItem(free);
    PushTarget target = queue.record().definition().push();
    if (target == null) {
      return blocking;
    }
    return new PushReasons(target, pushes.of(queue, context).orElse(null), condition)
        .adapt(
            Stream.concat(blocking.stream(), holds.of(queue, condition, context).stream())
                .toList());
  }

  private static Reasons reasons(ServedQueue queue, QueueCondition condition, QueueLineup lineup) {
    return new Reasons(
        condition, new FlowReasons(lineup, queue.record().definition()).all(condition.stats()));
  }

  private QueueExplainResponse notServed(
      QueueExplainRequest request, RequestContext context, ReplyException refusal) {
    List<QueueReason> blocking = blocking(request, context, true);
    if (blocking.isEmpty()) {
      throw refusal;
    }
    QueueExplainResponse.Builder answer =
        answer(
                queues.find(request.getQueueName()),
                "Nobody can tell where the item is: its partition is not served.")
            .addAllReasons(blocking);
    ShownFindings.of(findings, context.caller()).write(answer);
    return answer.build();
  }

  private QueueCondition condition(ServedQueue queue) {
    QueueStats stats = clusterStats.of(queue);
    return new QueueCondition(
        stats,
        queue.record().definition().pause(),
        stats.leased() == 0 ? List.of() : clusterStats.holders(queue),
        Micros.of(calendar.instant()),
        new UnservedPartitions(member).of(queue, stats));
  }
}
