package io.querator.api.diagnose;

import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.schedule.ScheduleHandlers;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.service.routing.PartitionReport;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the schedules that `queue.explain` returns for the dashboard's page about a queue.
public record ShownSchedules(ScheduleHandlers schedules) {
  private static final int SHOWN_MAX = 50;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(ShownSchedules.class);

  /// Returns the schedules without their items, which may be large.
  List<Schedule> of(String queue, QueueCondition condition, RequestContext context) {
    SchedulesListRequest request =
        SchedulesListRequest.newBuilder().setQueueName(queue).setLimit(SHOWN_MAX).build();
    return read(request, condition, context).stream()
        .map(one -> one.toBuilder().clearItem().build())
        .toList();
  }

  /// Returns an empty list if the schedules cannot be read at the moment, because the rest of the
  /// explanation is especially important then.
  List<Schedule> read(
      SchedulesListRequest request, QueueCondition condition, RequestContext context) {
    if (condition.stats().partitions().stream().noneMatch(ShownSchedules::mayHaveSchedules)) {
      return List.of();
    }
    try {
      return schedules.list(request, context, TIMEOUT).getItemsList();
    } catch (ReplyException e) {
      log.atDebug()
          .addKeyValue("queue", request.getQueueName())
          .setCause(e)
          .log("cannot list schedules, explaining the queue without them");
      return List.of();
    }
  }

  /// Returns whether this is the schedules' partition, is available, and may have schedules. A
  /// partition that has never used flow control has none.
  private static boolean mayHaveSchedules(PartitionReport partition) {
    return partition.index() == ScheduleHandlers.PARTITION
        && partition.flow() != null
        && !partition.stalled();
  }
}
