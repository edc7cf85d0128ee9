package io.querator.client.work;

/// Processes one item. The way the handler ends determines what happens to the item:
///
/// | the handler | the item is | the attempt counts |
/// |---|---|---|
/// | returns | completed, or [split][Item#split] if the handler has asked for that | |
/// | throws [RetryLater] | retried after that delay | yes |
/// | throws [GiveBack] | released for any worker | no |
/// | throws [Reject] | moved to the dead-letter queue | yes |
/// | throws anything else | retried after the queue's `retry_delay` | yes |
/// | was cancelled | see [Cancellation] | |
///
/// A handler must be thread-safe and idempotent, because several threads call it concurrently, and
/// an item is delivered again if its worker dies.
@FunctionalInterface
public interface Handler<T> {
  void handle(Item<T> item) throws Exception;
}
