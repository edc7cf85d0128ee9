package io.querator.storage.item;

/// Which rows of a range are counted.
public enum CountedRows {
  ALL,
  /// Waiting or leased items in a [Subqueue].
  IN_SUBQUEUE,
  /// Rows that are neither ready nor in a subqueue: scheduled, or on their way to another queue.
  NOT_QUEUED;

  public boolean includes(ItemHead row) {
    return switch (this) {
      case ALL -> true;
      case IN_SUBQUEUE -> row.isInSubqueue();
      case NOT_QUEUED -> row.countsAsScheduled();
    };
  }
}
