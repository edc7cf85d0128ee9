package io.querator.api.diagnose;

import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.checkpoint.JobRecordsReader;
import io.querator.api.checkpoint.RecentGiveBacks;
import io.querator.api.dead.DeadLetterQueues;
import io.querator.api.field.Deadlines;
import io.querator.api.item.FindItemHandler;
import io.querator.api.item.SearchItemsHandler;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.part.PartsHandler;
import io.querator.api.push.LocalPush;
import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.api.route.Routes;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.client.Call;
import io.querator.cluster.NodeId;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.browse.ItemReader;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.wiring.NodeService;
import java.time.Duration;
import java.util.List;

/// Registers the calls that explain what queues are doing.
public final class DiagnoseCalls {
  private static final Duration FAILURES_TIMEOUT = Duration.ofSeconds(10);

  /// A slow database must not hold up the calls that report it.
  private static final Duration SUMMARY_TIMEOUT = Duration.ofSeconds(2);

  private DiagnoseCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      QueueLookup queues,
      Routes routes,
      JobRoutes jobs,
      QueueOverviews overviews,
      JobRecordsReader records,
      AutomaticDeadQueues deadQueues,
      ScheduleHandlers schedules,
      OutboxReports outboxes,
      LocalPush push,
      List<MemoryPool> pools,
      RecentGiveBacks recent) {
    Deadlines deadlines = new Deadlines(service.clock());
    NodeId node = service.member().node();
    ClusterStats stats = service.stats();
    ItemReader items = service.items();
    MemoryPool deliveries = service.pools().deliveries();
    ExplainItemHandler item = new ExplainItemHandler(queues, deadlines, routes, jobs, items);
    FailuresHandler summaries =
        new FailuresHandler(queues, deadlines, routes, stats, items, deliveries, SUMMARY_TIMEOUT);
    PushReports pushes = new PushReports(service.queues(), routes, push);
    GiveBackReports giveBacks =
        new GiveBackReports(service.queues(), service.calendar(), routes, recent);
    Lineups lineups =
        new Lineups(stats, service.clock(), routes.onNodes(Call.QUEUE_EXPLAIN, Lineups.TIMEOUT));
    DeadLetterQueues dead = new DeadLetterQueues(queues, deadlines, routes, items);
    ExplainHandler explain =
        new ExplainHandler(
            queues,
            stats,
            service.clusterFindings(),
            service.member(),
            service.router(),
            service.calendar(),
            overviews,
            lineups,
            new ShownSchedules(schedules),
            item,
            new FindItemHandler(queues, deadlines, routes, jobs),
            new PartReasons(new PartsHandler(queues, deadlines, routes, jobs, service.joins())),
            summaries,
            outboxes,
            pushes,
            new HoldReasons(service.admission(), node, routes, new ShownSchedules(schedules)),
            new MemoryReasons(node, routes, pools),
            new DeadItemReasons(deadQueues),
            new WorkerReasons(
                summaries,
                new SearchItemsHandler(
                    queues, deadlines, routes, stats, overviews, service::allNodesAreNew),
                records),
            records,
            giveBacks,
            dead);
    FailuresHandler failures =
        new FailuresHandler(queues, deadlines, routes, stats, items, deliveries, FAILURES_TIMEOUT);

    calls
        .on(Call.QUEUE_EXPLAIN, explain, explain::part)
        .on(Call.QUEUE_FAILURES, failures, failures.part())
        .on(
            Call.QUEUES_OVERVIEW,
            new OverviewHandler(
                queues,
                stats,
                service.clusterFindings(),
                new StorageNotices(node, service.troubles(), service.peers()),
                overviews,
                summaries,
                lineups,
                outboxes,
                pushes,
                giveBacks,
                dead),
            (request, _) ->
                request.equals(GiveBackReports.REQUEST)
                    ? giveBacks.summariesHere()
                    : pushes.restingHere());
  }
}
