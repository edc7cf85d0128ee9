package io.querator.service.job;

import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.service.routing.Placed;
import java.util.function.Supplier;

/// Ends a lookup that a partition cannot answer. It does not leave this package.
final class LookupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int partition;
  private final Reason reason;

  LookupException(int partition, Reason reason) {
    super("partition " + partition + ": " + reason, null, false, false);
    this.partition = partition;
    this.reason = reason;
  }

  /// Returns the result of a read, or throws if the read has failed.
  static <R> R value(int partition, Outcome<R> outcome) {
    return switch (outcome) {
      case Done<R>(var value) -> value;
      case NotExecuted<R>(var why) -> throw new LookupException(partition, why);
      case Outcome.Unknown<R> _, Outcome.Refused<R> _ ->
          throw new LookupException(partition, Reason.FAILING);
    };
  }

  /// Runs `lookup`, and converts this exception back to an outcome.
  static <R> Placed<R> caught(Supplier<R> lookup) {
    try {
      return new Placed<>(0, new Done<>(lookup.get()));
    } catch (LookupException e) {
      return new Placed<>(e.partition, new NotExecuted<>(e.reason));
    }
  }
}
