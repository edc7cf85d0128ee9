package io.querator.client.task;

import static java.util.Objects.requireNonNull;

import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.http.HttpSender;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesListResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Declares queues, failure handlers and schedules when a worker starts.
record Declarations(QueratorClient client, TaskRules rules) {
  private static final String DECLARED = "Declared by the task of the same name.";

  /// An operator's pause does not have this note, so no worker ends it.
  private static final String PAUSED = "Paused by the task of the same name.";

  private static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  void declare(
      Collection<QueuesPutRequest> queues,
      List<ObjectTask<?, ?>> tasks,
      Map<String, Registration> registrations) {
    Map<String, Boolean> allowed = new LinkedHashMap<>();
    for (QueuesPutRequest queue : queues) {
      String name = queue.getQueueName();
      List<ObjectTask<?, ?>> limited = checkAttempts(queue, tasks);
      Registration registration = requireNonNull(registrations.get(name));
      Optional<QueueInfo> before =
          registration.hasHandlers() || hasSettings(queue) ? read(name) : Optional.empty();
      QueuesPutRequest changes =
          hasOwnKeep(before, tasks) ? queue.toBuilder().clearKeep().build() : queue;
      allowed.put(name, call("declare the queue '" + name + "'", () -> putQueue(changes, before)));
      call(
          "register the failure handlers of the queue '" + name + "'",
          () -> register(registration, before));
      if (!limited.isEmpty()) {
        QueuesInfoRequest info = QueuesInfoRequest.newBuilder().setQueueName(name).build();
        call(
            "read max_attempts of the queue '" + name + "'",
            () -> checkAttempts(limited, client.queueInfo(info).getMaxAttempts()));
      }
    }
    allowed.forEach((name, mayDeclare) ->
        declareSchedules(
            name, tasks.stream().filter(task -> task.queue().equals(name)).toList(), mayDeclare));
  }

  /// A default must not shorten the time that an operator has chosen, which would delete jobs.
  private static boolean hasOwnKeep(Optional<QueueInfo> stored, List<ObjectTask<?, ?>> tasks) {
    return stored
        .filter(queue -> !List.of("", "0s").contains(queue.getKeep()))
        .filter(queue ->
            tasks.stream()
                .filter(task -> task.queue().equals(queue.getQueueName()))
                .allMatch(task -> task.signature.queue().keepIsDefault()))
        .isPresent();
  }

  private Optional<QueueInfo> read(String queue) {
    QueuesInfoRequest info = QueuesInfoRequest.newBuilder().setQueueName(queue).build();
    AtomicReference<QueueInfo> found = new AtomicReference<>();
    call(
        "read the queue '" + queue + "'",
        () -> readIfAllowed(() -> client.queueInfo(info)).ifPresent(found::set));
    return Optional.ofNullable(found.get());
  }

  private void putQueue(QueuesPutRequest request, Optional<QueueInfo> before) {
    QueuesInfoRequest info =
        QueuesInfoRequest.newBuilder().setQueueName(request.getQueueName()).build();

    if (!client.putQueue(request).getResult().equals("updated")) {
      return;
    }
    String message = "the worker changed a setting of its queue: queue=" + request.getQueueName();
    before.ifPresentOrElse(
        old ->
            call(
                "read the queue's new settings",
                () -> ChangeLog.compare(message, old, client.queueInfo(info))),
        () -> ChangeLog.warn(message + " old=unknown new=" + ChangeLog.quote(request)));
  }

  private static boolean hasSettings(QueuesPutRequest request) {
    return request.getAllFields().size() > 1;
  }

  /// Throws unless the queue is known to have the handlers.
  private void register(Registration registration, Optional<QueueInfo> before) {
    List<FailureHandler> stored = before.map(QueueInfo::getFailureHandlersList).orElse(List.of());
    QueuesPutRequest changes = registration.changes(stored);
    if (changes.getFailureHandlersCount() > 0) {
      try {
        client.putQueue(changes);
      } catch (QueratorException e) {
        throw isTemporary(e) ? e : registration.refused(changes, e);
      }
    }
    registration.logDifferences(stored);
  }

  /// Restores the handlers of a queue that was missing, without creating that queue.
  ///
  /// @throws QueratorException if the queue is still missing, or refuses the handlers
  void registerAgain(Registration registration) {
    if (!registration.hasHandlers()) {
      return;
    }
    List<FailureHandler> stored = List.of();
    try {
      stored =
          client
              .queueInfo(QueuesInfoRequest.newBuilder().setQueueName(registration.queue).build())
              .getFailureHandlersList();
    } catch (QueratorException e) {
      if (!e.is(RefusalCode.NO_PERMISSION)) {
        throw e;
      }
    }
    QueuesPutRequest changes = registration.changes(stored);
    if (changes.getFailureHandlersCount() > 0) {
      client.putQueue(changes);
    }
  }

  private void declareSchedules(String queue, List<ObjectTask<?, ?>> tasks, boolean mayDeclare) {
    Map<String, Schedule> stored = new TreeMap<>();
    SchedulesListRequest list = SchedulesListRequest.newBuilder().setQueueName(queue).build();
    Consumer<SchedulesListResponse> remember =
        page -> page.getItemsList().forEach(one -> stored.put(one.getName(), settingsOf(one)));
    String purpose = "list the schedules of the queue '" + queue + "'";
    if (tasks.stream().anyMatch(ObjectTask::pausesSchedule)) {
      call(purpose, () -> remember.accept(client.schedules(list)));
    } else if (mayDeclare && tasks.stream().anyMatch(task -> task.schedule(rules).isPresent())) {
      call(purpose, () -> readIfAllowed(() -> client.schedules(list)).ifPresent(remember));
    } else if (mayDeclare) {
      // The list needs partition 0. A worker that only wants to warn must not wait for it.
      try {
        readIfAllowed(() -> client.call(Call.SCHEDULES_LIST, list, OPTIONAL_TIMEOUT))
            .ifPresent(remember);
      } catch (QueratorException e) {
        ChangeLog.warn("cannot " + purpose + "; continuing: " + e.getMessage());
      }
    }
    for (ObjectTask<?, ?> task : tasks) {
      Schedule before = stored.remove(task.kind());
      call("declare the schedule of " + task, () -> declareSchedule(task, before));
    }
    stored.values().stream()
        .filter(one -> !one.getPaused() && hasTaskNote(one))
        .forEach(Declarations::warnUndeclared);
  }

  private void declareSchedule(ObjectTask<?, ?> task, @Nullable Schedule before) {
    Optional<Schedule> declared = task.schedule(rules);
    if (declared.isPresent()) {
      Schedule.Builder wanted = optionsOf(before).mergeFrom(declared.get()).setNote(DECLARED);
      boolean resumes = before != null && before.getNote().equals(PAUSED);
      putSchedule(resumes ? wanted.setPaused(false) : wanted, before);
      return;
    }
    // A stored schedule without a note may also have been declared by a task.
    if (before == null
        || before.getPaused()
        || !(hasTaskNote(before) || before.getNote().isEmpty())) {
      return;
    }
    if (task.pausesSchedule()) {
      putSchedule(before.toBuilder().setPaused(true).setNote(PAUSED), before);
    } else {
      warnUndeclared(before);
    }
  }

  /// Returns the options that stay as they are, unless the task declares them.
  private static Schedule.Builder optionsOf(@Nullable Schedule stored) {
    Schedule.Builder options = Schedule.newBuilder();
    return stored == null
        ? options
        : options
            .setOverlap(stored.getOverlap())
            .setCatchUp(stored.getCatchUp())
            .setJitter(stored.getJitter());
  }

  private void putSchedule(Schedule.Builder wanted, @Nullable Schedule before) {
    Schedule after = settingsOf(client.putSchedule(wanted.build()));
    if (before != null) {
      ChangeLog.compare("the worker changed a schedule: " + describe(before), before, after);
    }
  }

  private static boolean hasTaskNote(Schedule schedule) {
    return schedule.getNote().equals(DECLARED) || schedule.getNote().equals(PAUSED);
  }

  private static void warnUndeclared(Schedule schedule) {
    ChangeLog.warn(
        "no task of this worker declares this schedule, but it still runs; pause it with noCron(), or delete it: "
            + describe(schedule));
  }

  private static String describe(Schedule schedule) {
    return "queue=" + schedule.getQueueName() + " schedule=" + ChangeLog.quote(schedule.getName());
  }

  private static Schedule settingsOf(Schedule schedule) {
    return schedule.toBuilder()
        .clearKeepPaused()
        .clearNext()
        .clearLastAt()
        .clearLastId()
        .clearMissed()
        .clearMissedAt()
        .clearSkipped()
        .clearSkippedAt()
        .clearWarnings()
        .build();
  }

  /// Returns empty if the queue does not exist yet, or the API key lacks this optional permission.
  private <T> Optional<T> readIfAllowed(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (QueratorException e) {
      if (isTemporary(e) || !e.isFromNode()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Returns the queue's tasks that have their own limit, after comparing it with the queue's.
  static List<ObjectTask<?, ?>> checkAttempts(
      QueuesPutRequest queue, List<ObjectTask<?, ?>> tasks) {
    List<ObjectTask<?, ?>> limited =
        tasks.stream()
            .filter(
                task -> task.queue().equals(queue.getQueueName()) && task.retries.maxAttempts() > 0)
            .toList();
    checkAttempts(limited, queue.getMaxAttempts());
    return limited;
  }

  /// @param limit zero for none
  private static void checkAttempts(List<ObjectTask<?, ?>> tasks, int limit) {
    for (ObjectTask<?, ?> task : tasks) {
      if (limit > 0 && task.retries.maxAttempts() > limit) {
        throw new IllegalStateException(
            "%s has maxAttempts %s, but the queue allows only %s; raise the queue's max_attempts"
                .formatted(task, task.retries.maxAttempts(), limit));
      }
    }
  }

  /// Returns false if the call was skipped, because a permission or the queue is missing.
  private boolean call(String purpose, Runnable call) {
    while (true) {
      try {
        call.run();
        return true;
      } catch (QueratorException e) {
        boolean skipped = e.is(RefusalCode.NO_PERMISSION) || e.is(RefusalCode.NO_QUEUE);
        if (!skipped && !isTemporary(e)) {
          throw e;
        }
        ChangeLog.warn(
            "cannot "
                + purpose
                + (skipped ? "; continuing: " : "; trying again: ")
                + e.getMessage());
        if (skipped) {
          return false;
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  private boolean isTemporary(QueratorException failure) {
    return !client.isClosed()
        && !Thread.currentThread().isInterrupted()
        && !HttpSender.isUntrusted(failure)
        && (!failure.isFromNode()
            || failure.code() == ReplyCode.RETRY_REQUEST.code()
            || failure.is(RefusalCode.STOPPING));
  }
}
