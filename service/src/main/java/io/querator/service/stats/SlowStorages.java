package io.querator.service.stats;

import io.querator.queue.CommitTimes;
import io.querator.service.storage.StorageTrouble;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Detects storages whose commits are persistently slow. Only the
/// [io.querator.service.thread.ServiceThread] may use it, except that any thread may call
/// [#troubles].
public final class SlowStorages {
  /// A step is slow if its mean commit time reaches this. A healthy database is a hundred times
  /// faster.
  private static final Duration SLOW = Duration.ofMillis(250);

  /// A storage is reported after this many slow steps without a fast step between them, so that a
  /// single checkpoint does not raise an alarm.
  private static final int STEPS_MIN = 3;

  private final Map<String, CommitTimes> inStep = new HashMap<>();
  private final Map<String, Streak> streaks = new ConcurrentHashMap<>();
  private long step;

  /// A series of slow steps.
  ///
  /// @param mean the mean commit time in the latest slow step
  /// @param last the number of that step
  private record Streak(int steps, Duration mean, long last) {}

  /// Adds the commits that one partition has made during the current step.
  void add(String storage, CommitTimes commits) {
    if (commits.count() > 0) {
      inStep.merge(storage, commits, CommitTimes::plus);
    }
  }

  /// Ends the current step. Called once per [RecentWork#STEP]. A storage is forgotten after a
  /// minute without commits.
  public void endStep() {
    inStep.forEach(
        (storage, commits) -> judge(storage, Duration.ofNanos(commits.nanos() / commits.count())));
    inStep.clear();
    streaks.values().removeIf(streak -> step - streak.last() >= RecentWork.MINUTE_POINTS);
    step++;
  }

  private void judge(String storage, Duration mean) {
    if (mean.compareTo(SLOW) < 0) {
      streaks.remove(storage);
    } else {
      streaks.compute(
          storage, (_, before) -> new Streak(before == null ? 1 : before.steps() + 1, mean, step));
    }
  }

  public List<StorageTrouble> troubles() {
    return streaks.entrySet().stream()
        .filter(one -> one.getValue().steps() >= STEPS_MIN)
        .map(one -> new StorageTrouble(StorageTrouble.SLOW, one.getKey(), one.getValue().mean()))
        .toList();
  }
}
