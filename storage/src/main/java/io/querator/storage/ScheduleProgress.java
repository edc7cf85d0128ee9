package io.querator.storage;

import static java.util.Objects.requireNonNull;

/// How far a schedule has come. Times are microseconds since 1970 by the database's clock; 0:
/// never.
///
/// @param doneUntil no due time up to this one runs any more
/// @param missed how many due times have not run
/// @param lastAt the time of the last run that added an item
/// @param lastId of that item, or empty
/// @param skipped how many runs added nothing, since another item stood for theirs
/// @param skippedAt the time of the last of these
public record ScheduleProgress(
    long doneUntil, long missed, long lastAt, String lastId, long skipped, long skippedAt) {
  public static final ScheduleProgress NONE = new ScheduleProgress(0, 0, 0, "", 0, 0);

  public ScheduleProgress {
    requireNonNull(lastId, "lastId");
  }

  /// Never goes back, although a clock may.
  public ScheduleProgress passed(long until, long moreMissed) {
    return new ScheduleProgress(
        Math.max(doneUntil, until), missed + moreMissed, lastAt, lastId, skipped, skippedAt);
  }

  public ScheduleProgress afterRun(long at, String id) {
    return new ScheduleProgress(doneUntil, missed, at, id, skipped, skippedAt);
  }

  public ScheduleProgress afterSkip(long at) {
    return new ScheduleProgress(doneUntil, missed, lastAt, lastId, skipped + 1, at);
  }

  /// Whether the last run was skipped.
  public boolean isSkipping() {
    return skippedAt > lastAt;
  }
}
