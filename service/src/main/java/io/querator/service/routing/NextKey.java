package io.querator.service.routing;

import io.querator.storage.state.IdempotencyRecord;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;

/// A random idempotency key that a node offers to a client for its next produce request, together
/// with the partition that [KeyPlacement] gives it. The client can then send the request straight
/// to that partition's owner. It is an ordinary key, and the node does not remember the offer.
public record NextKey(String key, PartitionSlot slot) {
  /// At any time, one in this many of a node's partitions is favoured.
  private static final int FAVOURED_ONE_IN = 4;

  /// How long the same partitions stay favoured. It must be the time of several commits.
  static final long PERIOD_MILLIS = 200;

  /// One search in a hundred finds no favoured partition with this many keys, and takes the last.
  private static final int DRAWS_MAX = 16;

  /// Draws a key of any partition.
  ///
  /// @param active the queue's active partitions
  public static NextKey any(List<PartitionSlot> active, Supplier<UUID> random) {
    String key = random.get().toString();
    return new NextKey(key, KeyPlacement.partition(IdempotencyRecord.hash(key), active));
  }

  /// Draws a key of one of the partitions that are favoured at `now`, so that concurrent requests
  /// share commits. Each owner's partitions take turns by the clock, which lets all nodes favour
  /// the same ones without exchanging messages.
  public static NextKey favoured(List<PartitionSlot> active, Instant now, Supplier<UUID> random) {
    long period = now.toEpochMilli() / PERIOD_MILLIS;
    NextKey drawn = any(active, random);
    for (int draws = 1; draws < DRAWS_MAX && !drawn.isFavoured(active, period); draws++) {
      drawn = any(active, random);
    }
    return drawn;
  }

  private boolean isFavoured(List<PartitionSlot> active, long period) {
    int owned = 1;
    int rank = 0;
    for (PartitionSlot other : active) {
      if (other != slot && Objects.equals(other.owner(), slot.owner())) {
        owned++;
        rank += other.index() < slot.index() ? 1 : 0;
      }
    }
    return (period + rank) % Math.min(owned, FAVOURED_ONE_IN) == 0;
  }
}
