package io.querator.service.relocation;

import io.querator.storage.item.PositionRange;

/// Tracks how far the ready rows, or the not-ready rows, have been copied. Only the copying thread
/// uses it.
final class CopyCursor {
  private final PositionRange all;
  private long next;

  /// @param from the first position that a live row may have
  CopyCursor(PositionRange all, long from) {
    this.all = all;
    this.next = from;
  }

  /// Returns the positions that still have to be copied.
  PositionRange rest() {
    return new PositionRange(next, all.to());
  }

  /// Includes the rows below the low-water mark. Must be called before the first page is read.
  void rewind() {
    next = all.from();
  }

  /// Records that all rows up to and including `position` have been read.
  void passed(long position) {
    next = position + 1;
  }

  /// Returns whether `position` is in this cursor's range and before the next position to read.
  boolean hasPassed(long position) {
    return all.contains(position) && position < next;
  }
}
