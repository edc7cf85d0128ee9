package io.querator.queue.time;

import static io.querator.queue.time.NodeClock.TOLERANCE_MICROS;
import static java.util.Objects.requireNonNullElse;

import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.state.StoredLease;
import java.time.Instant;
import java.util.TreeMap;

/// The clock of a partition loop. Owned by the loop; survives reloads. Times are microseconds since
/// 1970.
///
/// It shows the node's calendar time, but follows a jump only when the partition is reloaded. No
/// timer or rate limit in the partition's memory therefore ever sees a jump.
///
/// Leases are stored by the database's clock, and must keep their remaining time when that clock
/// jumps. So this class remembers the offset with which each lease was stored, and the loop
/// rewrites the [outdated][#isOutdated] leases for the next owner.
public final class LoopClock {
  private static final int OFFSETS_MAX = 16;

  private final NodeClock node;
  private final DatabaseClocks databases;
  private final PartitionStore store;

  /// The database's clock minus monotonic time, by the first lease id to which it applies.
  private final TreeMap<Long, Long> leaseOffsets = new TreeMap<>();

  /// The last value of [#leaseOffsets].
  private long leaseOffset;

  private long jumped;
  private long databaseOffset;
  private DeletionHold hold = DeletionHold.NONE;

  public LoopClock(DatabaseClocks databases, PartitionStore store) {
    this.databases = databases;
    this.store = store;
    node = databases.nodeClock();
  }

  public long now() {
    return Micros.of(node.instant()) + jumped;
  }

  /// Converts a time of this clock to the node's monotonic time.
  public long monotonic(long time) {
    return time - jumped;
  }

  /// Returns the database's clock minus this clock, as of the last [#synchronize].
  public long databaseOffset() {
    return databaseOffset;
  }

  /// Returns the hold that was in force at the last [#synchronize].
  public DeletionHold hold() {
    return hold;
  }

  /// Returns the hold for idempotency keys. It applies only if this loop has seen the jump, because
  /// it makes lookups slower, and a node that has slept takes over partitions that have not.
  public DeletionHold keyHold() {
    return leaseOffsets.size() > 1 ? hold : DeletionHold.NONE;
  }

  /// Adopts the node's calendar time and the database's clock. The memory must be loaded
  /// afterwards. May block.
  ///
  /// @param openedAt the database's time when the partition was opened
  /// @param lastLease no lease has a higher id yet
  /// @throws StorageException if the database cannot be queried
  public void synchronize(Instant openedAt, long lastLease) {
    long nodeJumped = node.jumpedMicros();
    long offset = databases.offset(store, openedAt);
    jumped = nodeJumped;
    databaseOffset = offset - jumped;
    storeLeasesWith(offset, lastLease);

    // A sleep starts both holds, so their jumps must not be added.
    DeletionHold own = node.hold();
    DeletionHold database = databases.hold(store);
    long now = Micros.of(node.instant());
    hold =
        new DeletionHold(
            Math.max(own.ignoredAt(now), database.ignoredAt(now)),
            Math.max(own.until(), database.until()) + jumped);
  }

  /// Whether calendar time has jumped, or a wrong clock of the database has been corrected.
  public boolean needsReload() {
    long offset = databases.lastOffset(store) - jumped;
    return node.jumpedMicros() != jumped || (differ(offset, databaseOffset) && !differ(offset, 0));
  }

  /// Follows a jump of the database's clock, but only for storing leases.
  ///
  /// @param lastLease no lease has a higher id yet
  /// @return whether there was a jump, which outdates all stored leases
  public boolean followDatabase(long lastLease) {
    long offset = databases.lastOffset(store);
    boolean hasJumped = differ(offset, leaseOffset);
    if (hasJumped) {
      storeLeasesWith(offset, lastLease);
    }
    return hasJumped;
  }

  private void storeLeasesWith(long offset, long lastLease) {
    if (leaseOffsets.isEmpty()) {
      leaseOffsets.put(Long.MIN_VALUE, offset);
    } else {
      leaseOffsets.put(
          differ(offset, leaseOffset) ? lastLease + 1 : leaseOffsets.lastKey(), offset);
    }
    if (leaseOffsets.size() > OFFSETS_MAX) {
      leaseOffsets.pollFirstEntry();
    }
    leaseOffset = offset;
  }

  /// Converts the deadline of a new lease to the database's clock.
  public long storedDeadline(long deadline) {
    return deadline - jumped + leaseOffset;
  }

  /// Returns the deadline of a stored lease by this clock.
  public long deadlineOf(StoredLease lease) {
    var offset = requireNonNullElse(leaseOffsets.floorEntry(lease.id()), leaseOffsets.firstEntry());
    return lease.deadline() - offset.getValue() + jumped;
  }

  /// Whether a lease was stored before the last jump of the database's clock.
  public boolean isOutdated(long leaseId) {
    return leaseId < leaseOffsets.lastKey();
  }

  private static boolean differ(long offset, long other) {
    return Math.abs(offset - other) > TOLERANCE_MICROS;
  }
}
