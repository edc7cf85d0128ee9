package io.querator.client.work;

/// An exception that a handler throws to choose what happens to its item. It is control flow rather
/// than a failure, so it has no stack trace.
public abstract sealed class Verdict extends RuntimeException permits RetryLater, GiveBack, Reject {
  private static final long serialVersionUID = 1;

  private final transient Ending ending;

  Verdict(Ending ending) {
    super(ending.error(), null, true, false);
    this.ending = ending;
  }

  Ending ending() {
    return ending;
  }
}
