package io.querator.api.schedule;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.api.field.Durations;
import io.querator.api.field.HiddenCharacters;
import io.querator.api.field.Timestamps;
import io.querator.api.work.ItemHeaders;
import io.querator.api.work.ProduceHandler;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.queue.cron.DueTimes;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import io.querator.storage.state.ScheduleDefinition.Timing;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Validates the schedule in a request, and converts it to a definition.
public final class ScheduleChecks {
  private static final int CRON_BYTES_MAX = 500;
  private static final int NOTE_BYTES_MAX = 2_000;
  private static final Duration TIME_MIN = Duration.ofSeconds(1);
  private static final Set<String> UTC = Set.of("UTC", "Etc/UTC");
  private static final Duration CATCH_UP = Duration.ofHours(1);

  /// The longest interval between two leap days, in years.
  private static final int YEARS_MAX = 8;

  private ScheduleChecks() {}

  static String name(String name) {
    if (Text.isBlank(name)) {
      throw Refusals.invalid("name is invalid; a schedule needs one, such as 'nightly'");
    }
    if (HiddenCharacters.firstIn(text("name", name, Limits.SCHEDULE_NAME_BYTES_MAX)) >= 0) {
      throw Refusals.invalid("name is invalid; cannot contain control or invisible characters");
    }
    return name;
  }

  static ScheduleDefinition definition(Schedule given, Instant now) {
    return new ScheduleDefinition(
        name(given.getName()),
        timing(given, now),
        item(given.getItem()),
        overlap(given.getOverlap()),
        given.getCatchUp().isEmpty() ? CATCH_UP : time("catch_up", given.getCatchUp()),
        stored("jitter", given.getJitter()),
        given.getPaused(),
        text("note", given.getNote(), NOTE_BYTES_MAX));
  }

  /// Whether a put leaves the pause of a stored schedule as it is.
  static boolean keepsPause(Schedule given) {
    return !given.hasPaused() && (!given.hasKeepPaused() || given.getKeepPaused());
  }

  /// Refuses an interval with a time zone, which would have no effect, unless it is stored already.
  ///
  /// @param stored returns the schedule that has the same name
  static void checkZone(ScheduleDefinition wanted, Supplier<Optional<ScheduleDefinition>> stored) {
    Timing timing = wanted.timing();
    if (!timing.every().isZero()
        && !UTC.contains(timing.timeZone())
        && stored.get().map(ScheduleDefinition::timing).filter(timing::equals).isEmpty()) {
      throw Refusals.invalid(
          "time_zone is invalid; 'every' counts from midnight UTC, so for local times use 'cron', such as '0 0 * * *'");
    }
  }

  private static Timing timing(Schedule given, Instant now) {
    if (given.getCron().isEmpty() == given.getEvery().isEmpty()) {
      throw Refusals.invalid(
          "schedule is invalid; give either 'cron', such as '30 2 * * *', or 'every', such as '5m'");
    }
    Timing timing =
        new Timing(
            text("cron", given.getCron(), CRON_BYTES_MAX),
            given.getEvery().isEmpty() ? Duration.ZERO : time("every", given.getEvery()),
            given.getTimeZone().isEmpty() ? "UTC" : given.getTimeZone());
    long first = dueTimes(timing).after(Micros.of(now));
    Instant latest = now.atOffset(ZoneOffset.UTC).plusYears(YEARS_MAX).toInstant();
    if (!timing.cron().isEmpty() && first > Micros.of(latest)) {
      throw Refusals.invalid("cron is invalid; it names no time in the next 8 years");
    }
    return timing;
  }

  private static DueTimes dueTimes(Timing timing) {
    try {
      return DueTimes.of(timing);
    } catch (DateTimeException e) {
      throw Refusals.invalid(
          "time_zone is invalid; expected a name such as 'Europe/Berlin' or 'UTC'");
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid("cron is invalid; " + e.getMessage());
    }
  }

  private static ItemContent item(QueueProduceItem item) {
    if (Timestamps.isSet(item.hasEnqueueAt(), item.getEnqueueAt()) || !item.getDelay().isEmpty()) {
      throw Refusals.invalid(
          "item is invalid; a schedule says when, so leave out 'enqueue_at' and 'delay'");
    }
    if (!item.getUnique().isEmpty() || item.getReplace() || !item.getMaxDelay().isEmpty()) {
      throw Refusals.invalid(
          "item is invalid; use 'overlap' in place of 'unique', 'replace' and 'max_delay'");
    }
    if (!item.getUniqueKey().isEmpty()) {
      throw Refusals.invalid("item is invalid; use 'overlap' in place of 'unique_key'");
    }
    Texts.checkItem(item.getKind(), item.getReference(), item.getEncoding());
    byte[] extra = new ItemHeaders("").extra(item);
    return new ItemContent(
            item.getKind(), item.getReference(), item.getEncoding(), ProduceHandler.payload(item))
        .with(ItemExtra.decode(extra));
  }

  private static Overlap overlap(String text) {
    return switch (text) {
      case "", "skip" -> Overlap.SKIP;
      case "queue" -> Overlap.QUEUE;
      case "allow" -> Overlap.ALLOW;
      default -> throw Refusals.invalid("overlap is invalid; must be 'skip', 'queue' or 'allow'");
    };
  }

  private static Duration time(String field, String text) {
    Duration time = stored(field, text);
    if (time.compareTo(TIME_MIN) < 0) {
      throw Refusals.invalid(field + " is invalid; cannot be less than '1s'");
    }
    return time;
  }

  /// Parses a duration, and truncates it to microseconds, the precision with which it is stored.
  private static Duration stored(String field, String text) {
    return Durations.delay(field, text).truncatedTo(ChronoUnit.MICROS);
  }

  private static String text(String field, String text, int bytesMax) {
    Texts.checkNoNul(field, text);
    if (Text.utf8Bytes(text) > bytesMax) {
      throw Refusals.invalid(
          field + " is invalid; cannot be greater than '" + bytesMax + "' bytes");
    }
    return text;
  }
}
