package io.querator.queue;

import io.querator.storage.setting.ByteSize;
import io.querator.storage.setting.Range;

/// The limits of one partition, from the settings under `queue.partition`.
///
/// @param turnItems the most items in one turn; a larger request gets a turn of its own
/// @param turnSize the most content in one turn; a larger request gets a turn of its own
/// @param mailboxItems the most items in the mailbox
/// @param mailboxSize the most content in the mailbox
/// @param windowItems the most waiting items that one window caches
/// @param windowSize the most content that one window caches
/// @param refillItems the most rows that one refill of a window reads, at most `windowItems`
/// @param refillSize the most content that one refill reads
/// @param scheduledItems the most scheduled items whose due times are cached
/// @param leaseSize the most content in one lease response, which always has at least one item
/// @param chunkItems the most rows that one step of a background scan reads or deletes
/// @param deadItems the most items in one transfer to another partition, dead or not
public record PartitionLimits(
    @Range(min = "1", max = "100_000") int turnItems,
    @Range(min = "64KiB", max = "256MiB") ByteSize turnSize,
    @Range(min = "1_000", max = "10_000_000") int mailboxItems,
    @Range(min = "1MiB", max = "4GiB") ByteSize mailboxSize,
    @Range(min = "1_000", max = "1_000_000") int windowItems,
    @Range(min = "64KiB", max = "4GiB") ByteSize windowSize,
    @Range(min = "100", max = "100_000") int refillItems,
    @Range(min = "64KiB", max = "256MiB") ByteSize refillSize,
    @Range(min = "100", max = "1_000_000") int scheduledItems,
    @Range(min = "64KiB", max = "64MiB") ByteSize leaseSize,
    @Range(min = "100", max = "100_000") int chunkItems,
    @Range(min = "1", max = "1_000") int deadItems) {
  private static final long MIB = 1 << 20;

  public static final PartitionLimits DEFAULT =
      new PartitionLimits(
          5_000,
          new ByteSize(16 * MIB),
          100_000,
          new ByteSize(64 * MIB),
          20_000,
          new ByteSize(32 * MIB),
          5_000,
          new ByteSize(8 * MIB),
          10_000,
          new ByteSize(16 * MIB),
          5_000,
          1_000);
}
