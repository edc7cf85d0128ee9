package io.querator.client.internal.worker;

import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.work.Ending;
import java.util.List;
import java.util.Set;

/// Holds a worker's leased items and runs their handlers, either for single items or for batches.
/// Owned by the [WorkLoop].
sealed interface Holder permits HeldItems, BatchLoop {
  /// How many more items the worker can take. Negative while a slow listener holds it up.
  int room();

  /// @param wanted true to pass the items to handlers, false to release them
  void take(Polls.Order order, QueueLeaseResponse answer, boolean wanted);

  /// Starts handlers, and warns about, cancels or abandons those that are overdue.
  void turn(Polls polls);

  /// Acts on what an extension or a check has reported about an item.
  void leaseReported(Held held, QueueExtendedItem report);

  /// Gives back an item whose lease has run out before it has started, and loses any other. A node
  /// gives an item a new id when its lease expires, so the release cannot end a later lease.
  void leaseRanOut(Held held);

  void lose(Held held);

  /// Records that the worker has finished all calls for an item.
  void settle(Held held, Ending ending);

  /// Releases the items that no handler will get, now that the worker is stopping.
  void stop();

  /// Cancels all handlers, because the grace period has ended.
  void cancelAll();

  /// Returns a copy, in which the items of a group have the order in which they were leased.
  List<Held> unsettled();

  /// The queues whose items were released because no slot became free. The caller clears the set.
  Set<String> passedOver();

  /// How many leased items do not count towards `maxItems`, because the worker has released them to
  /// keep their group in order, or because it could not start them.
  long uncounted();

  /// Whether items that may have crashed a worker are waiting or running, so that no other item may
  /// be leased.
  boolean isIsolating();

  /// Whether stuck handlers hold all slots.
  boolean isStuck();

  /// Whether nothing is left to wait for. Handlers that ignore cancellation may still be running.
  boolean isDone();
}
