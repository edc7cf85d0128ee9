package io.querator.queue.model;

import io.querator.storage.item.AffinityKey;

/// The queue's partition count and this partition's index, as the sender of a command knows them.
///
/// @param version increases with each change of `count`, and is [#FIRST] before the first change
/// @param count the number of active partitions
/// @param index the index of the partition that receives the command
public record Layout(long version, int count, int index) {
  public static final long FIRST = 0;

  public Layout {
    if (count < 1) {
      throw new IllegalArgumentException("partition count < 1: " + count);
    }
  }

  /// Whether `affinityKey` hashes to another partition. Such a *displaced key* stays in this
  /// partition for as long as it has rows or a pin here.
  public boolean isDisplacedKey(AffinityKey affinityKey) {
    return !affinityKey.isNone() && affinityKey.partition(count) != index;
  }

  /// Whether the queue has only ever had one partition.
  public boolean isSole() {
    return version == FIRST && count == 1;
  }
}
