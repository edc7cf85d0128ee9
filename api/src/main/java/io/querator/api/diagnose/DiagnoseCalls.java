package io.querator.api.diagnose;

import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.checkpoint.JobRecordsReader;
import io.querator.api.checkpoint.RecentGiveBacks;
import io.querator.api.dead.DeadLetterQueues;
import io.querator.api.field.Deadlines;
import io.querator.api.item.FindItemHandler;
import io.querator.api.item.SearchItemsHandler;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.part.PartsHandler;
import io.querator.api.push.LocalPush;
import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.api.route.Routes;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.client.Call;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.NodeService;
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
      Routes routes,
      AutomaticDeadQueues deadQueues,
      ScheduleHandlers schedules,
      OutboxReports outboxes,
      LocalPush push,
      List<MemoryPool> pools,
      RecentGiveBacks recent) {
    QueueLookup queues = new QueueLookup(service);
    Deadlines deadlines = new Deadlines(service.clock());
    ExplainItemHandler item = new ExplainItemHandler(service, queues, deadlines, routes);
    FailuresHandler summaries =
        new FailuresHandler(service, queues, deadlines, routes, SUMMARY_TIMEOUT);
    PushReports pushes = new PushReports(service.queues(), routes, push);
    GiveBackReports giveBacks = new GiveBackReports(service, routes, recent);
    JobRecordsReader records = new JobRecordsReader(service, routes);
    Lineups lineups = new Lineups(service, routes.onNodes(Call.QUEUE_EXPLAIN, Lineups.TIMEOUT));
    DeadLetterQueues dead = new DeadLetterQueues(queues, deadlines, routes);
    ExplainHandler explain =
        new ExplainHandler(
            service,
            queues,
            lineups,
            new ShownSchedules(schedules),
            item,
            new FindItemHandler(queues, deadlines, routes),
            new PartReasons(new PartsHandler(queues, deadlines, routes)),
            summaries,
            outboxes,
            pushes,
            new HoldReasons(service, routes, new ShownSchedules(schedules)),
            new MemoryReasons(service.member().node(), routes, pools),
            new DeadItemReasons(deadQueues),
            new WorkerReasons(
                summaries,
                new SearchItemsHandler(
                    queues, deadlines, routes, service.stats(), ExplainHandler::overview),
                records),
            records,
            giveBacks,
            dead);
    FailuresHandler failures =
        new FailuresHandler(service, queues, deadlines, routes, FAILURES_TIMEOUT);

    calls
        .on(Call.QUEUE_EXPLAIN, explain, explain::part)
        .on(Call.QUEUE_FAILURES, failures, failures.part())
        .on(
            Call.QUEUES_OVERVIEW,
            new OverviewHandler(
                service, queues, summaries, lineups, outboxes, pushes, giveBacks, dead),
            (request, _) ->
                request.equals(GiveBackReports.REQUEST)
                    ? giveBacks.summariesHere()
                    : pushes.restingHere());
  }
}
