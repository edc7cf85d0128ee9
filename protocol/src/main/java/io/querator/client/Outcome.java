package io.querator.client;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Optional;

/// What is known about the effect of a failed request.
public enum Outcome {
  /// The request was not executed and never will be, so it is safe to retry.
  NOT_EXECUTED("not-executed"),
  /// The request may have been executed, or may still be executed later.
  UNKNOWN("unknown");

  /// The key in the details of a [ReplyCode#RETRY_REQUEST] answer whose value is the [#text()] of
  /// an outcome.
  public static final String DETAIL = "outcome";

  private final String text;

  Outcome(String text) {
    this.text = requireNonNull(text, "text");
  }

  /// Returns the name that responses use for this outcome.
  public String text() {
    return text;
  }

  /// Returns the outcome that has this [#text()], or empty if there is none.
  public static Optional<Outcome> of(String text) {
    return Arrays.stream(values()).filter(outcome -> outcome.text.equals(text)).findFirst();
  }
}
