package io.querator.service.stats;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// A time series of a queue's activity, with one [Point] per step and the latest point last.
/// Leading steps without activity are not stored. Immutable.
public final class WorkHistory {
  public static final WorkHistory NONE = new WorkHistory(new int[0]);

  /// The number of components of a [Point].
  private static final int WIDTH = 5;

  /// The components of all points in sequence, which takes half the memory of a list of points.
  private final int[] values;

  private WorkHistory(int[] values) {
    this.values = values;
  }

  /// How far a history goes back.
  public enum Reach {
    FIVE_MINUTES(RecentWork.STEP, RecentWork.POINTS),
    SIX_HOURS(Duration.ofMinutes(1), 360);

    private final Duration step;
    private final int points;

    Reach(Duration step, int points) {
      this.step = step;
      this.points = points;
    }

    public Duration step() {
      return step;
    }
  }

  /// The activity during one step.
  ///
  /// @param waiting the number of waiting items at the end of the step
  /// @param oldestSeconds the highest age that the first waiting item had
  public record Point(int produced, int completed, int failed, int waiting, int oldestSeconds) {
    static final Point ZERO = new Point(0, 0, 0, 0, 0);

    /// Combines this step and the following step into one.
    Point then(Point later) {
      return with(later, later.waiting);
    }

    /// Combines this step with the same step on another node.
    Point and(Point other) {
      return with(other, sum(waiting, other.waiting));
    }

    private Point with(Point other, int waitingThen) {
      return new Point(
          sum(produced, other.produced),
          sum(completed, other.completed),
          sum(failed, other.failed),
          waitingThen,
          Math.max(oldestSeconds, other.oldestSeconds));
    }

    private static int sum(int one, int other) {
      return Math.clamp((long) one + other, 0, Integer.MAX_VALUE);
    }

    private int[] values() {
      return new int[] {produced, completed, failed, waiting, oldestSeconds};
    }
  }

  public static WorkHistory of(List<Point> points) {
    return new WorkHistory(
        points.stream().map(Point::values).flatMapToInt(Arrays::stream).toArray());
  }

  public List<Point> points() {
    return IntStream.range(0, size()).mapToObj(this::point).toList();
  }

  private int size() {
    return values.length / WIDTH;
  }

  /// @param index the zero-based index. A negative index, before the first point, returns zeros
  private Point point(int index) {
    int at = index * WIDTH;
    return index < 0
        ? Point.ZERO
        : new Point(values[at], values[at + 1], values[at + 2], values[at + 3], values[at + 4]);
  }

  /// Returns the history after one more step.
  WorkHistory next(Point latest, Reach reach) {
    int first = Math.max(0, size() + 1 - reach.points);
    while (first < size() && point(first).equals(Point.ZERO)) {
      first++;
    }
    if (first == size() && latest.equals(Point.ZERO)) {
      return NONE;
    }
    int[] next = Arrays.copyOfRange(values, first * WIDTH, values.length + WIDTH);
    System.arraycopy(latest.values(), 0, next, next.length - WIDTH, WIDTH);
    return new WorkHistory(next);
  }

  /// Combines this history with another node's history, which must end with the same step.
  public WorkHistory and(WorkHistory other) {
    return of(
        IntStream.range(-Math.max(size(), other.size()), 0)
            .mapToObj(back -> point(size() + back).and(other.point(other.size() + back)))
            .toList());
  }
}
