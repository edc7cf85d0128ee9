package io.querator.cluster.link;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// Another node did not answer.
public final class PeerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  public PeerException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = requireNonNull(kind, "kind");
  }

  public Kind kind() {
    return kind;
  }

  /// What is known about the outcome of the call.
  public enum Kind {
    /// Not executed, because the connection was refused.
    REFUSED,
    /// Not executed, because the message could not be sent or the receiver rejected it.
    NOT_EXECUTED,
    /// Not executed, because the receiver's version does not support the message.
    NOT_UNDERSTOOD,
    /// The call may have been executed, or may still be executed later.
    UNKNOWN
  }
}
