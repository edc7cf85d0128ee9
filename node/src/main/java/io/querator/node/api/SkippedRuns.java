package io.querator.node.api;

import com.google.protobuf.Timestamp;
import io.querator.client.message.QueueReason;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.node.http.CallContext;
import java.time.Instant;
import java.util.List;

/// The lines of queue.explain for schedules whose last run added nothing.
record SkippedRuns(ShownSchedules schedules) {
  private static final String CODE = "schedule_skipped";
  private static final int LINES_MAX = 5;

  /// None where the queue has no item that could be in the way, or its schedules cannot be read
  /// now.
  List<QueueReason> of(String queue, Situation situation, CallContext context) {
    if (situation.figures().waiting() + situation.figures().leased() == 0) {
      return List.of();
    }
    SchedulesListRequest request =
        SchedulesListRequest.newBuilder()
            .setQueueName(queue)
            .setSkipping(true)
            .setLimit(LINES_MAX)
            .build();
    return schedules.read(request, situation, context).stream().map(SkippedRuns::reason).toList();
  }

  private static QueueReason reason(Schedule schedule) {
    // in a group of the user's, any item may be in the way
    String group = schedule.getItem().getGroup();
    String other =
        group.isEmpty() && schedule.hasLastAt()
            ? "the run of " + time(schedule.getLastAt())
            : "an item of its group";
    return Reasons.reason(
        CODE,
        schedule.getSkipped(),
        "Schedule %s skipped %s: %s was not done."
            .formatted(Words.quoted(schedule.getName()), time(schedule.getSkippedAt()), other),
        "Look why that item waits or takes so long, or give the schedule another overlap.");
  }

  private static Instant time(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds());
  }
}
