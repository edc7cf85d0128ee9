package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/// Thrown by a handler whose item can never succeed. The item moves to the dead-letter queue, or is
/// deleted if there is none.
public final class Reject extends Verdict {
  private static final long serialVersionUID = 1;

  private boolean stored;
  private @Nullable Throwable failure;

  /// @param reason the item's `error` in the dead-letter queue. It may be null, so that you can
  ///   pass any exception's message
  public Reject(@Nullable String reason) {
    super(new Ending(Ending.Kind.REJECTED, requireNonNullElse(reason, ""), null));
  }

  /// Returns a rejection that follows from a checkpoint, and that every replay therefore repeats.
  static Reject stored(String reason) {
    Reject reject = new Reject(reason);
    reject.stored = true;
    return reject;
  }

  /// Returns a rejection in place of a failure that is not retried.
  static Reject insteadOf(Throwable failure) {
    Reject reject = new Reject(Ending.of(failure).error());
    reject.failure = failure instanceof Reject inner ? inner.failure : failure;
    return reject;
  }

  @Nullable Throwable failure() {
    return failure;
  }

  boolean isStored() {
    return stored;
  }
}
