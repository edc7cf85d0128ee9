package io.querator.node.http;

import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// The `Date` header of responses, in the fixed format of RFC 9110 section 5.6.7. Helidon's own has
/// the machine's time zone, and no leading zero in the day.
///
/// Any thread may use it. Threads that race at the start of a second each format the same text.
final class DateHeader {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private record Formatted(long second, Header header) {}

  private final InstantSource clock;
  private volatile Formatted latest = format(0);

  DateHeader(InstantSource clock) {
    this.clock = clock;
  }

  Header now() {
    long second = clock.millis() / 1000;
    Formatted known = latest;
    if (known.second() != second) {
      known = format(second);
      latest = known;
    }
    return known.header();
  }

  private static Formatted format(long second) {
    String text = FORMAT.format(Instant.ofEpochSecond(second));
    return new Formatted(second, HeaderValues.createCached(HeaderNames.DATE, text));
  }
}
