package io.querator.api.schedule;

import com.google.protobuf.Message;
import io.querator.api.CallAccess;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.api.field.Deadlines;
import io.querator.api.plan.Changes;
import io.querator.api.plan.PlanHandler;
import io.querator.api.push.PushRoutes;
import io.querator.api.quota.Admissions;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Address;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesListResponse;
import io.querator.client.message.SchedulesRunResponse;
import io.querator.queue.ControlCommand;
import io.querator.queue.CronRequest;
import io.querator.queue.CronRun;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.transfer.QueueRuns;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleProgress;
import io.querator.storage.state.StoredSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Handles `schedules.put`, `schedules.list`, `schedules.delete` and `schedules.run`. The owner of
/// the queue's first partition executes them.
public record ScheduleHandlers(
    QueueLookup queues,
    Deadlines deadlines,
    Routes routes,
    Quotas quotas,
    AdmissionRules admission,
    QueueRuns runs) {
  /// The partition that stores the schedules. Partition 0 is never drained.
  public static final int PARTITION = 0;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public void register(CallHandlers.Builder calls, PlanHandler.Builder plans) {
    plans.withState(
        Call.SCHEDULES_PUT,
        context -> new SchedulePlanner(this, request -> list(request, context, TIMEOUT)));
    calls
        .on(Call.SCHEDULES_PUT, this::put)
        .on(Call.SCHEDULES_LIST, this::listForCaller)
        .on(Call.SCHEDULES_DELETE, this::delete)
        .on(Call.SCHEDULES_RUN, this::runWithinQuota, this::run);
  }

  private Schedule put(Schedule request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    if (request.getDryRun()) {
      context.access().markDryRun();
    }
    if (request.getOnlyPaused()) {
      return setPaused(request, queue, context);
    }
    ScheduleDefinition definition = checked(request, queue.record(), context.access());
    if (ScheduleMessages.credentials(request).containsValue(Changes.HIDDEN)) {
      throw Changes.hiddenHeaders();
    }
    boolean keepPaused = ScheduleChecks.keepsPause(request);

    OwnerCall owner = new OwnerCall(queue, context, TIMEOUT);
    return owner.route(
        Call.SCHEDULES_PUT,
        // Previous release: its nodes resume a schedule unless the request says otherwise.
        request.toBuilder().setKeepPaused(keepPaused).build(),
        () -> {
          ScheduleChecks.checkZone(definition, () -> find(owner, definition.name()));
          if (request.getDryRun()) {
            return preview(queue.name(), definition);
          }
          return owner
              .ask(new CronRequest.Put(definition, keepPaused))
              .map(stored -> ScheduleMessages.of(queue.name(), stored))
              .orElseThrow(ScheduleHandlers::noRoom);
        });
  }

  private Schedule preview(String queue, ScheduleDefinition definition) {
    ScheduleProgress untilNow =
        ScheduleProgress.NONE.passed(Micros.of(deadlines.calendar().instant()));
    return ScheduleMessages.of(queue, new StoredSchedule(definition.withPaused(false), untilNow));
  }

  private static Optional<ScheduleDefinition> find(OwnerCall owner, String name) {
    return owner.ask(new CronRequest.Page(name, 1, false, false)).stream()
        .map(stored -> stored.definition())
        .filter(one -> one.name().equals(name))
        .findFirst();
  }

  private Schedule setPaused(Schedule request, ServedQueue queue, RequestContext context) {
    context.access().check(Permission.QUEUE_PRODUCE, queue.record().namespace(), queue.name());
    String name = ScheduleChecks.name(request.getName());
    if (request.getDryRun()) {
      throw Refusals.invalid("dry_run is invalid; cannot be given with 'only_paused'");
    }
    OwnerCall owner = new OwnerCall(queue, context, TIMEOUT);
    return owner.route(
        Call.SCHEDULES_PUT,
        request,
        () ->
            owner
                .ask(new CronRequest.SetPaused(name, request.getPaused()))
                .map(stored -> ScheduleMessages.of(queue.name(), stored))
                .orElseThrow(() -> noSuchSchedule(name)));
  }

  private static ReplyException noSuchSchedule(String name) {
    return Refusals.invalid("schedule does not exist; no such schedule named '" + name + "'");
  }

  ScheduleDefinition checked(Schedule request, QueueRecord queue, CallAccess access) {
    access.check(Permission.QUEUE_PRODUCE, queue.namespace(), queue.name());
    ScheduleDefinition definition =
        ScheduleChecks.definition(request, deadlines.calendar().instant());
    PushRoutes.check(queue.definition(), List.of(request.getItem()));
    AliasFields.check(request.getItem().getAlias(), queue);
    return definition;
  }

  static ReplyException noRoom() {
    return Refusals.invalid(
        "schedule is invalid; a queue may have 1000 schedules of 4 MiB together");
  }

  /// Only a caller who could replace the credentials in a schedule's headers may read them.
  private SchedulesListResponse listForCaller(
      SchedulesListRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    SchedulesListResponse whole = list(request, context, TIMEOUT);
    if (context.access().may(Permission.QUEUE_UPDATE, queue.record().namespace(), queue.name())) {
      return whole;
    }
    return SchedulesListResponse.newBuilder()
        .addAllItems(
            whole.getItemsList().stream()
                .map(one -> ScheduleMessages.hide(one, _ -> true))
                .toList())
        .build();
  }

  public SchedulesListResponse list(
      SchedulesListRequest request, RequestContext context, Duration timeout) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    if (request.getLimit() < 0) {
      throw Refusals.invalid("limit is invalid; limit cannot be negative");
    }
    int max = request.getLimit() == 0 ? CronRequest.SCHEDULES_MAX : request.getLimit();
    OwnerCall owner = new OwnerCall(queue, context, timeout);
    return owner.route(
        Call.SCHEDULES_LIST,
        request,
        () -> {
          SchedulesListResponse.Builder answer = SchedulesListResponse.newBuilder();
          owner
              .ask(
                  new CronRequest.Page(
                      request.getPivot(), max, request.getSkipping(), request.getMissing()))
              .forEach(stored -> answer.addItems(ScheduleMessages.of(queue.name(), stored)));
          return answer.build();
        });
  }

  private Reply delete(ScheduleRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    String name = ScheduleChecks.name(request.getName());
    OwnerCall owner = new OwnerCall(queue, context, TIMEOUT);
    return owner.route(
        Call.SCHEDULES_DELETE,
        request,
        () -> {
          owner.ask(new CronRequest.Delete(name));
          return Refusals.DONE;
        });
  }

  private SchedulesRunResponse runWithinQuota(ScheduleRequest request, RequestContext context) {
    ServedQueue queue = checkRun(request, context);
    quotas.checkCall(queue.record().namespace());
    Admissions.check(admission.decide(queue, Source.PRODUCE, 1));
    return run(request, context);
  }

  private SchedulesRunResponse run(ScheduleRequest request, RequestContext context) {
    OwnerCall owner = new OwnerCall(checkRun(request, context), context, TIMEOUT);
    return owner.route(Call.SCHEDULES_RUN, request, () -> runHere(owner, request.getName()));
  }

  private ServedQueue checkRun(ScheduleRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    ScheduleChecks.name(request.getName());
    Admissions.check(admission.decide(queue, Source.PRODUCE, 0));
    return queue;
  }

  private SchedulesRunResponse runHere(OwnerCall owner, String name) {
    CronRun run = owner.ask(new CronRequest.RunNow(name)).orElseThrow(() -> noSuchSchedule(name));
    CronRun.Ended ended = runs.await(run).orElseThrow(Refusals::perhapsDone);
    return SchedulesRunResponse.newBuilder()
        .setId(ended.id().toString())
        .setSkipped(ended.skipped())
        .build();
  }

  /// Routes one call to the owner of the schedules' partition, and executes it there.
  private final class OwnerCall {
    private final ServedQueue queue;
    private final RequestContext context;
    private final Duration timeout;

    private OwnerCall(ServedQueue queue, RequestContext context, Duration timeout) {
      this.queue = queue;
      this.context = context;
      this.timeout = timeout;
    }

    /// @param here answers if this node is the owner
    <Q extends Message, A extends Message> A route(Call<Q, A> call, Q request, Supplier<A> here) {
      Address<Q> address = Address.of(_ -> queue.name(), _ -> PARTITION, timeout);
      return routes.toOwner(call, address, (_, _) -> here.get()).handle(request, context);
    }

    <R> R ask(CronRequest<R> request) {
      PartitionSlot slot = QueueLookup.partition(queue, PARTITION);
      return Refusals.value(
          PARTITION,
          queue.call(
              slot, new ControlCommand.Schedules<>(request), deadlines.of(context, timeout)));
    }
  }
}
