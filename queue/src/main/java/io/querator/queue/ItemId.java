package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;

/// The public id of an item. It is a KSUID that consists of the second in which the item got its
/// position, the partition's key, and the position. Ids therefore sort in queue order within a
/// partition and priority. Within one second, ready rows sort before rows in subqueues.
///
/// The position's counter is doubled, so only every second KSUID of a partition is an item id.
/// Clients start a listing at an item by passing the KSUID just before its id, and that KSUID must
/// not be the id of the previous item.
///
/// An item that is released stays in its row, but its next lease must have another id. That
/// [#delivery] id has a later second. Calls that need a lease accept only the id of the current
/// delivery, and all other calls accept every id that [#names] the row.
///
/// @param second seconds since the KSUID epoch, as an unsigned 32-bit number
/// @param serial the position with its counter doubled, or any value if the KSUID is not an item id
public record ItemId(int second, PartitionKey partition, long serial)
    implements Comparable<ItemId> {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final long COUNT_MASK = (1L << Position.COUNT_BITS) - 1;

  public ItemId {
    requireNonNull(partition, "partition");
  }

  /// Returns the id of the row `head` in `partition`.
  public static ItemId of(PartitionKey partition, ItemHead head) {
    return of(partition, head.placedAt(), head.position());
  }

  /// Returns the id of the item that got `position` at `placedAt` (microseconds since 1970).
  public static ItemId of(PartitionKey partition, long placedAt, long position) {
    return new ItemId(secondOf(placedAt), partition, serialOf(position));
  }

  private static long serialOf(long position) {
    long count = position & COUNT_MASK;
    if (count > COUNT_MASK >>> 1) {
      throw new IllegalArgumentException("position without an id: " + position);
    }
    return position + count;
  }

  /// Returns the item's position. For a KSUID between two ids, this is the position of the earlier
  /// id.
  public long position() {
    return (serial & ~COUNT_MASK) | (serial & COUNT_MASK) >>> 1;
  }

  /// Returns the lowest position whose id is not before this id, ignoring the id's time.
  public long positionNotBefore() {
    return position() + (serial & 1);
  }

  /// Returns the id under which this row is leased after it was released `releases` times.
  public ItemId delivery(int releases) {
    return releases == 0 ? this : new ItemId(second + releases, partition, serial);
  }

  /// Whether this is the id of the row `head`, or of one of its deliveries. The caller must check
  /// the partition.
  public boolean names(ItemHead head) {
    return serialOf(head.position()) == serial && isNotBefore(secondOf(head.placedAt()));
  }

  /// Like [#names(ItemHead)], for the row that has the id `row`.
  public boolean names(ItemId row) {
    return serial == row.serial && partition.equals(row.partition) && isNotBefore(row.second);
  }

  /// A restored database can give a position to a second row, but only at a later time.
  private boolean isNotBefore(int rowSecond) {
    return Integer.compareUnsigned(second, rowSecond) >= 0;
  }

  static int secondOf(long placedAt) {
    long second = Math.floorDiv(placedAt, MICROS_PER_SECOND) - Ksuid.EPOCH_SECOND;
    return (int) Math.clamp(second, 0, 0xFFFF_FFFFL);
  }

  /// Parses any KSUID, whether or not it is the id of an item.
  ///
  /// @throws MalformedException if `text` is not a KSUID
  public static ItemId parse(String text) {
    int[] words = Ksuid.words(text);
    return new ItemId(
        words[0], new PartitionKey(join(words[1], words[2])), join(words[3], words[4]));
  }

  private static long join(int high, int low) {
    return (long) high << 32 | Integer.toUnsignedLong(low);
  }

  /// Orders ids in the same way as their texts.
  @Override
  public int compareTo(ItemId other) {
    int bySecond = Integer.compareUnsigned(second, other.second);
    if (bySecond != 0) {
      return bySecond;
    }
    int byPartition = partition.compareTo(other.partition);
    return byPartition != 0 ? byPartition : Long.compareUnsigned(serial, other.serial);
  }

  /// Returns the id as 27 characters of base62.
  @Override
  public String toString() {
    return Ksuid.text(second, partition.bits(), serial);
  }

  /// Thrown for a text that is not a KSUID. The message is part of the API and must not change.
  public static final class MalformedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    MalformedException(String message) {
      super(message);
    }
  }
}
