package io.querator.api.codec;

import static java.time.temporal.ChronoField.DAY_OF_MONTH;
import static java.time.temporal.ChronoField.HOUR_OF_DAY;
import static java.time.temporal.ChronoField.MINUTE_OF_HOUR;
import static java.time.temporal.ChronoField.MONTH_OF_YEAR;
import static java.time.temporal.ChronoField.NANO_OF_SECOND;
import static java.time.temporal.ChronoField.OFFSET_SECONDS;
import static java.time.temporal.ChronoField.SECOND_OF_MINUTE;
import static java.time.temporal.ChronoField.YEAR;

import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;

/// Timestamps as Protobuf's JSON mapping writes them: RFC 3339, in the years 1 to 9999.
final class TimestampText {
  static final long SECONDS_MIN = -62_135_596_800L;
  static final long SECONDS_MAX = 253_402_300_799L;

  /// The JDK's ISO formats would also accept a missing second, `24:00:00` and lower case.
  private static final DateTimeFormatter RFC_3339 =
      new DateTimeFormatterBuilder()
          .appendValue(YEAR, 4)
          .appendPattern("-MM-dd'T'HH:mm:ss")
          .optionalStart()
          .appendFraction(NANO_OF_SECOND, 1, 9, true)
          .optionalEnd()
          .appendOffset("+HH:MM", "Z")
          .toFormatter(Locale.ROOT);

  private TimestampText() {}

  /// @throws DateTimeException if the text is not such a timestamp
  static Instant parse(CharSequence text) {
    // Resolving would refuse the offsets between 18 and 24 hours, which RFC 3339 allows.
    ParsePosition position = new ParsePosition(0);
    TemporalAccessor fields = RFC_3339.parseUnresolved(text, position);
    if (fields == null || position.getIndex() != text.length()) {
      throw new DateTimeException("not an RFC 3339 timestamp");
    }
    return inRange(
        LocalDateTime.of(
                fields.get(YEAR),
                fields.get(MONTH_OF_YEAR),
                fields.get(DAY_OF_MONTH),
                fields.get(HOUR_OF_DAY),
                fields.get(MINUTE_OF_HOUR),
                fields.get(SECOND_OF_MINUTE),
                fields.isSupported(NANO_OF_SECOND) ? fields.get(NANO_OF_SECOND) : 0)
            .toInstant(ZoneOffset.UTC)
            .minusSeconds(fields.getLong(OFFSET_SECONDS)));
  }

  /// Returns the time in UTC, with 0, 3, 6 or 9 fractional digits.
  ///
  /// @throws DateTimeException if the time is out of range
  static String format(long seconds, int nanos) {
    return DateTimeFormatter.ISO_INSTANT.format(
        inRange(Instant.ofEpochSecond(seconds, NANO_OF_SECOND.checkValidValue(nanos))));
  }

  private static Instant inRange(Instant time) {
    if (time.getEpochSecond() < SECONDS_MIN || time.getEpochSecond() > SECONDS_MAX) {
      throw new DateTimeException("timestamp out of range: " + time);
    }
    return time;
  }
}
