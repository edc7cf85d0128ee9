package io.querator.cli.text;

import com.google.protobuf.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/// Parses a point in time that a user has written.
public final class TimeArgument {
  private TimeArgument() {}

  /// @param name of the option or field, for the message
  public static Timestamp parse(String name, String text) {
    try {
      Instant time = OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
      return Timestamp.newBuilder()
          .setSeconds(time.getEpochSecond())
          .setNanos(time.getNano())
          .build();
    } catch (DateTimeException e) {
      throw new UsageException(
          name + " must be a time with its zone, such as 2030-01-31T10:00:00Z, not '" + text + "'");
    }
  }
}
