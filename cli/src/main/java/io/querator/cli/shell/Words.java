package io.querator.cli.shell;

import com.google.protobuf.Timestamp;
import io.querator.storage.item.ErrorCause;
import java.time.Instant;

/// Formats numbers and times for display.
public final class Words {
  private static final int MINUTE = 60;
  private static final int HOUR = 60 * MINUTE;
  private static final int DAY = 24 * HOUR;

  private Words() {}

  /// `1 item`, `2 items`.
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /// The summary of an error, without its stack trace.
  public static String firstLine(String error) {
    return ErrorCause.summary(error);
  }

  /// Formats a duration in a single unit, as options accept it: `90s`, `5m`, `3h`, `2d`.
  public static String span(double seconds) {
    long whole = Math.max(0, Math.round(seconds));
    if (whole < 2 * MINUTE) {
      return whole + "s";
    }
    if (whole < 2 * HOUR) {
      return whole / MINUTE + "m";
    }
    return whole < 2 * DAY ? whole / HOUR + "h" : whole / DAY + "d";
  }

  /// Rates below 10 get one decimal place.
  public static String rate(double perSecond) {
    return perSecond == 0 || perSecond >= 10
        ? Long.toString(Math.round(perSecond))
        : Double.toString(Math.max(1, Math.round(perSecond * 10)) / 10.0);
  }

  public static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }

  /// Formats a time in UTC, truncated to seconds.
  public static String time(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds()).toString();
  }
}
