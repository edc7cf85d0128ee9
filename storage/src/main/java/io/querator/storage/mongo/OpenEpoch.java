package io.querator.storage.mongo;

import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.mongo.Bounds.End;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateChanges;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/// The state needed to write the next turn in an epoch that this store opened. One thread at a time
/// may write turns, and any number may read.
final class OpenEpoch {
  private final PartitionKey key;
  private final Claim claim;
  private final LogRecord.Open opening;
  private final Documents documents;
  private final CleanUp cleanUp;

  // Guarded by this
  private Base base;
  private long last;
  private long end = -1;
  private LowWater lowWater;
  private int format;
  private boolean broken;
  private boolean restored;

  OpenEpoch(
      PartitionKey key,
      Claim claim,
      LogRecord.Open opening,
      Base base,
      Documents documents,
      Function<OpenEpoch, CleanUp> cleanUp) {
    this.key = key;
    this.claim = claim;
    this.opening = opening;
    this.base = base;
    this.documents = documents;
    this.last = opening.number();
    this.format = opening.format();
    this.lowWater = opening.lowWater();
    this.cleanUp = cleanUp.apply(this);
  }

  PartitionKey key() {
    return key;
  }

  Claim claim() {
    return claim;
  }

  long epoch() {
    return opening.epoch();
  }

  LogRecord.Open opening() {
    return opening;
  }

  Documents documents() {
    return documents;
  }

  CleanUp cleanUp() {
    return cleanUp;
  }

  /// Whether a batch of `opened` may be tried. A batch of an older opening is fenced.
  boolean isOf(Opened opened) {
    return opened.epoch().equals(new Epoch(epoch()))
        && opened.claim().incarnation().equals(claim.incarnation());
  }

  synchronized Base base() {
    return base;
  }

  synchronized long last() {
    return last;
  }

  synchronized long end() {
    return end;
  }

  synchronized LowWater lowWater() {
    return lowWater;
  }

  /// The format in the stored record of this opening, which [#allowState] may have raised.
  synchronized int format() {
    return format;
  }

  boolean hasState() {
    return format() >= LogRecord.Open.STATE_FORMAT;
  }

  /// Raises the format before the partition's first change of state, so that a node without that
  /// format refuses the partition. This needs no fence. A new owner reads the opening after it has
  /// seen the last turn, so it finds the raised format if that turn or an earlier one changed
  /// state.
  void allowState(StateChanges changes) {
    int needed =
        switch (changes.format()) {
          case STATE -> LogRecord.Open.STATE_FORMAT;
          case JOBS -> LogRecord.Open.JOB_FORMAT;
          case LOOPS -> LogRecord.Open.LOOP_FORMAT;
          case STRICT_ORDER -> LogRecord.Open.STRICT_ORDER_FORMAT;
          case COMPACT_CHAINS -> LogRecord.Open.COMPACT_CHAINS_FORMAT;
        };
    if (format() < needed) {
      new PartitionLog(documents).raiseFormat(opening.number(), needed);
      synchronized (this) {
        format = needed;
      }
    }
  }

  synchronized boolean isBroken() {
    return broken;
  }

  /// Forbids further writes in this epoch, because it may contain a part of a failed turn.
  synchronized void breakOff() {
    broken = true;
  }

  /// The database was restored from a dump while this epoch was in use, see [RestoredLog].
  synchronized void markRestored() {
    restored = true;
  }

  synchronized boolean isRestored() {
    return restored;
  }

  synchronized Bounds bounds() {
    return new Bounds(base, opening.ends(), new End(epoch(), end, last));
  }

  /// Returns the ends of this and all older epochs, to be stored in the next opening.
  synchronized List<End> ends() {
    return last == opening.number() ? opening.ends() : bounds().ends();
  }

  synchronized View view() {
    return new View(documents, bounds(), cleanUp.removals());
  }

  synchronized void committed(LogRecord.Turn turn) {
    last = turn.number();
    end = turn.end();
    if (end >= 0) {
      base = base.filled();
    }
    lowWater = turn.lowWater();
    cleanUp.follow(turn.number(), turn.removal());
  }

  /// Queues a scan of the data that is committed now.
  synchronized void scan(Function<Bounds, FutureTask<?>> task) {
    cleanUp.scan(task.apply(bounds()));
  }
}
