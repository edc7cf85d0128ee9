package io.querator.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A call has failed: the node refused it, or no answer came in time.
///
/// The message is the node's own text where it gave one. Repeating has been tried already wherever
/// it is safe.
public final class QueratorException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The [#code()] of a call that nobody answered.
  public static final int NO_ANSWER = 0;

  private final int code;
  private final Map<String, String> details;
  private final Outcome outcome;
  private final boolean fromNode;
  private final boolean unreachable;

  QueratorException(Answer answer, Outcome outcome, @Nullable Throwable cause) {
    this(answer, outcome, cause, false);
  }

  QueratorException(
      Answer answer, Outcome outcome, @Nullable Throwable cause, boolean unreachable) {
    super(answer.message(), cause);
    this.unreachable = unreachable;
    this.code = answer.code();
    this.details = answer.details();
    this.fromNode = answer.fromNode();
    this.outcome = requireNonNull(outcome, "outcome");
  }

  /// Of a call that nobody has answered.
  public QueratorException(String message, Outcome outcome) {
    this(Answer.none(message), outcome, null);
  }

  /// Of a call that a stand-in for a node has refused with these details.
  public QueratorException(String message, Map<String, String> details) {
    this(new Answer(NO_ANSWER, message, details, false), Outcome.NOT_EXECUTED, null);
  }

  /// The same failure with the stack of this thread, and the outcome of all calls that led to it.
  public QueratorException(QueratorException cause, Outcome outcome) {
    this(
        new Answer(
            cause.code, requireNonNullElse(cause.getMessage(), ""), cause.details, cause.fromNode),
        outcome,
        cause,
        cause.unreachable);
  }

  /// The code of the last answer, see [ReplyCode]; another HTTP status where something between has
  /// answered; [#NO_ANSWER] where nothing has.
  public int code() {
    return code;
  }

  /// Whether the last answer came from a node. It is false if nothing answered, or if a proxy
  /// answered with a page of its own, whose [#code()] says nothing about the API key or the
  /// request.
  public boolean isFromNode() {
    return fromNode;
  }

  /// Whether the call tried every address, and could not reach anything at any of them.
  public boolean isUnreachable() {
    return unreachable;
  }

  /// The details of the last answer, such as `ids`; most often empty.
  public Map<String, String> details() {
    return details;
  }

  /// The message, followed by the detail `advice` if there is one. Stack traces show this text.
  @Override
  public String getLocalizedMessage() {
    return getMessage() + (details.containsKey("advice") ? "; " + details.get("advice") : "");
  }

  /// Why the last answer refused the call; empty if it names no reason.
  public Optional<RefusalCode> refusal() {
    return RefusalCode.of(details, requireNonNullElse(getMessage(), ""));
  }

  /// Whether the last answer refused the call for this reason.
  public boolean is(RefusalCode reason) {
    return refusal().equals(Optional.of(reason));
  }

  /// Whether the call may have been executed nevertheless.
  ///
  /// It is [Outcome#UNKNOWN] as soon as one of several attempts may have been, even if the last was
  /// refused: a complete whose answer was lost is refused when repeated, because its items are
  /// gone.
  public Outcome outcome() {
    return outcome;
  }

  /// What was said about a call that failed.
  record Answer(int code, String message, Map<String, String> details, boolean fromNode) {
    Answer {
      requireNonNull(message, "message");
      details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    static Answer none(String message) {
      return new Answer(NO_ANSWER, message, Map.of(), false);
    }
  }
}
