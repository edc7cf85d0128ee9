package io.querator.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A call was rejected, or got no response in time.
///
/// The message is the node's own, if it sent one. The client has already retried the call if that
/// was safe.
public final class QueratorException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The [#code()] of a call that got no response.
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

  /// Creates the exception for a call that got no response.
  public QueratorException(String message, Outcome outcome) {
    this(Answer.none(message), outcome, null);
  }

  /// Creates the exception for a call that a fake node has rejected with these details.
  public QueratorException(String message, Map<String, String> details) {
    this(new Answer(NO_ANSWER, message, details, false), Outcome.NOT_EXECUTED, null);
  }

  /// Copies a failure, with this thread's stack trace and the combined outcome of all attempts.
  public QueratorException(QueratorException cause, Outcome outcome) {
    this(
        new Answer(
            cause.code, requireNonNullElse(cause.getMessage(), ""), cause.details, cause.fromNode),
        outcome,
        cause,
        cause.unreachable);
  }

  /// Returns the failure of a list whose first `count` items were stored before this call failed.
  public QueratorException afterStoring(int count) {
    Map<String, String> more = new LinkedHashMap<>(details);
    more.put("stored", Integer.toString(count));
    String others = outcome == Outcome.UNKNOWN ? "may or may not be" : "are not";
    String message =
        "the first "
            + count
            + " items are stored, and the next ones "
            + others
            + ": "
            + getMessage();
    return new QueratorException(
        new Answer(code, message, more, fromNode), Outcome.UNKNOWN, this, unreachable);
  }

  /// The HTTP status of the last response, or [#NO_ANSWER] if there was none. Nodes use the codes
  /// of [ReplyCode], but a proxy may send any status.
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
    return RefusalCode.of(details);
  }

  /// Whether the last answer refused the call for this reason.
  public boolean is(RefusalCode reason) {
    return refusal().equals(Optional.of(reason));
  }

  /// Whether the call may have taken effect despite the failure.
  ///
  /// It is [Outcome#UNKNOWN] if any attempt may have been executed, even if the last was rejected.
  /// For example, if the response to a complete is lost, the retry fails because the items are
  /// gone.
  public Outcome outcome() {
    return outcome;
  }

  /// The error response to a call, or a description of why there was none.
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
