package io.querator.client;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorException.Answer;
import org.jspecify.annotations.Nullable;

/// The result of sending a request once.
sealed interface Attempt<A> {
  /// @param nextKey the value of [Placement#NEXT_KEY_HEADER], or empty
  record Success<A>(A answer, Placement placement, String nextKey) implements Attempt<A> {
    public Success {
      requireNonNull(answer, "answer");
      requireNonNull(placement, "placement");
      requireNonNull(nextKey, "nextKey");
    }

    public Success(A answer, Placement placement) {
      this(answer, placement, "");
    }
  }

  record Failure<A>(Kind kind, Answer answer, Outcome outcome, @Nullable Throwable cause)
      implements Attempt<A> {
    public Failure {
      requireNonNull(kind, "kind");
      requireNonNull(answer, "answer");
      requireNonNull(outcome, "outcome");
    }
  }

  /// Whether and where the request can be retried.
  enum Kind {
    /// No retry: the node has rejected the request, or it has timed out.
    FINAL,
    /// Retry after a delay.
    BUSY,
    /// Retry immediately on another node, or after a delay on this one.
    UNREACHABLE,
    /// Retry only on another node, because this node's certificate cannot be verified.
    UNTRUSTED
  }
}
