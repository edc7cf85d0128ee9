package io.querator.client.task;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.Schedule;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// What a task declares about its schedule.
///
/// @param fields the times and options. Those that the task does not declare are empty
/// @param payload empty unless the task has a schedule
record Timing<P>(Schedule fields, Optional<P> payload, boolean paused) {
  private static final Duration SECOND = Duration.ofSeconds(1);

  static <P> Timing<P> none() {
    return new Timing<>(Schedule.getDefaultInstance(), Optional.empty(), false);
  }

  Timing<P> cron(String expression, String zone, P value) {
    return running(fields.toBuilder().clearEvery().setCron(expression).setTimeZone(zone), value);
  }

  Timing<P> every(Duration interval, P value) {
    return running(
        fields.toBuilder().clearCron().clearTimeZone().setEvery(format("every", interval, SECOND)),
        value);
  }

  private Timing<P> running(Schedule.Builder changed, P value) {
    return new Timing<>(changed.build(), Optional.of(value), false);
  }

  Timing<P> pause() {
    return new Timing<>(fields, Optional.empty(), true);
  }

  Timing<P> overlap(Overlap value) {
    return with("overlap", fields.toBuilder().setOverlap(value.name().toLowerCase(Locale.ROOT)));
  }

  Timing<P> catchUp(Duration value) {
    return with("catchUp", fields.toBuilder().setCatchUp(format("catchUp", value, SECOND)));
  }

  Timing<P> jitter(Duration value) {
    return with("jitter", fields.toBuilder().setJitter(format("jitter", value, Duration.ZERO)));
  }

  private Timing<P> with(String option, Schedule.Builder changed) {
    if (payload.isEmpty() && !paused) {
      throw new IllegalStateException(option + " needs a schedule; call cron() or every() first");
    }
    return new Timing<>(changed.build(), payload, paused);
  }

  private static String format(String option, Duration value, Duration min) {
    return format(option, value, min, Limits.DELAY_MAX);
  }

  /// Returns the text of a duration that a node accepts for an option.
  ///
  /// @param max a whole number of days
  static String format(String option, Duration value, Duration min, Duration max) {
    if (value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be at most %s days, but is %s".formatted(option, max.toDays(), value));
    }
    if (value.compareTo(min) < 0) {
      throw new IllegalArgumentException(
          "%s must be at least %s, but is %s"
              .formatted(option, GoDuration.format(min), GoDuration.format(value)));
    }
    return GoDuration.format(value);
  }
}
