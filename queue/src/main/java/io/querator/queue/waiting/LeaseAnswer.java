package io.querator.queue.waiting;

import static java.util.Objects.requireNonNull;

import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import java.util.List;

/// The result of a lease request.
public sealed interface LeaseAnswer {
  /// One or more items from one partition, in delivery order.
  ///
  /// @param lease the id of the stored lease; see [io.querator.queue.LeaseCommand.GiveBack]
  /// @param endsAt the lease lasts at least until then, in microseconds by this node's monotonic
  ///   clock
  record Leased(int partition, List<LeasedItem> items, long lease, long endsAt)
      implements LeaseAnswer {
    public Leased {
      items = List.copyOf(items);
    }
  }

  /// The request ended without items, and no items were leased for it.
  record Ended(Outcome.Reason reason) implements LeaseAnswer {
    public Ended {
      requireNonNull(reason, "reason");
    }
  }

  /// Items were leased, but their lease ran out before it could be delivered. They are given back.
  record RanOut() implements LeaseAnswer {}

  /// The request ended while a lease for it was being committed, so items may be leased without the
  /// client knowing. That lease is cancelled later, or expires.
  record Unknown() implements LeaseAnswer {}
}
