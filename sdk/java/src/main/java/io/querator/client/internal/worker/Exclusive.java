package io.querator.client.internal.worker;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.Log;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import java.time.Duration;

/// What only one handler may work on at a time: a group, or a job that has no group.
record Exclusive(String queue, String tenant, String group, String origin) {
  /// How long a refused item is held, so that a queue without a back-off does not spin.
  static final Duration REFUSAL_DELAY = Duration.ofSeconds(1);

  private static final String STILL_RUNNING =
      "an earlier attempt of this job is still running in this worker";

  static Exclusive of(Item<?> item) {
    return new Exclusive(
        item.queue(), item.tenant(), item.group(), item.group().isEmpty() ? jobOf(item) : "");
  }

  private static String jobOf(Item<?> item) {
    return item.origin().isEmpty() ? item.id() : item.origin();
  }

  /// Returns the ending of an item that cannot start while the handler of `blocker` is running.
  /// Refusing the stuck job itself uses an attempt, so that the job eventually ends.
  static Ending refuse(Item<?> item, Held blocker) {
    if (blocker.handler == null || blocker.item.cancellation().isEmpty()) {
      return Endings.RELEASED;
    }
    if (jobOf(item).equals(jobOf(blocker.item))) {
      Log.warn("job refused, because " + STILL_RUNNING, item);
      return Endings.retried(STILL_RUNNING);
    }
    if (!blocker.hasBlockedItsGroup) {
      blocker.hasBlockedItsGroup = true;
      Log.warn("an earlier job of the group is still running; the job is given back", item);
    }
    return Endings.RELEASED;
  }
}
