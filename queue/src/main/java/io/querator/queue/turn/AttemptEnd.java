package io.querator.queue.turn;

import io.querator.queue.Completion;
import io.querator.queue.SplitRequest;

/// The ways in which the lease of one item can end. [Attempts#end] says what follows from each.
sealed interface AttemptEnd {
  record Completed(Completion completion) implements AttemptEnd {}

  /// The worker suspends the job until its parts have ended, a signal arrives or a time has passed.
  record Split(SplitRequest request) implements AttemptEnd {}

  /// The worker reports a failure, and asks for another attempt.
  ///
  /// @param retryAt see [LeaseCommand.RetryItem#retryAt]
  record Failed(long retryAt, String error) implements AttemptEnd {}

  /// The worker reports a failure that another attempt would not fix.
  record Rejected(String error) implements AttemptEnd {}

  /// The item is given back, and the attempt does not count.
  record Released(long delayMicros) implements AttemptEnd {}

  /// The lease has run out.
  ///
  /// @param error what the item gets if it dies of this, see [ExpiryErrors]
  record Expired(String error) implements AttemptEnd {}

  /// The lease has run out while an earlier item of the same group was being processed, so the
  /// attempt does not count.
  record NotBegun() implements AttemptEnd {}

  /// The lease response never reached the worker.
  record Undelivered() implements AttemptEnd {}

  /// A client deletes the item.
  record Deleted() implements AttemptEnd {}
}
