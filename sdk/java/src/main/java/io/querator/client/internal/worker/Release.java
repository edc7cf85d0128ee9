package io.querator.client.internal.worker;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options of a `queue.release` call, as durations of the API. An empty text means none.
public record Release(String delay, String hold) {
  static final Release PLAIN = new Release("", "");

  /// Returns the options for an item with this ending.
  public static Release of(Ending ending, Item<?> item) {
    Duration delay = ending.delay();
    if (delay == null || ending.kind() != Ending.Kind.RELEASED) {
      return PLAIN;
    }
    Duration hold = holdOf(ending, item);
    return new Release(GoDuration.format(delay), hold == null ? "" : GoDuration.format(hold));
  }

  /// Returns for how long this ending holds the item's partition, or null if it does not.
  static @Nullable Duration holdOf(Ending ending, Item<?> item) {
    Duration delay = ending.delay();
    if (delay == null || ending.kind() != Ending.Kind.RELEASED || !attemptOf(item).holdsQueue()) {
      return null;
    }
    return delay.compareTo(Limits.HOLD_MAX) < 0 ? delay : Limits.HOLD_MAX;
  }
}
