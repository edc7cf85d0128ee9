package io.querator.client.work;

import java.io.Serializable;
import java.util.List;

/// Processes several items of one queue in one call. See [Worker.Builder#batches(int, Duration)].
///
/// | the handler | the items |
/// |---|---|
/// | returns | are completed, except those that it has marked with [Item#fail] |
/// | throws [RetryLater] or [GiveBack] | all get that outcome |
/// | throws anything else, including [Reject] | are run again in two halves, until the item that causes the error fails alone |
///
/// A handler must be thread-safe and idempotent, because the items of a call that throws are passed
/// to it again, with their payloads as they were sent. Only an item that fails alone uses an
/// attempt.
///
/// If an item of a group is not completed, the later items of that group are released, even if the
/// handler has processed them. A handler that marks an item must therefore skip those items.
///
/// The items have no steps, waits, results, follow-ups or parts. An item whose lease is lost, or
/// whose job is cancelled, has a [cancellation][Item#cancellation()]. The thread is interrupted
/// only when all items of the call have one.
@FunctionalInterface
public interface BatchHandler<T> extends Serializable {
  /// @param items at least one item, in the order in which they were leased
  void handle(List<Item<T>> items) throws Exception;
}
