package io.querator.client.internal.testing;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.LocalCalls;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.QueueDeclaration;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.internal.base.Timestamps;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import io.querator.client.message.RedriveKept;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListResponse;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Internals;
import io.querator.client.work.NewItem;
import io.querator.client.work.Produced;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Executes the API calls of a [FakeNode]. Guarded by the lock of its [FakeJobs].
public final class FakeCalls implements LocalCalls {
  private static final Reply OK = Reply.newBuilder().setCode(200).build();
  private static final Duration WAIT_SLICE = Duration.ofMillis(100);

  private final FakeJobs jobs;
  private final Map<String, Route<?, ?>> byPath = new HashMap<>();
  private final Map<String, TreeMap<String, Schedule>> schedulesByQueue = new HashMap<>();

  private record Route<Q, A>(Function<Q, A> handler, List<Q> requests) {}

  public FakeCalls(FakeJobs jobs) {
    this.jobs = jobs;
    on(Call.QUEUES_PUT, this::putQueue);
    on(Call.QUEUES_CREATE, this::createQueue);
    on(Call.QUEUES_UPDATE, this::updateQueue);
    on(Call.QUEUES_INFO, request -> settings(request.getQueueName()));
    on(
        Call.SCHEDULES_PUT,
        schedule -> {
          return schedules(schedule.getQueueName())
              .merge(
                  schedule.getName(),
                  schedule,
                  (old, wanted) ->
                      wanted.hasPaused() || !old.getPaused()
                          ? wanted
                          : wanted.toBuilder().setPaused(true).build());
        });
    on(
        Call.SCHEDULES_DELETE,
        request -> {
          schedules(request.getQueueName()).remove(request.getName());
          return OK;
        });
    on(
        Call.SCHEDULES_LIST,
        request ->
            SchedulesListResponse.newBuilder()
                .addAllItems(schedules(request.getQueueName()).tailMap(request.getPivot()).values())
                .build());
    on(
        Call.PUSH_PUT,
        push -> {
          setPushed(push.getQueueName(), true);
          return push;
        });
    on(
        Call.PUSH_DELETE,
        request -> {
          setPushed(request.getQueueName(), false);
          return OK;
        });
    on(Call.SUBSCRIPTIONS_PUT, request -> ifDeclared(request.getQueueName(), OK));
    on(Call.SUBSCRIPTIONS_DELETE, request -> ifDeclared(request.getQueueName(), OK));
    on(Call.QUEUE_PRODUCE, this::produce);
    on(Call.QUEUE_WAIT, this::await);
    on(Call.QUEUE_CANCEL, this::cancel);
    on(Call.QUEUE_SIGNAL, jobs::signal);
    on(Call.QUEUE_CHECKPOINTS, this::checkpoints);
    on(Call.QUEUE_PARTS, this::parts);
    on(Call.QUEUE_REDRIVE, this::redrive);
    on(
        Call.STORAGE_ITEMS_FIND,
        request ->
            jobs.queue(request.getQueueName())
                .deadLetter(request.getId())
                .orElseGet(() -> job(request.getQueueName(), request.getId(), request.getAlias()))
                .describe());
    on(Call.STORAGE_ITEMS_RUN, this::reschedule);
    on(Call.STORAGE_ITEMS_DELETE, this::delete);
  }

  public QueratorClient newClient() {
    return new QueratorClient(ClientSettings.of(URI.create("http://querator.invalid")), this);
  }

  private <Q extends Message, A extends Message> void on(Call<Q, A> call, Function<Q, A> handler) {
    byPath.put(call.path(), new Route<>(handler, new ArrayList<>()));
  }

  @SuppressWarnings("unchecked") // A route has the types of the call that it was added for.
  private <Q extends Message, A extends Message> Route<Q, A> route(Call<Q, A> call) {
    Route<?, ?> route = byPath.get(call.path());
    if (route == null) {
      throw new UnsupportedOperationException(
          "a FakeNode does not support "
              + call.path()
              + "; give workers to its run(), or use a LocalNode");
    }
    return (Route<Q, A>) route;
  }

  @Override
  public <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request, Duration timeout)
      throws RefusedException {
    synchronized (jobs) {
      try {
        A answer = route(call).handler().apply(request);
        route(call).requests().add(request);
        return answer;
      } catch (QueratorException e) {
        throw new RefusedException(
            Reply.newBuilder()
                .setCode(ReplyCode.BAD_REQUEST.code())
                .setMessage(String.valueOf(e.getMessage()))
                .putAllDetails(e.details())
                .build());
      }
    }
  }

  public <Q extends Message> List<Q> requests(Call<Q, ?> call) {
    synchronized (jobs) {
      return List.copyOf(route(call).requests());
    }
  }

  private QueueInfo settings(String queue) {
    return requireNonNull(jobs.queue(queue).settings);
  }

  private TreeMap<String, Schedule> schedules(String queue) {
    return ifDeclared(queue, schedulesByQueue).computeIfAbsent(queue, name -> new TreeMap<>());
  }

  private void setPushed(String name, boolean isPushed) {
    FakeQueueState queue = jobs.queue(name);
    ProduceChecks.require(
        !isPushed || settings(name).getFailureHandlersCount() == 0,
        "queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first");
    queue.isPushed = isPushed;
  }

  private <A> A ifDeclared(String queue, A answer) {
    jobs.queue(queue);
    return answer;
  }

  private FakeJob job(String queue, String id, String alias) {
    return jobs.queue(queue)
        .find(id, alias)
        .orElseThrow(() ->
            new QueratorException(
                "invalid storage id; '" + id + alias + "' does not exist",
                Map.of(RefusalCode.DETAIL, RefusalCode.NO_ITEM.text())));
  }

  private QueuesPutResponse putQueue(QueuesPutRequest request) {
    QueueDeclaration declaration = new QueueDeclaration(request);
    if (request.getCreateOnly() || !jobs.queues.containsKey(request.getQueueName())) {
      createQueue(declaration.newQueue());
      return QueueDeclaration.CREATED;
    }
    QueueInfo before = settings(request.getQueueName());
    updateQueue(declaration.changes());
    return settings(request.getQueueName()).equals(before)
        ? QueueDeclaration.UNCHANGED
        : QueueDeclaration.UPDATED;
  }

  private Reply createQueue(QueueInfo info) {
    if (jobs.queues.containsKey(info.getQueueName())) {
      throw new QueratorException(
          "invalid queue; '" + info.getQueueName() + "' already exists",
          Map.of(RefusalCode.DETAIL, RefusalCode.QUEUE_EXISTS.text()));
    }
    QueueInfo counted =
        info.hasCountRetries() ? info : info.toBuilder().setCountRetries(true).build();
    return declare(counted, info.getFailureHandlersList());
  }

  private Reply updateQueue(QueueInfo changes) {
    QueueInfo before = settings(changes.getQueueName());
    QueueInfo.Builder after = before.toBuilder();
    changes.getAllFields().forEach(after::setField);
    if (changes.hasFlow()) {
      after.setFlow(QueueDeclaration.withPauses(changes.getFlow(), before.getFlow()));
    }
    return declare(after.build(), changes.getFailureHandlersList());
  }

  /// @param handlers the request's entries in `failure_handlers`
  private Reply declare(QueueInfo info, List<FailureHandler> handlers) {
    String name = info.getQueueName();
    boolean exists = jobs.queues.containsKey(name);
    List<FailureHandler> stored = exists ? settings(name).getFailureHandlersList() : List.of();
    QueueInfo merged =
        FakeFailureHandlers.merge(info, stored, handlers, exists && jobs.queue(name).isPushed);
    jobs.create(name).settings = merged;
    if (!info.getDeadQueue().isEmpty() && !jobs.queues.containsKey(info.getDeadQueue())) {
      declare(QueueDeclaration.newDeadQueue(info.getDeadQueue(), info.getNamespace()), List.of());
    }
    return OK;
  }

  private Reply produce(QueueProduceRequest request) {
    Reply.Builder reply = OK.toBuilder();
    List<NewItem> items = request.getItemsList().stream().map(Internals::newItem).toList();
    for (Produced produced :
        jobs.queue(request.getQueueName()).produce(items, request.getIdempotencyKey())) {
      if (produced.duplicate()) {
        reply.addDuplicates(reply.getIdsCount());
      }
      reply.addIds(produced.id()).setRepeated(produced.repeated());
    }
    return reply.build();
  }

  private QueueItem await(QueueWaitRequest request) {
    FakeQueueState queue = jobs.queue(request.getQueueName());
    queue.checkKeeps("results");
    if (!request.getRequestTimeout().isEmpty()) {
      try {
        // Another thread may be running the job. The caller asks again until its own timeout.
        TimeUnit.NANOSECONDS.timedWait(jobs, WAIT_SLICE.toNanos());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return queue
        .find(request.getId(), request.getAlias())
        .map(FakeJob::describe)
        .orElse(QueueItem.newBuilder().setState("gone").setStatus("gone").build());
  }

  private QueueCancelResponse cancel(QueueCancelRequest request) {
    QueueCancelResponse.Builder response = QueueCancelResponse.newBuilder();
    for (String id : request.getAlias().isEmpty() ? request.getIdsList() : List.of("")) {
      Optional<FakeJob> found = jobs.queue(request.getQueueName()).find(id, request.getAlias());
      if (request.getCancelParts()) {
        found.ifPresent(job -> jobs.cancelPartsIfDead(job, request.getReason()));
      }
      response
          .addItemsBuilder()
          .setId(found.map(job -> job.item.getId()).orElse(id))
          .setState(found.map(job -> jobs.cancel(job, request.getReason())).orElse("gone"));
      if (request.getCancelParts() && found.filter(jobs::hasCancellingPart).isPresent()) {
        response.setPartsOpen(true);
      }
    }
    return response.build();
  }

  private QueueCheckpointsResponse checkpoints(QueueCheckpointsRequest request) {
    FakeJob job = job(request.getQueueName(), request.getId(), "");
    try {
      return QueueCheckpointsResponse.newBuilder()
          .addAllItems(request.getOfFailedJob() ? job.failedCheckpoints() : job.checkpoints())
          .build();
    } catch (JobStore.GoneException e) {
      throw new QueratorException(String.valueOf(e.getMessage()), Map.of());
    }
  }

  private QueuePartsResponse parts(QueuePartsRequest request) {
    FakeJob job = job(request.getQueueName(), request.getId(), "");
    List<QueuePart> parts =
        request.getOpen()
            ? job.openParts.stream()
                .map(part -> part.describePart().build())
                .filter(part -> part.getPart() >= request.getPivot())
                .toList()
            : job.parts(request.getPivot());
    return QueuePartsResponse.newBuilder().addAllItems(parts).build();
  }

  private StorageItemsRunResponse reschedule(StorageItemsRunRequest request) {
    StorageItemsRunResponse.Builder response = StorageItemsRunResponse.newBuilder();
    boolean hasTime = request.hasEnqueueAt() || !request.getDelay().isEmpty();
    for (String id : request.getIdsList()) {
      FakeJob job = jobs.queue(request.getQueueName()).find(id, "").orElse(null);
      if (job == null) {
        response.addSkipped(id).addNotFound(id);
      } else if (hasTime ? job.state != FakeJob.State.WAITING : !job.isHeldBack()) {
        response.addSkipped(id);
      } else if (job.state == FakeJob.State.WAITING_FOR_PARTS
          && (!request.hasProtectJoins() || request.getProtectJoins())) {
        response.addSkipped(id).addWaitingForParts(id);
      } else {
        if (job.isSuspended()) {
          jobs.wake(job);
        }
        job.moveTo(
            request.hasEnqueueAt()
                ? Timestamps.instant(request.getEnqueueAt())
                : jobs.after(request.getDelay()));
      }
    }
    return response.build();
  }

  private Reply delete(StorageItemsDeleteRequest request) {
    Reply.Builder reply = OK.toBuilder();
    for (String id : request.getIdsList()) {
      jobs.queue(request.getQueueName())
          .find(id, "")
          .filter(job -> !(request.getSkipEnded() && job.hasEnded()))
          .ifPresentOrElse(jobs::remove, () -> reply.addNotFound(id));
    }
    return reply.build();
  }

  private QueueRedriveResponse redrive(QueueRedriveRequest request) {
    ProduceChecks.require(
        request.toBuilder()
            .clearDeadQueue()
            .clearIds()
            .clearParent()
            .clearResume()
            .getAllFields()
            .isEmpty(),
        "a FakeNode supports only dead_queue, ids, parent and resume in a redrive");
    String deadQueue = jobs.queue(request.getDeadQueue()).name;
    List<String> missing = new ArrayList<>(request.getIdsList());
    RedriveKept.Builder kept = RedriveKept.newBuilder();
    jobs.queues.values().stream()
        .filter(queue -> settings(queue.name).getDeadQueue().equals(deadQueue))
        .flatMap(queue -> queue.byId.values().stream().filter(queue::isInDeadQueue))
        .filter(
            job -> request.getIdsCount() == 0 || request.getIdsList().contains(job.item.getId()))
        .filter(job ->
            request.getParent().isEmpty()
                || (job.item.hasPart() && request.getParent().equals(job.item.getParent())))
        .forEach(job -> {
          missing.remove(job.item.getId());
          boolean resume = request.hasResume() ? request.getResume() : job.hasCheckpoints();
          if (job.awaitsHandler()) {
            kept.setAwaitingHandler(kept.getAwaitingHandler() + 1);
          } else if (job.undone && resume && (job.hasCheckpoints() || job.item.getStep() > 0)) {
            kept.setUndone(kept.getUndone() + 1);
          } else {
            jobs.redrive(job, resume);
          }
        });
    QueueRedriveResponse.Builder response =
        QueueRedriveResponse.newBuilder().addAllNotFound(missing);
    if (kept.setNotResumable(kept.getAwaitingHandler() + kept.getUndone()).getNotResumable() > 0) {
      response.getRedriveBuilder().setKept(kept);
    }
    return response.build();
  }
}
