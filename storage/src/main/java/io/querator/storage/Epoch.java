package io.querator.storage;

/// A partition's fencing token. It increases with every takeover and never decreases.
///
/// @param value 0 (never opened) to 2^23 - 1, so that a [Position] has room for it
public record Epoch(long value) implements Comparable<Epoch> {
  /// Before the first opening.
  public static final Epoch NONE = new Epoch(0);

  /// The last epoch, after which a partition cannot be opened again.
  public static final long MAX = (1L << 23) - 1;

  public Epoch {
    if (value < 0 || value > MAX) {
      throw new IllegalArgumentException("epoch out of range: " + value);
    }
  }

  /// Returns the epoch of a partition's next opening.
  ///
  /// @param stored the number in the database, which may be out of range
  /// @param seen the highest epoch that the caller knows
  /// @throws StorageException.Corrupt if there is no such epoch
  public static Epoch after(PartitionKey key, long stored, Epoch seen) {
    if (stored < 0) {
      throw new StorageException.Corrupt(
          "partition %s has the invalid epoch %d".formatted(key, stored), null);
    }
    long highest = Math.max(stored, seen.value);
    if (highest >= MAX) {
      throw new StorageException.Corrupt(
          "partition "
              + key
              + " has used up its epochs, and cannot be opened again. Copy the items that you need"
              + " from the database, let workers empty the queue's other partitions, and then delete"
              + " the queue with --force and create it again.",
          null);
    }
    return new Epoch(highest + 1);
  }

  @Override
  public int compareTo(Epoch other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
