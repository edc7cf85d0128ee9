package io.querator.client.work;

import org.jspecify.annotations.Nullable;

/// An exception that a handler throws to choose what happens to its item. It is control flow rather
/// than a failure, so it has no stack trace.
public abstract sealed class Verdict extends RuntimeException permits RetryLater, GiveBack, Reject {
  private static final long serialVersionUID = 1;

  private final transient Ending ending;

  Verdict(Ending ending) {
    this(ending, null);
  }

  Verdict(Ending ending, @Nullable Throwable cause) {
    super(ending.error(), cause, true, false);
    this.ending = ending;
  }

  Ending ending() {
    return ending;
  }
}
