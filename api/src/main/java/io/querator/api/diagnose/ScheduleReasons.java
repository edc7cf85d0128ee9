package io.querator.api.diagnose;

import com.google.protobuf.Timestamp;
import io.querator.api.RequestContext;
import io.querator.client.message.QueueReason;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Creates the reasons in `queue.explain` for schedules that have missed or skipped runs.
record ScheduleReasons(ShownSchedules schedules) {
  /// The maximum number of reasons for missed runs, and for skipped runs.
  private static final int LINES_MAX = 5;

  /// Returns the reasons, or an empty list if the schedules cannot be read at the moment.
  List<QueueReason> of(String queue, QueueCondition condition, RequestContext context) {
    List<QueueReason> reasons = new ArrayList<>();
    schedules
        .read(request(queue).setMissing(true).build(), condition, context)
        .forEach(schedule -> reasons.add(missed(schedule)));
    // Only an item that is still in the queue can make the next run skip.
    if (condition.stats().waiting() + condition.stats().leased() > 0) {
      schedules
          .read(request(queue).setSkipping(true).build(), condition, context)
          .forEach(schedule -> reasons.add(skipped(schedule)));
    }
    return reasons;
  }

  private static SchedulesListRequest.Builder request(String queue) {
    return SchedulesListRequest.newBuilder().setQueueName(queue).setLimit(LINES_MAX);
  }

  private static QueueReason missed(Schedule schedule) {
    return Reasons.reason(
        "schedule_missed",
        schedule.getMissed(),
        "Schedule %s missed its run of %s (%d missed in total): the queue was unavailable, paused or full."
            .formatted(
                Words.quoted(schedule.getName()),
                time(schedule.getMissedAt()),
                schedule.getMissed()),
        "Run the schedule now if that work is still needed, or raise its catch_up.");
  }

  private static QueueReason skipped(Schedule schedule) {
    String other =
        schedule.hasLastAt() ? "the run of " + time(schedule.getLastAt()) : "an earlier item";
    return Reasons.reason(
        "schedule_skipped",
        schedule.getSkipped(),
        "Schedule %s skipped %s: %s was not done."
            .formatted(Words.quoted(schedule.getName()), time(schedule.getSkippedAt()), other),
        "Look why that item waits or takes so long, or give the schedule another overlap.");
  }

  private static Instant time(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds());
  }
}
