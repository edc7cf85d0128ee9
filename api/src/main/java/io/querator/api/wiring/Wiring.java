package io.querator.api.wiring;

import io.querator.access.AccessData;
import io.querator.api.CallFilter;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.admin.AdminCalls;
import io.querator.api.checkpoint.CheckpointCalls;
import io.querator.api.checkpoint.JobRecordsReader;
import io.querator.api.checkpoint.ListCheckpointsHandler;
import io.querator.api.checkpoint.RecentGiveBacks;
import io.querator.api.checkpoint.StepReruns;
import io.querator.api.dead.DeadLetterCalls;
import io.querator.api.diagnose.DiagnoseCalls;
import io.querator.api.diagnose.QueueOverviews;
import io.querator.api.field.Deadlines;
import io.querator.api.item.CancelHandler;
import io.querator.api.item.ItemCalls;
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.outbox.OutboxCalls;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.plan.PlanHandler;
import io.querator.api.push.LocalPush;
import io.querator.api.push.PushHandlers;
import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.api.queue.QueueCalls;
import io.querator.api.queue.QueueDirectory;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Forwarding;
import io.querator.api.route.Routes;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.api.work.WorkCalls;
import io.querator.client.Call;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.wiring.NodeService;
import java.util.List;

/// Creates the handlers of all calls, and passes each group of handlers what it uses.
public final class Wiring {
  private Wiring() {}

  /// The handlers of all calls, for clients and for other nodes.
  public static CallHandlers handlers(
      NodeService service,
      Forwarding forwarding,
      AccessData access,
      Quotas quotas,
      LocalOutboxes outboxes,
      LocalPush push,
      List<MemoryPool> pools,
      CallFilter filter) {
    QueueLookup queues = queueLookup(service);
    CallHandlers.Builder calls =
        CallHandlers.builder(new ConfirmationWarning(new DeletionCheck(queues, filter)));
    PlanHandler.Builder plans = new PlanHandler.Builder();
    Deadlines deadlines = new Deadlines(service.clock());
    Routes routes =
        new Routes(queues, deadlines, service.router(), service.forwardedLeases(), forwarding);
    JobRoutes jobs = new JobRoutes(queues, deadlines, service.jobs(), service.peers());
    ListCheckpointsHandler checkpoints =
        new ListCheckpointsHandler(
            queues, deadlines, routes, jobs, new CheckpointUse(jobs, service.items()));
    QueueOverviews overviews =
        new QueueOverviews(service.queues(), service.stats(), service.member(), service.calendar());
    AutomaticDeadQueues deadQueues =
        new AutomaticDeadQueues(
            queues, deadlines, service.definitions(), service::clusterSupports, quotas);
    ScheduleHandlers schedules =
        new ScheduleHandlers(
            queues, deadlines, routes, quotas, service.admission(), service.runs());
    OutboxReports reports = new OutboxReports(service.member().node(), routes, outboxes::statuses);
    AfterOutbox afterOutbox = new AfterOutbox(outboxes);

    WorkCalls.register(calls, service, queues, routes, jobs, access, quotas);
    QueueCalls.register(calls, plans, service, queues, routes, deadQueues, access, quotas);
    ItemCalls.register(calls, service, queues, routes, jobs, quotas, afterOutbox, overviews);
    RecentGiveBacks giveBacks = new RecentGiveBacks(service.calendar());
    CheckpointCalls.register(
        calls, service, queues, routes, jobs, checkpoints, giveBacks, afterOutbox);
    calls.on(
        Call.QUEUE_CANCEL,
        new CancelHandler(
            queues, deadlines, jobs, service.router(), service.transfers(), afterOutbox));
    DeadLetterCalls.register(
        calls, service, queues, routes, jobs, new StepReruns(queues, deadlines, jobs, checkpoints));
    DiagnoseCalls.register(
        calls,
        service,
        queues,
        routes,
        jobs,
        overviews,
        new JobRecordsReader(queues, checkpoints),
        deadQueues,
        schedules,
        reports,
        push,
        pools,
        giveBacks);
    AdminCalls.register(calls, service, queues, access);
    schedules.register(calls, plans);
    reports.register(calls);
    new PushHandlers(service.definitions(), queues, deadlines, push.allowed())
        .register(calls, plans);
    calls.on(
        Call.QUEUES_PLAN, plans.build(queues, service.definitions(), service.calendar(), quotas));
    return calls.build();
  }

  public static QueueLookup queueLookup(NodeService service) {
    return new QueueLookup(
        service.queues(), service.follower(), service.items(), service.pools().deliveries());
  }

  /// What the SQS adapter needs besides the calls.
  public static QueueDirectory queueDirectory(NodeService service) {
    return new QueueDirectory(queueLookup(service), service.stats(), service.calendar());
  }

  public static OutboxCalls outboxCalls(NodeService service, Quotas quotas) {
    return new OutboxCalls(
        service.queues(),
        service.member(),
        service.admission(),
        service.transfers(),
        service.calendar(),
        quotas);
  }
}
