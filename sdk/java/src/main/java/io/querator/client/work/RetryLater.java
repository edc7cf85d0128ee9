package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.internal.base.Endings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Thrown by a handler to have its item tried again. The attempt counts.
public final class RetryLater extends Verdict {
  private static final long serialVersionUID = 1;

  /// @param delay the time until the next attempt, at most 365 days
  public RetryLater(Duration delay) {
    this(delay, "");
  }

  /// @param error the text that [Item#error()] returns in the next attempt
  public RetryLater(Duration delay, @Nullable String error) {
    super(new Ending(Ending.Kind.RETRIED, requireNonNullElse(error, ""), delay));
  }

  /// Retries the item after the queue's `retry_delay`.
  public RetryLater(@Nullable String error) {
    super(Endings.retried(requireNonNullElse(error, "")));
  }
}
