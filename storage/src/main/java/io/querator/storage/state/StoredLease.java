package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import io.querator.storage.StorageException;
import io.querator.storage.encoding.HeldItems;

/// The items that one lease request obtained. It is stored so that a new owner knows all active
/// leases. The arrays are not copied.
///
/// A position whose row no longer exists is no longer part of the lease.
///
/// @param id has the layout of a ready position
/// @param client the consumer's id
/// @param deadline in microseconds since 1970-01-01T00:00Z by the database's clock
/// @param positions ascending. A row in a [Subqueue] is listed by its [Position#number]
/// @param attempts the attempt count for each position, including this lease
public record StoredLease(long id, String client, long deadline, long[] positions, int[] attempts) {
  /// The only position of an [#unreadable] lease.
  private static final long UNREADABLE = -1;

  public StoredLease {
    requireNonNull(client, "client");
    if (positions.length == 0 || positions.length != attempts.length) {
      throw new IllegalArgumentException(
          "a lease of " + positions.length + " positions and " + attempts.length + " attempts");
    }
  }

  /// Returns the lease with these columns, or an [#unreadable] one if they are invalid.
  public static StoredLease decode(long id, String client, long deadline, byte[] held, int items) {
    try {
      HeldItems decoded = HeldItems.decode(held, items);
      StoredLease lease =
          new StoredLease(id, client, deadline, decoded.positions(), decoded.attempts());
      var _ = LeaseRecord.decode(lease);
      return lease;
    } catch (StorageException.Corrupt | IllegalArgumentException | IndexOutOfBoundsException e) {
      return unreadable(id, client, deadline);
    }
  }

  /// Stands for a damaged row, so that the other leases can still be read. It must never be stored.
  public static StoredLease unreadable(long id, String client, long deadline) {
    return new StoredLease(id, client, deadline, new long[] {UNREADABLE}, new int[1]);
  }

  public boolean isUnreadable() {
    return positions[0] == UNREADABLE;
  }
}
