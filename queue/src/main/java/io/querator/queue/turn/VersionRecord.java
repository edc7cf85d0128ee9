package io.querator.queue.turn;

import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.LeaseRecordKind;
import io.querator.storage.state.StoredLease;

/// A version number that a partition has received and stores for its next owner. Owned by the
/// partition loop.
///
/// It is stored as a [LeaseRecord.Version].
public final class VersionRecord {
  private static final long NOT_STORED = -1;

  private final LeaseRecordKind kind;
  private long id = NOT_STORED;
  private long version;

  /// @param version the value to use until a record is loaded or written
  public VersionRecord(LeaseRecordKind kind, long version) {
    this.kind = kind;
    this.version = version;
  }

  public long version() {
    return version;
  }

  /// Loads a row of the `lease` table, if that row holds this record.
  ///
  /// @return whether it does
  public boolean load(StoredLease lease) {
    if (!(LeaseRecord.decode(lease) instanceof LeaseRecord.Version stored)
        || stored.kind() != kind) {
      return false;
    }
    id = lease.id();
    version = stored.version();
    return true;
  }

  /// Replaces the stored record in the current turn.
  ///
  /// @return the id of the new record, which is unique within the partition for all time
  public long write(long newVersion, TurnContext turn) {
    version = newVersion;
    if (id != NOT_STORED) {
      turn.changes().endLease(id);
    }
    long spare = turn.memory().nextLease();
    id = turn.memory().nextLease();
    turn.changes().lease(new LeaseRecord.Version(id, kind, spare, version).encode());
    return id;
  }
}
