package io.querator.api.wiring;

import io.querator.access.AccessData;
import io.querator.api.CallFilter;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.admin.AdminCalls;
import io.querator.api.checkpoint.CheckpointCalls;
import io.querator.api.checkpoint.RecentGiveBacks;
import io.querator.api.dead.DeadLetterCalls;
import io.querator.api.diagnose.DiagnoseCalls;
import io.querator.api.diagnose.ExplainHandler;
import io.querator.api.field.Deadlines;
import io.querator.api.item.CancelHandler;
import io.querator.api.item.ItemCalls;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.outbox.OutboxReports;
import io.querator.api.plan.PlanHandler;
import io.querator.api.push.LocalPush;
import io.querator.api.push.PushHandlers;
import io.querator.api.queue.AutomaticDeadQueues;
import io.querator.api.queue.QueueCalls;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Forwarding;
import io.querator.api.route.Routes;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.api.work.WorkCalls;
import io.querator.client.Call;
import io.querator.queue.budget.MemoryPool;
import io.querator.service.NodeService;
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
    CallHandlers.Builder calls =
        CallHandlers.builder(new ConfirmationWarning(new DeletionCheck(service, filter)));
    PlanHandler.Builder plans = new PlanHandler.Builder();
    Routes routes = new Routes(service, forwarding);
    QueueLookup queues = new QueueLookup(service);
    Deadlines deadlines = new Deadlines(service.clock());
    ScheduleHandlers schedules =
        new ScheduleHandlers(queues, deadlines, routes, quotas, service.admission());
    OutboxReports reports = new OutboxReports(service.member().node(), routes, outboxes::statuses);
    AfterOutbox afterOutbox = new AfterOutbox(outboxes);

    WorkCalls.register(calls, service, routes, access, quotas);
    QueueCalls.register(calls, plans, service, routes, access, quotas);
    ItemCalls.register(calls, service, routes, quotas, afterOutbox, ExplainHandler::overview);
    RecentGiveBacks giveBacks = new RecentGiveBacks(service.calendar());
    CheckpointCalls.register(calls, service, routes, giveBacks, afterOutbox);
    calls.on(Call.QUEUE_CANCEL, new CancelHandler(service, afterOutbox));
    DeadLetterCalls.register(calls, service, routes);
    DiagnoseCalls.register(
        calls,
        service,
        routes,
        new AutomaticDeadQueues(service, quotas),
        schedules,
        reports,
        push,
        pools,
        giveBacks);
    AdminCalls.register(calls, service, access);
    schedules.register(calls, plans);
    reports.register(calls);
    new PushHandlers(service.definitions(), queues, deadlines, push.allowed())
        .register(calls, plans);
    calls.on(Call.QUEUES_PLAN, plans.build(service, quotas));
    return calls.build();
  }
}
