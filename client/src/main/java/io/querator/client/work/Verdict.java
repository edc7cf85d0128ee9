package io.querator.client.work;

/// What a handler throws to say what becomes of its item. Not a failure: it has no stack trace.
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
