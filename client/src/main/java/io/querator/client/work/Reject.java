package io.querator.client.work;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/// Thrown by a handler whose item can never succeed. The item moves to the dead-letter queue, or is
/// deleted if there is none.
public final class Reject extends Verdict {
  private static final long serialVersionUID = 1;

  private boolean stored;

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

  boolean isStored() {
    return stored;
  }
}
