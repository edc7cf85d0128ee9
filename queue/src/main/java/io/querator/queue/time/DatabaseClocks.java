package io.querator.queue.time;

import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Measures how far each database's clock is ahead of this node's monotonic time, and notices when
/// it jumps. Thread-safe.
///
/// Measurements are cached, so that partitions that load at the same time share one. On a busy
/// machine a measurement takes eight queries, which is slower than loading the partition.
public final class DatabaseClocks {
  /// A sample with a round trip of at most this duration is accurate enough, and ends the
  /// measurement.
  private static final long GOOD_MICROS = 4_000;

  private static final int SAMPLES = 8;

  private final NodeClock clock;
  private final long keptMicros;
  private final Map<PartitionStore, Measured> last = new ConcurrentHashMap<>();

  /// A cached measurement.
  ///
  /// @param offset the database's clock minus this node's clock, in microseconds
  /// @param at when the measurement was taken, by this node's clock
  /// @param server the database server whose clock was read
  /// @param hold the hold that the last forward jump of the database's clock has started
  private record Measured(long offset, long at, String server, DeletionHold hold) {
    /// Returns `next` with the hold that applies after it.
    Measured followedBy(Measured next) {
      long jump = next.offset - offset;
      DeletionHold after = jump > NodeClock.TOLERANCE_MICROS ? hold.afterJump(jump, next.at) : hold;
      return new Measured(next.offset, next.at, next.server, after);
    }
  }

  /// @param kept how long a measurement is cached. It must expire, because clocks drift apart and a
  ///   database's clock may be adjusted
  public DatabaseClocks(NodeClock clock, Duration kept) {
    this.clock = clock;
    keptMicros = Micros.of(kept);
  }

  /// Returns the database's clock minus this node's clock, in microseconds. Blocks unless a recent
  /// measurement is cached.
  ///
  /// @throws StorageException if the database cannot be queried
  public long offset(PartitionStore store) {
    Measured known = last.get(store);
    if (known != null && now() - known.at() < keptMicros && known.server().equals(store.server())) {
      return known.offset();
    }
    return refresh(store);
  }

  /// Like [#offset(PartitionStore)], but ignores a cached measurement from before a forward jump.
  ///
  /// @param reached a time that the database has already reached
  public long offset(PartitionStore store, Instant reached) {
    long offset = offset(store);
    return isAhead(reached, offset) ? refresh(store) : offset;
  }

  /// Returns the database's time, and measures the offset again if that time shows a jump. Blocks.
  ///
  /// @throws StorageException if the database cannot be queried
  public Instant read(PartitionStore store) {
    long before = now();
    Instant time = store.databaseTime();
    long offset = lastOffset(store);
    if (isAhead(time, offset) || Micros.of(time) < before + offset - NodeClock.TOLERANCE_MICROS) {
      refresh(store);
    } else if (!last.containsKey(store)) {
      // A node without partitions must also notice a jump. This entry has already expired.
      last.putIfAbsent(store, new Measured(0, before - keptMicros, "", DeletionHold.NONE));
    }
    return time;
  }

  /// Returns the last measured offset, however old it is, or 0 if there is none.
  public long lastOffset(PartitionStore store) {
    Measured known = last.get(store);
    return known == null ? 0 : known.offset();
  }

  /// Returns the hold that the database's last forward jump has started, in monotonic time.
  public DeletionHold hold(PartitionStore store) {
    Measured known = last.get(store);
    return known == null ? DeletionHold.NONE : known.hold();
  }

  public NodeClock nodeClock() {
    return clock;
  }

  private boolean isAhead(Instant databaseTime, long offset) {
    return Micros.of(databaseTime) > now() + offset + NodeClock.TOLERANCE_MICROS;
  }

  private long refresh(PartitionStore store) {
    Measured measured = new Measured(measure(store), now(), store.server(), DeletionHold.NONE);
    last.merge(store, measured, Measured::followedBy);
    return measured.offset();
  }

  /// Takes the fastest of several samples. A sample's error grows with its round-trip time, and the
  /// previous owner's leases could expire too early by that error.
  private long measure(PartitionStore store) {
    long offset = 0;
    long best = Long.MAX_VALUE;
    for (int i = 0; i < SAMPLES && best > GOOD_MICROS; i++) {
      long before = now();
      long database = Micros.of(store.databaseTime());
      long took = now() - before;
      if (took < best) {
        best = took;
        offset = database - (before + took / 2);
      }
    }
    return offset;
  }

  private long now() {
    return Micros.of(clock.instant());
  }
}
