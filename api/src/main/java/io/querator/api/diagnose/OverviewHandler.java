package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.api.dead.DeadLetterQueues;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.queue.ListQueuesHandler;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueNoticeCount;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.health.ClusterFindings;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Parallel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Handles `queues.overview`.
record OverviewHandler(
    QueueLookup queues,
    ClusterStats clusterStats,
    ClusterFindings findings,
    StorageNotices storageNotices,
    QueueOverviews overviews,
    FailuresHandler failures,
    Lineups lineups,
    OutboxReports outboxes,
    PushReports pushes,
    GiveBackReports giveBacks,
    DeadLetterQueues deadQueues)
    implements CallHandler<QueuesOverviewRequest, QueuesOverviewResponse> {
  private static final int WITH_FAILURES_MAX = 3;
  private static final FailuresHandler.Size FAILURES = new FailuresHandler.Size(200, 0);

  @Override
  public QueuesOverviewResponse handle(QueuesOverviewRequest request, RequestContext context) {
    int limit = ListQueuesHandler.limit(request.getLimit());
    String pivot = ListQueuesHandler.pivot(request.getPivot());
    OverviewOrder order = OverviewOrder.of(request.getSort());
    OverviewFilter filter = OverviewFilter.of(request.getFilter());
    queues.checkLoaded();
    Collection<ServedQueue> served = queues.shown(context.access());
    ClusterStats.All stats = clusterStats.all(served);
    OverviewLines counted =
        overviews.lines(stats.queues(), deadQueues.among(served, stats.queues(), context));
    OverviewLines lines =
        counted
            .withResting(pushes.resting(served, context))
            .withGiveBacks(giveBacks.summaries(served, counted::stats, context));
    List<QueueOverview.Builder> all = served.stream().map(lines::line).toList();
    List<QueueOverview.Builder> matching =
        all.stream()
            .filter(filter::matches)
            .filter(line -> isIn(request.getNamespace(), line.getQueueName()))
            .sorted(order.comparator())
            .toList();
    QueuesOverviewResponse.Builder answer =
        QueuesOverviewResponse.newBuilder()
            .setAll(lines.sum(all))
            .setQueues(all.size())
            .setMatching(matching.size());
    matching.stream()
        .skip(start(matching, pivot, order))
        .limit(limit)
        .forEach(line -> answer.addItems(lines.complete(NoticeText.addTo(line))));
    if (request.getFailures()) {
      addFailures(answer, lines, context);
    }
    answer.addAllNotices(notices(all));
    stats.silent().forEach(node -> answer.addMissingNodes(node.value()));
    served.stream()
        .map(queue -> queue.record().namespace())
        .distinct()
        .sorted()
        .forEach(answer::addNamespaces);
    answer.addAllStorageNotices(
        storageNotices.of(stats.silent(), context.caller(), () -> outboxes.all(context)));
    answer.addAllFindings(ShownFindings.of(findings, context.caller()).messages());
    return answer.build();
  }

  private void addFailures(
      QueuesOverviewResponse.Builder answer, OverviewLines lines, RequestContext context) {
    List<Integer> failing =
        IntStream.range(0, answer.getItemsCount())
            .filter(index ->
                answer.getItems(index).getNoticesList().stream()
                    .anyMatch(notice -> Notice.of(notice).isAboutFailures()))
            .limit(WITH_FAILURES_MAX)
            .boxed()
            .toList();
    List<QueueOverview> found =
        Parallel.map(
            failing.stream().map(answer::getItems).toList(),
            line -> withFailures(line, lines.stats(line.getQueueName()), context));
    for (int i = 0; i < failing.size(); i++) {
      answer.setItems(failing.get(i), found.get(i));
    }
  }

  private QueueOverview withFailures(QueueOverview line, QueueStats stats, RequestContext context) {
    ServedQueue queue = queues.queues().find(line.getQueueName());
    if (queue == null) {
      return line.toBuilder().setFailures(QueueFailures.getDefaultInstance()).build();
    }
    QueueOverview.Builder detailed =
        line.toBuilder().setFailures(failures.of(queue, stats, FAILURES, context));
    if (Notice.of(line.getNotices(0)) == Notice.GROUP_BLOCKED) {
      NoticeText.nameGroups(detailed, lineups.of(queue, stats, context));
    }
    return detailed.build();
  }

  /// @param namespace the namespace to match, or empty to match all
  private boolean isIn(String namespace, String name) {
    if (namespace.isEmpty()) {
      return true;
    }
    ServedQueue queue = queues.queues().find(name);
    return queue != null && queue.record().namespace().equals(namespace);
  }

  /// Returns the index at which the page begins, which is that of the queue `pivot`. If there is no
  /// such queue, a list that is sorted by name begins at the next name, and any other list at the
  /// start.
  private static int start(List<QueueOverview.Builder> lines, String pivot, OverviewOrder order) {
    for (int i = 0; i < lines.size() && !pivot.isEmpty(); i++) {
      String name = lines.get(i).getQueueName();
      if (order == OverviewOrder.NAME
          ? Queues.BY_NAME.compare(name, pivot) >= 0
          : name.equals(pivot)) {
        return i;
      }
    }
    return order == OverviewOrder.NAME && !pivot.isEmpty() ? lines.size() : 0;
  }

  /// Counts the queues that have each notice, from the most to the least severe notice.
  private static List<QueueNoticeCount> notices(List<QueueOverview.Builder> lines) {
    Map<String, Integer> counts = new HashMap<>();
    for (QueueOverview.Builder line : lines) {
      line.getNoticesList().forEach(notice -> counts.merge(notice, 1, Integer::sum));
    }
    List<QueueNoticeCount> notices = new ArrayList<>();
    for (Notice notice : Notice.values()) {
      int queues = counts.getOrDefault(notice.text(), 0);
      if (queues > 0) {
        notices.add(
            QueueNoticeCount.newBuilder().setNotice(notice.text()).setQueues(queues).build());
      }
    }
    return notices;
  }
}
