package io.querator.service.stats;

import io.querator.service.stats.WorkHistory.Point;
import io.querator.service.stats.WorkHistory.Reach;
import java.util.concurrent.TimeUnit;

/// The five-minute and six-hour histories of one queue on this node. They use up to 8.4 kB, and no
/// memory after six hours without items.
///
/// @param begun the combined steps of the current minute, which are not in `hours` yet
/// @param minute the current minute, counted from 1970, so that all nodes end it at the same time
public record WorkHistories(WorkHistory minutes, WorkHistory hours, Point begun, long minute) {
  static final WorkHistories NONE =
      new WorkHistories(WorkHistory.NONE, WorkHistory.NONE, Point.ZERO, 0);

  /// Returns the histories after one more [RecentWork#STEP].
  ///
  /// @param now microseconds since 1970
  WorkHistories next(Point step, long now) {
    long present = TimeUnit.MICROSECONDS.toMinutes(now);
    WorkHistory recent = minutes.next(step, Reach.FIVE_MINUTES);
    return present == minute
        ? new WorkHistories(recent, hours, begun.then(step), minute)
        : new WorkHistories(recent, hours.next(begun, Reach.SIX_HOURS), step, present);
  }

  public WorkHistory of(Reach reach) {
    return switch (reach) {
      case FIVE_MINUTES -> minutes;
      case SIX_HOURS -> hours;
    };
  }
}
