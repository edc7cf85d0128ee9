package io.querator.service;

import static java.util.Objects.requireNonNull;

import io.querator.queue.PartitionLimits;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.setting.Range;
import org.jspecify.annotations.Nullable;

/// The limits for a node's queues, which come from the `queue` section of the configuration.
///
/// @param queuesMax the maximum number of queues
/// @param partitionsMax the maximum number of partitions of all queues together
/// @param partitionsPerQueueMax the maximum number of partitions of one queue
/// @param leasesMax how many items may be leased on this node at the same time
/// @param windowMemory the memory in which all partitions cache their ready items. Null means an
///   eighth of the heap
/// @param waitersPerQueueMax how many lease requests may wait for one queue
/// @param loadsMax how many partitions may load their state from one database concurrently
/// @param partition the limits of each partition
public record ServiceSettings(
    @Range(min = "1", max = "100_000") int queuesMax,
    @Range(min = "1", max = "100_000") int partitionsMax,
    @Range(min = "1", max = "10_000") int partitionsPerQueueMax,
    @Range(min = "1_000", max = "10_000_000") int leasesMax,
    @Range(min = "16MiB", max = "1TiB") @Nullable ByteSize windowMemory,
    @Range(min = "1", max = "1_000_000") int waitersPerQueueMax,
    @Range(min = "1", max = "1_000") int loadsMax,
    PartitionLimits partition) {
  public static final ServiceSettings DEFAULT =
      new ServiceSettings(
          10_000, 20_000, 1_024, 1_000_000, null, 20_000, 16, PartitionLimits.DEFAULT);

  public ServiceSettings {
    requireNonNull(partition, "partition");
  }

  /// Returns the memory for caching ready items, in bytes.
  public long windowBytes() {
    return windowMemory == null ? Runtime.getRuntime().maxMemory() / 8 : windowMemory.bytes();
  }
}
