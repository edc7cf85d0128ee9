package io.querator.queue.memory;

import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks the leases whose responses have not reached a worker: those of the current turn, and
/// those that must be cancelled. Owned by the partition loop.
///
/// This object survives reloads. After a commit with an unknown outcome, the reload may show that a
/// lease was stored, and that lease must then be cancelled. If the loop ends first, the next owner
/// must cancel it; see [#remaining].
public final class UndeliveredLeases {
  private final Map<Long, Lease> byId = new HashMap<>();
  private final List<Lease> abandoned = new ArrayList<>();

  /// Registers a lease that is about to be committed.
  public void begun(Lease lease) {
    byId.put(lease.id, lease);
  }

  /// Forgets a lease after it was delivered, or after its cancellation was committed.
  public void settled(Lease lease) {
    byId.remove(lease.id);
  }

  /// Marks a committed lease for cancellation, because its request was abandoned.
  public void abandoned(Lease lease) {
    begun(lease);
    abandoned.add(lease);
  }

  /// Called after a reload with all stored leases. Marks the undelivered ones for cancellation, and
  /// forgets the registered leases that were never stored.
  void loaded(List<Lease> live) {
    abandoned.clear();
    live.stream().filter(lease -> byId.containsKey(lease.id)).forEach(abandoned::add);
    byId.clear();
    abandoned.forEach(this::begun);
  }

  /// Whether there are no leases to cancel.
  public boolean isEmpty() {
    return abandoned.isEmpty();
  }

  /// Removes and returns the leases that the current turn must cancel.
  public List<Lease> take() {
    List<Lease> taken = List.copyOf(abandoned);
    abandoned.clear();
    return taken;
  }

  /// Returns the commands that cancel all undelivered leases, including those whose commits have an
  /// unknown outcome.
  public List<GiveBack> remaining(PartitionKey partition) {
    return byId.values().stream().map(lease -> giveBack(partition, lease)).toList();
  }

  private static GiveBack giveBack(PartitionKey partition, Lease lease) {
    List<ItemId> ids =
        Arrays.stream(lease.positions())
            .mapToObj(position -> ItemId.of(partition, lease.head(position)))
            .toList();
    return new GiveBack(ids, lease.id, lease.deadline);
  }
}
