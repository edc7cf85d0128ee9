package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.Limits;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the header `Retry-After`. Besides the forms of RFC 9110 section 10.2.3, servers send
/// fractions, Unix times and ISO 8601 dates, and a proxy may add the header a second time. Every
/// delay that it reads is from one second to a year.
///
/// ```java
/// if (response.statusCode() == 429) {
///   throw GiveBack.holding(RetryAfter.of(response.headers().firstValue("Retry-After").orElse(null)));
/// }
/// ```
public final class RetryAfter {
  private static final Duration DEFAULT = Duration.ofMinutes(1);

  private static final Pattern NUMBER = Pattern.compile("(\\d+(?:\\.\\d+)?) ?(?:s|seconds?)?");

  /// Separates repeated values. The comma in a date follows the name of a day instead.
  private static final Pattern SEPARATOR = Pattern.compile("(?<=\\d|GMT|Z), *");

  /// Numbers from these on are times since 1970, because no server asks for a delay of 30 years.
  private static final double UNIX_SECONDS_MIN = 1e9;

  private static final double UNIX_MILLIS_MIN = 1e12;

  private static final List<DateTimeFormatter> DATES =
      List.of(
          DateTimeFormatter.RFC_1123_DATE_TIME,
          DateTimeFormatter.ISO_OFFSET_DATE_TIME,
          inUtc("EEEE, dd-MMM-yy HH:mm:ss 'GMT'"),
          inUtc("EEE MMM ppd HH:mm:ss yyyy"));

  private RetryAfter() {}

  private static DateTimeFormatter inUtc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC);
  }

  /// Returns the delay, or one minute if the value is null or unreadable.
  public static Duration of(@Nullable String value) {
    return of(value, DEFAULT);
  }

  /// Returns the delay, or `fallback` if the value is null or unreadable.
  public static Duration of(@Nullable String value, Duration fallback) {
    return of(value, fallback, null);
  }

  /// Like [#of(String, Duration)], but compares a point in time with the server's own clock.
  ///
  /// @param date the response's header `Date`, or null
  public static Duration of(@Nullable String value, Duration fallback, @Nullable String date) {
    return parse(value, date, Instant.now()).orElse(fallback);
  }

  /// Returns the delay, or empty if the value is null or unreadable.
  ///
  /// @param now is used unless `date` shows the server's own clock
  public static Optional<Duration> parse(
      @Nullable String value, @Nullable String date, Instant now) {
    long serverNow = date(requireNonNullElse(date, "").strip()).orElse(now).getEpochSecond();
    return SEPARATOR
        .splitAsStream(requireNonNullElse(value, "").strip())
        .flatMap(one -> seconds(one, serverNow).stream())
        .max(Comparator.naturalOrder())
        .map(seconds -> Duration.ofSeconds(Math.clamp(seconds, 1, Limits.DELAY_MAX.toSeconds())));
  }

  private static Optional<Long> seconds(String value, long nowSeconds) {
    Matcher number = NUMBER.matcher(value);
    if (!number.matches()) {
      return date(value).map(time -> time.getEpochSecond() - nowSeconds);
    }
    double given = Double.parseDouble(number.group(1));
    long seconds = (long) Math.ceil(given < UNIX_MILLIS_MIN ? given : given / 1000);
    return Optional.of(given < UNIX_SECONDS_MIN ? seconds : seconds - nowSeconds);
  }

  private static Optional<Instant> date(String text) {
    return DATES.stream().flatMap(format -> date(text, format).stream()).findFirst();
  }

  private static Optional<Instant> date(String text, DateTimeFormatter format) {
    try {
      return Optional.of(format.parse(text.replace(" UTC", " GMT"), Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
