package io.querator.client.work;

/// Does the work of one item. How it ends says what becomes of the item:
///
/// | it | the item is | the attempt counts |
/// |---|---|---|
/// | returns | completed, or [split][Item#split] if the handler has asked for that | |
/// | throws [RetryLater] | retried after that delay | yes |
/// | throws [GiveBack] | released for any worker | no |
/// | throws [Reject] | moved to the dead queue | yes |
/// | throws anything else | retried after the queue's `retry_delay` | yes |
/// | was cancelled | see [Cancellation] | |
///
/// It is called by several threads at once, and again for an item whose worker has died.
@FunctionalInterface
public interface Handler<T> {
  void handle(Item<T> item) throws Exception;
}
