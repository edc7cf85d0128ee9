package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.internal.base.Endings;
import io.querator.client.internal.base.ErrorFacts;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.base.Throwables;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Thrown by a handler whose item can never succeed. The item moves to the dead-letter queue, or is
/// deleted if the queue's `dead_queue` was set to an empty string.
public final class Reject extends Verdict {
  private static final long serialVersionUID = 1;

  private transient @Nullable StepFailure failure;
  private @Nullable Throwable replaced;
  private transient volatile @Nullable Runnable onRead;

  /// @param reason the item's `error` in the dead-letter queue. It may be null, so that you can
  ///   pass any exception's message
  public Reject(@Nullable String reason) {
    this(reason, null);
  }

  /// @param cause the error that [#failure()] describes
  public Reject(@Nullable String reason, @Nullable Throwable cause) {
    super(new Ending(Ending.Kind.REJECTED, requireNonNullElse(reason, ""), null), cause);
  }

  /// Describes the error behind this rejection: the cause that it was created with, or the last
  /// error of a step with `attempts`. The rejection that a step throws has no [#getCause()],
  /// because a replay would not have it.
  public Optional<StepFailure> failure() {
    return failure(TaskRules.NONE);
  }

  @Override
  public String getMessage() {
    markRead();
    return requireNonNullElse(super.getMessage(), "");
  }

  /// See `UnreadRejections`.
  void onRead(Runnable listener) {
    onRead = listener;
  }

  private void markRead() {
    Optional.ofNullable(onRead).ifPresent(Runnable::run);
  }

  Optional<StepFailure> failure(TaskRules rules) {
    markRead();
    Throwable cause = getCause();
    if (cause == null) {
      return Optional.ofNullable(failure);
    }
    return Throwables.verdictIn(cause).orElse(cause) instanceof Reject inner
        ? inner.failure(rules)
        : Optional.of(ErrorFacts.of(cause, rules));
  }

  /// Returns the rejection of a step, which has no cause.
  static Reject stored(String reason, @Nullable StepFailure failure) {
    Reject reject = new Reject(reason);
    reject.failure = failure;
    return reject;
  }

  /// Returns a rejection in place of an error that is not retried.
  static Reject insteadOf(Throwable error) {
    Reject reject = new Reject(Endings.of(error).error());
    reject.replaced = error instanceof Reject inner ? inner.loggedError() : error;
    return reject;
  }

  @Nullable Throwable loggedError() {
    return replaced != null ? replaced : getCause();
  }
}
