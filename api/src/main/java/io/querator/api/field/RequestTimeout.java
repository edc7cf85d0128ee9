package io.querator.api.field;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.GoDuration;
import io.querator.client.InvalidDurationException;
import io.querator.client.Limits;
import java.time.Duration;

/// Parses and validates `request_timeout`. The checks are separate methods, because different calls
/// apply them in different orders.
public final class RequestTimeout {
  private RequestTimeout() {}

  /// Parses a timeout. An empty text gives zero.
  ///
  /// @throws ReplyException if the text is not a duration
  public static Duration parse(String text) {
    return text.isEmpty()
        ? Duration.ZERO
        : Durations.parse("request timeout", text, "900ms, 5m or 15m");
  }

  /// Parses and validates the timeout of a worker's call.
  ///
  /// @throws ReplyException if the text is not a duration, or is out of range
  public static Duration ofWorker(String text) {
    return of(text, Limits.WORKER_TIMEOUT_DEFAULT);
  }

  /// Like [#ofWorker], for a call with another default.
  public static Duration of(String text, Duration byDefault) {
    Duration given = parse(text);
    if (given.isZero()) {
      return byDefault;
    }
    checkAtMostMax(given);
    checkAboveMin(given);
    return given;
  }

  /// Parses a timeout without throwing. Returns `otherwise` if the text is empty or invalid, and
  /// leaves it to the handler to reject an invalid value.
  public static Duration orDefault(String text, Duration otherwise) {
    try {
      Duration given = text.isEmpty() ? otherwise : GoDuration.parse(text);
      boolean allowed = given.isPositive() && given.compareTo(Limits.REQUEST_TIMEOUT_MAX) <= 0;
      return allowed ? given : otherwise;
    } catch (InvalidDurationException e) {
      return otherwise;
    }
  }

  public static void checkAtMostMax(Duration timeout) {
    if (timeout.compareTo(Limits.REQUEST_TIMEOUT_MAX) > 0) {
      throw tooLong(timeout);
    }
  }

  public static void checkBelowMax(Duration timeout) {
    if (timeout.compareTo(Limits.REQUEST_TIMEOUT_MAX) >= 0) {
      throw tooLong(timeout);
    }
  }

  private static ReplyException tooLong(Duration timeout) {
    return Refusals.invalid(
        "request timeout is invalid; maximum timeout is '15m' but '"
            + GoDuration.format(timeout)
            + "' was requested");
  }

  public static void checkAboveMin(Duration timeout) {
    if (timeout.compareTo(Limits.REQUEST_TIMEOUT_MIN_EXCLUSIVE) <= 0) {
      throw Refusals.invalid(
          "request timeout is invalid; minimum timeout is '10ms' but '"
              + GoDuration.format(timeout)
              + "' was requested");
    }
  }
}
