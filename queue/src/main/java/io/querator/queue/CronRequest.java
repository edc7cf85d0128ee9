package io.querator.queue;

import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.StoredSchedule;
import java.util.List;
import java.util.Optional;

/// An operation on the cron schedules of a queue, sent in a [ControlCommand.Schedules]. `R` is the
/// type of its result.
public sealed interface CronRequest<R> {
  int SCHEDULES_MAX = 1_000;

  /// The limit on the total [ScheduleDefinition#sizeBytes] of a queue's schedules.
  int BYTES_MAX = 4 << 20;

  /// Creates a schedule, or replaces the schedule with the same name. Returns empty if that would
  /// exceed the queue's limits on schedules.
  ///
  /// @param keepPaused whether a schedule that is paused stays paused
  record Put(ScheduleDefinition definition, boolean keepPaused)
      implements CronRequest<Optional<StoredSchedule>> {}

  /// Pauses or resumes a schedule, and keeps its other settings. Returns empty if it does not
  /// exist.
  record SetPaused(String name, boolean paused) implements CronRequest<Optional<StoredSchedule>> {}

  /// Lists up to `max` schedules in name order, starting at `pivot`.
  ///
  /// @param skipping whether to list only the schedules whose last run was skipped
  /// @param missing whether to list only the schedules that missed a run in the last 24 hours, or
  ///   have not run since they missed one
  record Page(String pivot, int max, boolean skipping, boolean missing)
      implements CronRequest<List<StoredSchedule>> {}

  /// Deletes a schedule, and returns whether it existed.
  record Delete(String name) implements CronRequest<Boolean> {}

  /// Runs a schedule once now, in addition to its regular runs. Returns empty if it does not exist.
  record RunNow(String name) implements CronRequest<Optional<CronRun>> {}
}
