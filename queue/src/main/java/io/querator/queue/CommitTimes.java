package io.querator.queue;

/// How many commits there were, and how long the storage took for all of them and for the last.
public record CommitTimes(long count, long nanos, long lastNanos) {
  public static final CommitTimes NONE = new CommitTimes(0, 0, 0);

  /// Of a single commit.
  public static CommitTimes of(long nanos) {
    return new CommitTimes(1, nanos, nanos);
  }

  public CommitTimes plus(CommitTimes later) {
    return new CommitTimes(count + later.count, nanos + later.nanos, later.lastNanos);
  }

  /// Those that came after `earlier`.
  public CommitTimes since(CommitTimes earlier) {
    return new CommitTimes(count - earlier.count, nanos - earlier.nanos, lastNanos);
  }
}
