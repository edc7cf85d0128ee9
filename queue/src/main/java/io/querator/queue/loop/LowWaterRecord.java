package io.querator.queue.loop;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.memory.PositionAllocator;
import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.LeaseRecordKind;
import io.querator.storage.state.StoredLease;

/// A low-water mark for one kind of not-ready rows, in a partition that has subqueues. Owned by the
/// partition loop.
///
/// It is stored as a [LeaseRecord.LowWaterMark]. See ADR 0035.
public final class LowWaterRecord {
  private static final long NOT_STORED = -1;

  private final LeaseRecordKind kind;
  private long id = NOT_STORED;
  private long mark = Long.MIN_VALUE;
  private boolean changed;

  public LowWaterRecord(LeaseRecordKind kind) {
    this.kind = kind;
  }

  /// Loads a row of the `lease` table, if that row holds this record.
  ///
  /// @return whether it does
  public boolean load(StoredLease lease) {
    if (!(LeaseRecord.decode(lease) instanceof LeaseRecord.LowWaterMark stored)
        || stored.kind() != kind) {
      return false;
    }
    id = lease.id();
    mark = stored.mark();
    return true;
  }

  /// Whether the record is stored, or will be stored by the next commit.
  public boolean exists() {
    return changed || id != NOT_STORED;
  }

  /// Returns the mark, which is a not-ready (negative) position.
  public long mark() {
    return mark;
  }

  /// @param position a not-ready position that is never assigned to a row
  public void set(long position) {
    mark = position;
    changed = true;
  }

  /// Replaces the stored record if the mark has changed since it was last written.
  public void write(TurnChanges changes, PositionAllocator positions) {
    if (!changed) {
      return;
    }
    if (id != NOT_STORED) {
      changes.endLease(id);
    }
    id = positions.lease();
    changes.lease(new LeaseRecord.LowWaterMark(id, kind, mark).encode());
    changed = false;
  }
}
