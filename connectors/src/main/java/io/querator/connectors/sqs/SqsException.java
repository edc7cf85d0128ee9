package io.querator.connectors.sqs;

import static java.util.Objects.requireNonNull;

/// An error response of the SQS protocol. It has no stack trace, because clients can cause it at
/// any rate.
public final class SqsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// How many characters of a client's text an error message repeats.
  private static final int QUOTED_MAX = 1_024;

  private final SqsError error;

  SqsException(SqsError error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  public SqsError error() {
    return error;
  }

  String text() {
    return requireNonNull(getMessage());
  }

  static SqsException invalid(String message) {
    return SqsError.INVALID_PARAMETER_VALUE.because(message);
  }

  static SqsException invalid(String parameter, Object value, String reason) {
    return invalid(
        "Value %s for parameter %s is invalid. Reason: %s"
            .formatted(quoted(value.toString()), parameter, reason));
  }

  static SqsException missing(String parameter) {
    return SqsError.MISSING_PARAMETER.because(
        "The request must contain the parameter " + parameter + ".");
  }

  static SqsException noSuchQueue() {
    return SqsError.NON_EXISTENT_QUEUE.because("The specified queue does not exist.");
  }

  /// Shortens a client's text for use in an error message.
  static String quoted(String text) {
    return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
  }
}
