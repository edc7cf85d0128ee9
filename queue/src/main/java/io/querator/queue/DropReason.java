package io.querator.queue;

/// Why an item died. The item goes to the dead-letter queue, unless its queue deletes dead items.
public enum DropReason {
  /// The item waited longer than the queue's expire timeout.
  EXPIRED,
  /// The item used up the queue's maximum number of attempts.
  ATTEMPTS_EXHAUSTED,
  /// A client marked the item as dead in a retry request.
  RETRIED_AS_DEAD,

  /// The item was a follow-up or a part, and its queue was deleted before it arrived.
  NO_QUEUE,
  /// The item was waiting for its transfer when the dead-letter queue was removed from the queue's
  /// settings.
  DEAD_QUEUE_REMOVED
}
