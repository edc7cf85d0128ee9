package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.client.GoDuration;
import io.querator.client.InvalidDurationException;
import io.querator.client.Limits;
import java.time.Duration;

/// Parses the durations in requests.
public final class Durations {
  private Durations() {}

  /// Parses a duration in Go's format, such as `1m30s`.
  ///
  /// @param field the field's name in error messages
  /// @param examples valid values to show in the error message
  /// @throws io.querator.api.ReplyException if the text is not a duration
  public static Duration parse(String field, String text, String examples) {
    try {
      return GoDuration.parse(text);
    } catch (InvalidDurationException e) {
      throw Refusals.invalid(
          field + " is invalid; " + e.getMessage() + " - expected format: " + examples);
    }
  }

  /// Parses an item's delay. An empty text means no delay.
  ///
  /// @param field the field's name in error messages
  /// @throws io.querator.api.ReplyException if the text is not a duration, is negative, or exceeds
  ///   the maximum delay
  public static Duration delay(String field, String text) {
    return upTo(field, text, Limits.DELAY_MAX);
  }

  /// Like [#delay], with another maximum.
  public static Duration upTo(String field, String text, Duration max) {
    return upTo(field, text, max, "30s, 5m or 24h");
  }

  /// Parses the `hold` of a release. An empty text means no hold. A shorter hold than a second is
  /// lengthened, because the workers would call the limited service again at once.
  public static Duration hold(String text) {
    Duration given = upTo("hold", text, Limits.HOLD_MAX, "30s, 5m or 1h");
    return text.isEmpty() || given.compareTo(Limits.HOLD_MIN) >= 0 ? given : Limits.HOLD_MIN;
  }

  private static Duration upTo(String field, String text, Duration max, String examples) {
    if (text.isEmpty()) {
      return Duration.ZERO;
    }
    Duration given = parse(field, text, examples);
    if (given.isNegative()) {
      throw Refusals.invalid(field + " is invalid; cannot be negative");
    }
    if (given.compareTo(max) > 0) {
      throw Refusals.invalid(
          "%s is invalid; maximum is '%s' but '%s' was requested"
              .formatted(field, GoDuration.format(max), GoDuration.format(given)));
    }
    return given;
  }

  /// Parses the `lease_timeout` of a lease or extend request, which must be from `min` to 24 hours.
  public static Duration leaseTimeout(String text, Duration min) {
    Duration given = parse("lease timeout", text, "30s, 8m or 1h");
    if (given.compareTo(min) < 0 || given.compareTo(Limits.EXTEND_MAX) > 0) {
      throw Refusals.invalid(
          "lease timeout is invalid; must be between '%s' and '24h' but '%s' was requested"
              .formatted(GoDuration.format(min), GoDuration.format(given)));
    }
    return given;
  }
}
