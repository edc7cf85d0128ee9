package io.querator.api.diagnose;

import io.querator.api.RequestContext;
import io.querator.api.checkpoint.RecentGiveBacks;
import io.querator.api.checkpoint.RecentGiveBacks.StepErrors;
import io.querator.api.checkpoint.SdkRecord;
import io.querator.api.checkpoint.SdkRecord.StepError;
import io.querator.api.route.NodeCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueueReason;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Gets the [RecentGiveBacks] of queues from the owners of their partitions. Thread-safe.
final class GiveBackReports {
  /// Asks another node for [#summariesHere].
  static final QueuesOverviewRequest REQUEST =
      QueuesOverviewRequest.newBuilder().setFilter("~" + Notice.UNREADABLE.text()).build();

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Queues queues;
  private final InstantSource calendar;
  private final RecentGiveBacks recent;
  private final NodeCall<QueueExplainRequest, QueueExplainResponse> explains;
  private final NodeCall<QueuesOverviewRequest, QueuesOverviewResponse> overviews;

  /// What the notices of a queue depend on.
  ///
  /// @param stepErrors about how many there were in the last minute
  record Summary(boolean unreadable, int stepErrors) {
    static final Summary NONE = new Summary(false, 0);

    static Summary of(List<QueueReason> reasons) {
      return new Summary(
          only(Notice.UNREADABLE, reasons).findAny().isPresent(),
          only(Notice.STEPS_FAILING, reasons).mapToInt(QueueReason::getCount).sum());
    }

    private Summary plus(Summary other) {
      return new Summary(unreadable || other.unreadable, stepErrors + other.stepErrors);
    }
  }

  GiveBackReports(Queues queues, InstantSource calendar, Routes routes, RecentGiveBacks recent) {
    this.queues = queues;
    this.calendar = calendar;
    this.recent = recent;
    explains = routes.onNodes(Call.QUEUE_EXPLAIN, TIMEOUT);
    overviews = routes.onNodes(Call.QUEUES_OVERVIEW, TIMEOUT);
  }

  /// Returns at most one example of an unreadable job, and one of a step's error.
  List<QueueReason> of(ServedQueue queue, QueueStats stats, RequestContext context) {
    List<PartitionSlot> slots = candidates(queue, stats).toList();
    if (slots.isEmpty()) {
      return List.of();
    }
    var request = QueueExplainRequest.newBuilder().setQueueName(queue.name()).build();
    Stream<QueueReason> elsewhere =
        explains.askOwners(slots, request, context).stream()
            .flatMap(Optional::stream)
            .flatMap(answer -> answer.getReasonsList().stream());
    List<QueueReason> all = Stream.concat(here(queue).stream(), elsewhere).toList();
    return Stream.concat(
            only(Notice.UNREADABLE, all).limit(1),
            only(Notice.STEPS_FAILING, all)
                .limit(1)
                .map(one -> one.toBuilder().setCount(Summary.of(all).stepErrors()).build()))
        .toList();
  }

  /// Returns the summaries by the name of the queue.
  Map<String, Summary> summaries(
      Collection<ServedQueue> shown, Function<String, QueueStats> stats, RequestContext context) {
    List<PartitionSlot> slots =
        shown.stream().flatMap(queue -> candidates(queue, stats.apply(queue.name()))).toList();
    if (slots.isEmpty()) {
      return Map.of();
    }
    return Stream.concat(
            Stream.of(summariesHere()),
            overviews.askOwners(slots, REQUEST, context).stream().flatMap(Optional::stream))
        .flatMap(answer -> answer.getItemsList().stream())
        .filter(line -> isActive(stats.apply(line.getQueueName())))
        .collect(
            Collectors.toMap(
                QueueOverview::getQueueName,
                line -> new Summary(line.getNoticesCount() > 0, line.getRetrying()),
                Summary::plus));
  }

  /// The part of `queues.overview` that another node asks for. `retrying` has the steps' errors.
  QueuesOverviewResponse summariesHere() {
    QueuesOverviewResponse.Builder answer = QueuesOverviewResponse.newBuilder();
    for (ServedQueue queue : queues.all()) {
      Summary summary = Summary.of(here(queue));
      if (!summary.equals(Summary.NONE)) {
        answer
            .addItemsBuilder()
            .setQueueName(queue.name())
            .setRetrying(summary.stepErrors())
            .addAllNotices(summary.unreadable() ? List.of(Notice.UNREADABLE.text()) : List.of());
      }
    }
    return answer.build();
  }

  /// The part of `queue.explain` that another node asks for.
  List<QueueReason> here(ServedQueue queue) {
    if (!queue.settings().keeping().keeps()) {
      return List.of();
    }
    Instant now = calendar.instant();
    Stream<QueueReason> unreadable =
        queue.partitions().stream()
            .flatMap(slot -> recent.unreadJob(slot.key()).stream())
            .limit(1)
            .map(job ->
                StepReasons.unreadable("job " + job.origin(), job.record(), job.at()).toBuilder()
                    .setId(job.origin())
                    .build());
    List<StepErrors> errors =
        queue.partitions().stream()
            .flatMap(slot -> recent.stepErrors(slot.key()).stream())
            .toList();
    double perMinute = errors.stream().mapToDouble(one -> one.perMinuteAt(now)).sum();
    Optional<QueueReason> failing =
        errors.stream()
            .max(Comparator.comparing(StepErrors::at))
            .map(latest -> failing(latest.last(), Math.round(perMinute)));
    return Stream.concat(unreadable, failing.stream()).toList();
  }

  private static QueueReason failing(StepError example, long perMinute) {
    return Reasons.reason(
        Notice.STEPS_FAILING.text(),
        perMinute,
        "Steps with their own attempts have just failed, such as %s%s: %s"
            .formatted(
                Words.quoted(example.step()),
                StepReasons.statusAndCode(example.response()),
                Words.ending(SdkRecord.firstLine(example.error()))),
        "Their jobs count as delayed until the next attempt. If this lasts, fix the cause.");
  }

  /// Returns the partitions whose owners have just responded, if they can have anything to report.
  private static Stream<PartitionSlot> candidates(ServedQueue queue, QueueStats stats) {
    return queue.settings().keeping().keeps() && isActive(stats)
        ? stats.partitions().stream()
            .filter(partition -> !partition.stalled())
            .flatMap(partition -> Stream.ofNullable(queue.partition(partition.index())))
        : Stream.empty();
  }

  private static boolean isActive(QueueStats stats) {
    return stats.waiting() + stats.leased() + stats.scheduled() > 0
        && stats.recent().sum(Kind.LEASED, RecentWork.POINTS) > 0;
  }

  private static Stream<QueueReason> only(Notice notice, List<QueueReason> reasons) {
    return reasons.stream().filter(reason -> reason.getCode().equals(notice.text()));
  }
}
