package io.querator.service.lease;

import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.service.routing.PartitionSlot;
import org.jspecify.annotations.Nullable;

/// What the messages of other nodes about leases need from a queue on this node. Thread-safe.
public interface LeasedQueue {
  /// The queues of this node.
  interface Lookup {
    /// Returns the queue with this name, or null if there is none.
    @Nullable LeasedQueue find(String name);
  }

  String name();

  /// See [LeaseCalls#giveBack].
  void giveBack(GiveBack lease);

  /// See [WaiterRegistrations#yields].
  boolean yields(String client, long begun);

  /// Returns a partition on this node that has ready items of the highest priority, or null.
  @Nullable PartitionSlot partitionForHint();
}
