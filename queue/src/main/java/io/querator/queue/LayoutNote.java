package io.querator.queue;

import io.querator.storage.StoredLease;

/// The highest [Layout#version] that a partition has been told. Owned by the partition loop.
///
/// It is kept as a note, as a [MarkNote] is, with the version in the place of the client.

final class LayoutNote {
  /// Stored: it keeps its number.
  private static final int KIND = 9;

  private static final long NOT_STORED = -1;

  private long id = NOT_STORED;
  private long version = Layout.FIRST;

  /// Takes in what is stored as a lease, if it is this note.
  ///
  /// @return whether it is
  boolean load(StoredLease lease) {
    long[] numbers = lease.positions();
    if (numbers.length != 2 || numbers[1] != lease.id() || lease.attempts()[1] != KIND) {
      return false;
    }
    id = lease.id();
    version = Long.parseLong(lease.client());
    return true;
  }

  /// Whether it has not been told of any change.
  boolean isFirst() {
    return version == Layout.FIRST;
  }

  /// @return false if `layout` is out of date
  boolean follow(Layout layout, ItemMoves moves) {
    if (layout.version() > version) {
      version = layout.version();
      if (id != NOT_STORED) {
        moves.changes.endLease(id);
      }
      long spare = moves.memory.nextLease(); // a seal has its own id alone
      id = moves.memory.nextLease();
      moves.changes.lease(
          new StoredLease(
              id, Long.toString(version), 0, new long[] {spare, id}, new int[] {0, KIND}));
    }
    return layout.version() == version;
  }
}
