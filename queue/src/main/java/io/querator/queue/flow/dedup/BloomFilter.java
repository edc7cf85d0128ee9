package io.querator.queue.flow.dedup;

import io.querator.queue.memory.CacheShare;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.List;

/// A growing set of key hashes that may report a hash that was never added, but never misses one. A
/// hash and its [KeyHash#twin] count as the same. Owned by the partition loop.
///
/// The filter grows by adding segments. Each full segment reports about one in 25,000 other hashes.
/// If the memory budget has no room for a segment, the filter is [discarded][#discard].
final class BloomFilter {
  private static final int BITS_PER_KEY = 24;
  private static final int PROBES = 8;
  private static final int SEGMENT_KEYS_MIN = 128;
  private static final int SEGMENT_KEYS_MAX = 1 << 20;

  private final CacheShare share;
  private final List<long[]> segments = new ArrayList<>();

  /// How many keys all segments together can take.
  private long capacity;

  private long size;
  private boolean discarded;

  BloomFilter(CacheShare share) {
    this.share = share;
  }

  void add(KeyHash hash) {
    if (!discarded && size == capacity) {
      grow();
    }
    if (discarded) {
      return;
    }
    size++;
    long[] segment = segments.getLast();
    long seed = seed(hash);
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(seed, probe, segment);
      segment[bit / Long.SIZE] |= 1L << bit;
    }
  }

  private void grow() {
    int keys = Math.clamp(capacity, SEGMENT_KEYS_MIN, SEGMENT_KEYS_MAX);
    if (bytes(keys) > share.room()) {
      discard();
    } else {
      share.add(bytes(keys));
      segments.add(new long[keys * BITS_PER_KEY / Long.SIZE]);
      capacity += keys;
    }
  }

  boolean mayContain(KeyHash hash) {
    long seed = seed(hash);
    for (long[] segment : segments) {
      if (hasAllBits(segment, seed)) {
        return true;
      }
    }
    return discarded;
  }

  /// Releases the filter's memory. From now on, the filter reports every hash.
  void discard() {
    share.add(-bytes(capacity));
    segments.clear();
    capacity = 0;
    discarded = true;
  }

  private static long bytes(long keys) {
    return keys * BITS_PER_KEY / Byte.SIZE;
  }

  private static boolean hasAllBits(long[] segment, long seed) {
    for (int probe = 0; probe < PROBES; probe++) {
      int bit = bit(seed, probe, segment);
      if ((segment[bit / Long.SIZE] & (1L << bit)) == 0) {
        return false;
      }
    }
    return true;
  }

  private static long seed(KeyHash hash) {
    return hash.high() ^ (hash.low() >>> 1);
  }

  /// Draws from SplitMix64, because some hashes, such as those of pins, differ in only a few bits.
  private static int bit(long seed, int probe, long[] segment) {
    long bits = seed + probe * 0x9E37_79B9_7F4A_7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D0_49BB_1331_11EBL;
    return (int) (((bits >>> Integer.SIZE) * segment.length * Long.SIZE) >>> Integer.SIZE);
  }
}
