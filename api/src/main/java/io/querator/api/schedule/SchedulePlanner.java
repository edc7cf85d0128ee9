package io.querator.api.schedule;

import io.querator.api.CallAccess;
import io.querator.api.Refusals;
import io.querator.api.plan.Changes;
import io.querator.api.plan.Draft;
import io.querator.api.plan.Planner;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesListResponse;
import io.querator.client.push.PushHeaders;
import io.querator.client.push.SecretHeaders;
import io.querator.queue.CronRequest;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.state.ScheduleDefinition;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans the calls of `schedules.put` in one request. It holds the schedules of only one queue at a
/// time, because they can have 4 MiB.
final class SchedulePlanner implements Planner<Schedule> {
  private final ScheduleHandlers handlers;
  private final Function<SchedulesListRequest, SchedulesListResponse> list;
  private final Set<String> loadedQueues = new HashSet<>();
  private final Map<String, ScheduleDefinition> schedules = new HashMap<>();
  private String currentQueue = "";
  private long bytes;

  SchedulePlanner(
      ScheduleHandlers handlers, Function<SchedulesListRequest, SchedulesListResponse> list) {
    this.handlers = handlers;
    this.list = list;
  }

  @Override
  public PlannedChange plan(Schedule request, Draft draft, CallAccess access) {
    QueueRecord queue = draft.existing(request.getQueueName(), access);
    if (request.getOnlyPaused()) {
      throw Refusals.invalid("only_paused is invalid; a plan needs whole schedules");
    }
    if (!queue.name().equals(currentQueue)) {
      load(queue.name());
    }
    ScheduleDefinition old = schedules.get(request.getName());
    ScheduleDefinition wanted = handlers.checked(withStoredUrl(request, old), queue, access);
    ScheduleChecks.checkZone(wanted, () -> Optional.ofNullable(old));
    if (old != null && ScheduleChecks.keepsPause(request)) {
      wanted = wanted.withPaused(old.paused());
    }
    long total = bytes + wanted.sizeBytes() - (old == null ? 0 : old.sizeBytes());
    if (total > CronRequest.BYTES_MAX
        || (old == null && schedules.size() >= CronRequest.SCHEDULES_MAX)) {
      throw ScheduleHandlers.noRoom();
    }
    PlannedChange change = compare(old, wanted, request);
    bytes = total;
    schedules.put(wanted.name(), wanted);
    return change;
  }

  /// A hidden `push-url` would not pass the check against the queue's push settings.
  private static Schedule withStoredUrl(Schedule request, @Nullable ScheduleDefinition old) {
    if (old == null || !isHidden(request, PushHeaders.URL)) {
      return request;
    }
    String url = message(old).getItem().getHeadersOrDefault(PushHeaders.URL, Changes.HIDDEN);
    Schedule.Builder complete = request.toBuilder();
    complete.getItemBuilder().putHeaders(PushHeaders.URL, url);
    return complete.build();
  }

  private static boolean isHidden(Schedule schedule, String header) {
    return schedule.getItem().getHeadersOrDefault(header, "").equals(Changes.HIDDEN);
  }

  /// The values of [SecretHeaders] are never shown. As in the plan of `push.put`, `...` can stand
  /// for them if nothing changes.
  private static PlannedChange compare(
      @Nullable ScheduleDefinition old, ScheduleDefinition wanted, Schedule request) {
    Schedule after = message(wanted);
    Schedule before = old == null ? Schedule.getDefaultInstance() : message(old);
    Predicate<String> isHidden = name -> isHidden(request, name);
    if (ScheduleMessages.hide(before, isHidden).equals(ScheduleMessages.hide(after, isHidden))) {
      return Changes.UNCHANGED;
    }
    if (ScheduleMessages.credentials(after).keySet().stream().anyMatch(isHidden)) {
      throw Changes.hiddenHeaders();
    }
    if (old == null) {
      return Changes.CREATED;
    }
    PlannedChange change =
        Changes.updated(
            ScheduleMessages.hide(before, _ -> true), ScheduleMessages.hide(after, _ -> true));
    return ScheduleMessages.credentials(before).equals(ScheduleMessages.credentials(after))
        ? change
        : change.toBuilder().addDifferences("item.headers: changed").build();
  }

  private void load(String queue) {
    if (!loadedQueues.add(queue)) {
      throw Refusals.invalid("schedule is invalid; the schedules of a queue must be adjacent");
    }
    currentQueue = queue;
    schedules.clear();
    if (handlers.queues().seek(queue, false) != null) {
      Instant now = handlers.deadlines().calendar().instant();
      list.apply(SchedulesListRequest.newBuilder().setQueueName(queue).build())
          .getItemsList()
          .forEach(one -> schedules.put(one.getName(), ScheduleChecks.definition(one, now)));
    }
    bytes = schedules.values().stream().mapToLong(ScheduleDefinition::sizeBytes).sum();
  }

  private static Schedule message(ScheduleDefinition definition) {
    return ScheduleMessages.of(definition).setPaused(definition.paused()).build();
  }
}
