package io.querator.service.routing;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Outcome;

/// The outcome of a command, together with the partition that it was sent to.
///
/// @param partition the partition's index in its queue
public record Placed<R>(int partition, Outcome<R> outcome) {
  public Placed {
    requireNonNull(outcome, "outcome");
  }

  /// Converts a failed outcome to another result type. Must not be called if the command succeeded.
  public <T> Placed<T> failed() {
    return new Placed<>(
        partition,
        switch (outcome) {
          case Outcome.NotExecuted<R>(var reason) -> new Outcome.NotExecuted<>(reason);
          case Outcome.Unknown<R>(var late) -> new Outcome.Unknown<>(late);
          case Outcome.Refused<R>(var message) -> new Outcome.Refused<>(message);
          case Outcome.Done<R> _ -> throw new IllegalStateException("it has not failed");
        });
  }

  /// Returns this failure as an unknown outcome, because another part or attempt of the same
  /// command may have succeeded.
  public Placed<R> uncertain() {
    return outcome instanceof Outcome.Unknown<R>
        ? this
        : new Placed<>(partition, new Outcome.Unknown<>());
  }
}
