package io.querator.queue.memory;

import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import java.util.Arrays;

/// Remembers where items have moved, so that a worker can still complete an item after its lease
/// has expired and the item has got a new id. One trail serves all partitions of a node. It is not
/// stored, and when it is full, each new entry replaces the oldest one.
///
/// For example, an item that has expired twice has the entries A to B and B to C, and following the
/// id of A leads to C. The trail does not know whether there still is a row at C.
///
/// The entries are a ring in parallel arrays, with a chained hash index, and take 36 bytes each.
/// The loops of all partitions use the trail, so its monitor guards it.
public final class Trail {
  private static final int ENTRIES_MAX = 1 << 20;
  private static final int ENTRIES_MIN = 16;
  private static final int NONE = -1;

  private final int entriesMax;

  private long[] partitions = new long[0];
  private int[] seconds = new int[0];
  private long[] from = new long[0];
  private long[] to = new long[0];

  /// For each entry, the next older entry of its bucket.
  private int[] older = new int[0];

  /// For each bucket, its newest entry.
  private int[] newest = new int[0];

  private long added;

  public Trail() {
    this(ENTRIES_MAX);
  }

  Trail(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  /// Records a committed move of the item `id` to `position`.
  public synchronized void add(ItemId id, long position) {
    if (added == from.length && added < entriesMax) {
      grow();
    }
    int entry = (int) (added++ % from.length);
    if (added > from.length) {
      unlink(entry);
    }
    partitions[entry] = id.partition().bits();
    seconds[entry] = id.second();
    from[entry] = id.position();
    to[entry] = position;
    link(entry);
  }

  /// Returns the last known position of the item whose row `id` has named, which is the id's own
  /// position if no move is known.
  public synchronized long follow(ItemId id) {
    PartitionKey partition = id.partition();
    int first = find(partition, id.position());
    if (first == NONE || Integer.compareUnsigned(id.second(), seconds[first]) < 0) {
      return id.position();
    }
    long last = id.position();
    for (int entry = first; entry != NONE; entry = find(partition, last)) {
      last = to[entry];
    }
    // Shorten the path, so that many old ids of one item do not each walk all of it.
    for (int entry = first; entry != NONE; ) {
      long next = to[entry];
      to[entry] = last;
      entry = find(partition, next);
    }
    return last;
  }

  private int find(PartitionKey partition, long position) {
    int entry = added == 0 ? NONE : newest[bucket(partition.bits(), position)];
    while (entry != NONE && (from[entry] != position || partitions[entry] != partition.bits())) {
      entry = older[entry];
    }
    return entry;
  }

  private int bucket(long partition, long position) {
    long mixed = (partition + position) * 0x9E3779B97F4A7C15L;
    return (int) ((mixed >>> Integer.SIZE) * newest.length >>> Integer.SIZE);
  }

  private void link(int entry) {
    int bucket = bucket(partitions[entry], from[entry]);
    older[entry] = newest[bucket];
    newest[bucket] = entry;
  }

  /// Removes the oldest entry from the index. It is the last one of its bucket.
  private void unlink(int oldest) {
    int bucket = bucket(partitions[oldest], from[oldest]);
    int entry = newest[bucket];
    if (entry == oldest) {
      newest[bucket] = NONE;
      return;
    }
    while (older[entry] != oldest) {
      entry = older[entry];
    }
    older[entry] = NONE;
  }

  private void grow() {
    int length = Math.min(entriesMax, Math.max(ENTRIES_MIN, 2 * from.length));
    partitions = Arrays.copyOf(partitions, length);
    seconds = Arrays.copyOf(seconds, length);
    from = Arrays.copyOf(from, length);
    to = Arrays.copyOf(to, length);
    older = new int[length];
    newest = new int[length];
    Arrays.fill(newest, NONE);
    for (int entry = 0; entry < added; entry++) {
      link(entry);
    }
  }
}
