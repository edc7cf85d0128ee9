package io.querator.queue.cron;

import io.querator.storage.Micros;
import io.querator.storage.state.ScheduleDefinition;
import java.time.ZoneId;
import java.time.zone.ZoneRules;

/// The due times of a schedule, in microseconds since 1970. Immutable.
public interface DueTimes {
  /// Means that the schedule is never due again.
  long NONE = Long.MAX_VALUE;

  /// Returns the first due time after `time`, or [#NONE].
  long after(long time);

  /// @throws IllegalArgumentException with a message for users, if the cron expression is invalid
  /// @throws java.time.DateTimeException if the time zone is unknown
  static DueTimes of(ScheduleDefinition.Timing timing) {
    ZoneRules zone = ZoneId.of(timing.timeZone()).getRules();
    long every = Micros.of(timing.every());
    return every == 0
        ? new CronTimes(CronExpression.parse(timing.cron()), zone)
        : time -> (Math.floorDiv(time, every) + 1) * every;
  }
}
