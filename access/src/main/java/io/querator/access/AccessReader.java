package io.querator.access;

import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// Reads the changes that other nodes have written. Thread-safe: a change that two threads read
/// concurrently is applied once.
final class AccessReader {
  static final int PAGE = 1_000;

  /// How many damaged records are reported and watched at a time.
  static final int DAMAGED_MAX = 10;

  /// Everything is reloaded if the last read is older than this. Tombstones are kept for longer, so
  /// an incremental read misses no deletion.
  private static final Duration FRESH = Duration.ofHours(12);

  private final AccessLog log;
  private final AccessHistory history;
  private final InstantSource clock;

  /// When the last successful read began, or [Instant#EPOCH] before the first read.
  private volatile Instant lastRead = Instant.EPOCH;

  /// The server that the known changes were read from.
  private volatile String server = "";

  private final Runnable lost;

  /// @param lost is called when the database turns out to have lost changes
  AccessReader(AccessLog log, AccessHistory history, InstantSource clock, Runnable lost) {
    this.lost = lost;
    this.log = log;
    this.history = history;
    this.clock = clock;
  }

  /// Reads and applies all changes that have been stored so far.
  ///
  /// @throws io.querator.storage.StorageException if they cannot be read
  void readOn() {
    Instant begun = clock.instant();
    long known = history.revision();
    String now = log.server();
    if (lastRead.plus(FRESH).isBefore(begun)) {
      history.restart(all());
    } else if (!now.equals(server)) {
      // After a failover, a known revision may have been used again for another change.
      reread();
    } else if (known == 0) {
      history.read(all());
    } else {
      readAfter(known);
    }
    server = now;
    lastRead = begun;
  }

  /// Reads the damaged changes again, in case an operator has repaired them.
  ///
  /// @return whether the set of damaged changes is now different
  boolean readDamaged() {
    List<DamagedRecord> before = history.damaged();
    before.stream()
        .limit(DAMAGED_MAX)
        .forEach(one -> log.after(one.revision() - 1, 1).forEach(history::reapply));
    return !history.damaged().equals(before);
  }

  private void readAfter(long known) {
    // The newest change is never removed, so an empty page means that the database has lost
    // changes, as when a backup is restored.
    List<AccessChange> page = log.after(known - 1, PAGE);
    if (page.isEmpty()) {
      reread();
      return;
    }
    history.read(page);
    while (page.size() == PAGE) {
      page = log.after(page.getLast().revision(), PAGE);
      history.read(page);
    }
  }

  /// Replaces what is known by what is stored, and reports a loss if the newest known change is not
  /// stored. A change may also be absent because a later one replaced it and it was tidied up.
  private void reread() {
    AccessChange known = history.newest();
    List<AccessChange> all = all();
    history.restart(all);
    if (known != null
        && (all.isEmpty()
            || all.getLast().revision() < known.revision()
            || all.stream()
                .anyMatch(one -> one.revision() == known.revision() && !one.isSameAs(known)))) {
      lost.run();
    }
    // Changes that other nodes announced during the read were dropped by the restart.
    history.read(log.after(history.revision(), PAGE));
  }

  private List<AccessChange> all() {
    List<AccessChange> all = new ArrayList<>();
    List<AccessChange> page;
    do {
      page = log.after(all.isEmpty() ? 0 : all.getLast().revision(), PAGE);
      all.addAll(page);
    } while (page.size() == PAGE);
    return all;
  }
}
