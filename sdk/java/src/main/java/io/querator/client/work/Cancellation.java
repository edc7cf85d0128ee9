package io.querator.client.work;

/// Why a handler was cancelled, which interrupts its thread. The reason then determines what
/// happens to the item even if the handler returns normally, because its work may be incomplete.
public enum Cancellation {
  /// The lease was lost, so another worker may have the item. No result is sent to the node. If
  /// [Item#cancelMessage()] is present, the job was cancelled, and is never delivered again.
  LEASE_LOST,
  /// The worker is stopping and its grace period has ended. The item is released, and the attempt
  /// does not count.
  STOPPING,
  /// The handler has exceeded its maximum run time. The item is retried.
  MAX_RUNTIME
}
