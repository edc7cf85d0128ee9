package io.querator.chaos.history;

/// A successful `queue.wait`.
///
/// @param text the result of a completed item, the error of a dead one, and otherwise the progress
public record WaitAnswer(Span span, String origin, String state, String text)
    implements Entry.Workflow {
  public static final String COMPLETED = "completed";
  public static final String DEAD = "dead";
  public static final String GONE = "gone";

  /// Whether the item was completed or has died.
  public boolean ended() {
    return state.equals(COMPLETED) || state.equals(DEAD);
  }

  /// The state and the text without its token, such as `completed: shipped`.
  public String outcome() {
    return outcome(state, Attempt.withoutToken(text));
  }

  public static String outcome(String state, String value) {
    return state + ": " + value;
  }
}
