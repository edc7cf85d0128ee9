package io.querator.storage.mongo;

import com.mongodb.MongoException;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.mongo.Bounds.End;
import io.querator.storage.state.LowWater;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a new epoch by inserting the log record with the next number. This fences the previous
/// owner: its next turn ends with a record of the same number, and so cannot commit.
///
/// A successful insert is not enough. The log may have grown and been trimmed since its end was
/// read, which frees old numbers. So the end is read again, and the takeover has succeeded only if
/// the new record is the last.
///
/// A busy owner always wins the race for the next number. After a few attempts, the new owner
/// therefore inserts a [LogRecord.Wall] some numbers ahead. It then also blocks the number after
/// the old owner's last turn, and starts its epoch after the wall (ADR 0030).
final class TakeOver {
  private static final Logger log = LoggerFactory.getLogger(TakeOver.class);

  /// How often a takeover may lose the race for the next record number before it fails.
  private static final int ATTEMPTS = 200;

  private static final int ATTEMPTS_WITHOUT_WALL = 2;

  private static final int WALL_DISTANCE = 8;
  private static final int WALL_DISTANCE_MAX = 4_096;

  private static final Comparator<Claim> BY_DECISION =
      Comparator.comparingLong(Claim::generation).thenComparingLong(Claim::version);

  sealed interface Result {
    record Taken(OpenEpoch holding, boolean historyLost) implements Result {}

    record Stale() implements Result {}

    record Missing() implements Result {}

    record Failed(StorageException cause) implements Result {}
  }

  private final RandomGenerator random = new SecureRandom();
  private final Collections collections;
  private final StoreDependencies dependencies;
  private final OpenEpochs holdings;
  private final RestoreWatch restores;

  TakeOver(
      Collections collections,
      StoreDependencies dependencies,
      OpenEpochs holdings,
      RestoreWatch restores) {
    this.collections = collections;
    this.dependencies = dependencies;
    this.holdings = holdings;
    this.restores = restores;
  }

  /// @param seen the highest known epoch, which the new epoch will exceed
  /// @param again whether this is a reopening, so that `claim` may already own the partition
  /// @param now the database time, stored for diagnostics only
  /// @throws StorageException.Corrupt if the partition was written by a newer version, or has used
  ///   up its epochs
  Result open(PartitionKey key, Epoch seen, Claim claim, boolean again, long now) {
    Documents documents = collections.items(key).pinnedTo(restores.uuid(key));
    PartitionLog records = new PartitionLog(documents);
    OpenEpoch previous = holdings.get(key);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      PartitionLog.Head head = headToOpen(records, previous, attempt);
      if (head == null || head.open().dropped()) {
        return new Result.Missing();
      }
      checkFormat(key, head.open());
      if (!mayTake(head.open().claim(), claim, again)) {
        return new Result.Stale();
      }
      long base = again ? head.open().base() : base(records, head, seen);
      Epoch epoch = Epoch.after(key, head.state().epoch(), seen);
      Optional<LogRecord.Open> opening = begin(records, head, base, epoch, claim, now);
      if (opening.isPresent()) {
        boolean historyLost =
            head.state().epoch() < seen.value()
                || (again && previous != null && head.last().number() < previous.last());
        return new Result.Taken(
            hold(key, claim, head, opening.get(), documents, records), historyLost);
      }
    }
    throw new StorageException.Unavailable(
        "partition " + key + " is written by somebody else all the time", null);
  }

  private PartitionLog.@Nullable Head headToOpen(
      PartitionLog records, @Nullable OpenEpoch previous, int attempt) {
    if (previous != null && previous.isRestored()) {
      LogRecord last = records.last();
      if (last != null && last.number() >= previous.last() && RestoredLog.isOwn(last, previous)) {
        return RestoredLog.head(records, previous, last);
      }
    }
    return stoppedHead(records, attempt);
  }

  /// Returns the end of the log. If that is a wall, the old owner can commit no further turn.
  ///
  /// @param attempt the number of failed attempts so far, which decides whether to insert a wall
  private PartitionLog.@Nullable Head stoppedHead(PartitionLog records, int attempt) {
    PartitionLog.Head head = records.head();
    if (head != null
        && head.last() instanceof LogRecord.State
        && attempt >= ATTEMPTS_WITHOUT_WALL) {
      int further = Math.min(attempt - ATTEMPTS_WITHOUT_WALL, 9);
      long distance = Math.min((long) WALL_DISTANCE << further, WALL_DISTANCE_MAX);
      records.insert(wall(head, head.last().number() + distance));
      head = records.head();
    }
    if (head != null && head.last() instanceof LogRecord.Wall wall) {
      stop(records, wall.number());
      head = records.head();
    }
    return head;
  }

  /// Blocks the number after the last turn below `wall`. The loop terminates because only a limited
  /// number of turns fit below the wall.
  private void stop(PartitionLog records, long wall) {
    LogRecord.State last = records.stateBelow(wall);
    for (int attempt = 0; last.number() + 1 < wall; attempt++) {
      long next = last.number() + 1;
      boolean taken =
          records.insert(new LogRecord.Wall(next, last.epoch(), random.nextLong()))
              || records.get(next) instanceof LogRecord.Wall;
      LogRecord.State now = records.stateBelow(wall);
      if (taken && now.number() == last.number()) {
        return;
      }
      if (attempt > 2 * WALL_DISTANCE_MAX) {
        throw new StorageException.Unavailable("the log does not end before its wall", null);
      }
      last = now;
    }
  }

  private LogRecord.Wall wall(PartitionLog.Head head, long number) {
    return new LogRecord.Wall(number, head.state().epoch(), random.nextLong());
  }

  private static void checkFormat(PartitionKey key, LogRecord.Open open) {
    if (open.format() > LogRecord.Open.FORMAT) {
      throw new StorageException.Corrupt(
          "partition %s has format %d, this version knows up to %d"
              .formatted(key, open.format(), LogRecord.Open.FORMAT),
          null);
    }
  }

  private static boolean mayTake(@Nullable Claim stored, Claim claim, boolean again) {
    if (stored == null || BY_DECISION.compare(stored, claim) < 0) {
      return true;
    }
    return again
        && BY_DECISION.compare(stored, claim) == 0
        && stored.incarnation().equals(claim.incarnation());
  }

  /// Returns the epoch up to which all data counts as committed. Only the first opening of an empty
  /// partition sets it: the partition is either about to receive a copy, or has lost its entire
  /// history (ADR 0030). If documents already exist, they are uncommitted and must stay so.
  private static long base(PartitionLog records, PartitionLog.Head head, Epoch seen) {
    boolean first = head.state() instanceof LogRecord.Open open && open.claim() == null;
    return first && seen.value() > 0 && records.isEmpty() ? seen.value() : head.open().base();
  }

  private Optional<LogRecord.Open> begin(
      PartitionLog records, PartitionLog.Head head, long base, Epoch epoch, Claim claim, long now) {
    LogRecord.State state = head.state();
    List<End> ends = new EndsInUse(records).of(head.ends(), base);
    LogRecord.Open opening =
        opening(
            head.last().number() + 1,
            epoch.value(),
            Math.max(head.open().format(), LogRecord.Open.formatOf(base)),
            claim,
            base,
            ends,
            state.lowWater(),
            state.cleaned());
    return records.insert(opening, now) && isLast(records, opening)
        ? Optional.of(opening)
        : Optional.empty();
  }

  LogRecord.Open opening(
      long number,
      long epoch,
      int format,
      Claim claim,
      long base,
      List<End> ends,
      LowWater lowWater,
      long cleaned) {
    return new LogRecord.Open(
        number, epoch, random.nextLong(), format, claim, base, ends, lowWater, cleaned, false);
  }

  static boolean isLast(PartitionLog records, LogRecord entry) {
    LogRecord last = records.last();
    return last != null && last.number() == entry.number() && last.token() == entry.token();
  }

  private OpenEpoch hold(
      PartitionKey key,
      Claim claim,
      PartitionLog.Head head,
      LogRecord.Open opening,
      Documents documents,
      PartitionLog records) {
    List<Removal> rest = records.removals(head.state().cleaned(), opening.number());
    OpenEpoch holding =
        new OpenEpoch(
            key,
            claim,
            opening,
            Base.of(opening),
            documents,
            self -> new CleanUp(documents, dependencies, opening.number(), rest, self::bounds));
    holdings.open(holding);
    dependencies.background().execute(() -> shrink(records, head.open().number()));
    return holding;
  }

  /// Only saves space, so the opening does not wait for it: after a failover, each write can take
  /// seconds.
  private void shrink(PartitionLog records, long opening) {
    dependencies.cleaning().acquireUninterruptibly();
    try {
      records.shrink(opening);
    } catch (MongoException | IllegalStateException e) {
      log.atDebug().setCause(e).log("cannot compact the log record of an old epoch");
    } finally {
      dependencies.cleaning().release();
    }
  }

  /// Inserts the first log record of a new partition, unless it exists.
  void makeFirst(PartitionKey key, long now) {
    LogRecord.Open first =
        new LogRecord.Open(
            0, 0, 0, LogRecord.Open.formatOf(0), null, 0, List.of(), LowWater.NONE, 0, false);
    new PartitionLog(collections.items(key)).insert(first, now);
  }

  /// Marks a partition as dropped, which fences its owner permanently.
  ///
  /// @return whether the partition exists
  boolean condemn(PartitionKey key, long now) {
    PartitionLog records = new PartitionLog(collections.items(key));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      PartitionLog.Head head = stoppedHead(records, attempt);
      if (head == null) {
        return false;
      }
      LogRecord.State last = head.state();
      if (head.open().dropped()) {
        return true;
      }
      LogRecord.Open end =
          new LogRecord.Open(
              head.last().number() + 1,
              last.epoch() + 1,
              random.nextLong(),
              LogRecord.Open.formatOf(0),
              null,
              0,
              List.of(),
              last.lowWater(),
              last.cleaned(),
              true);
      if (records.insert(end, now) && isLast(records, end)) {
        log.atInfo().addKeyValue("partition", key).log("partition marked as dropped");
        return true;
      }
    }
    throw new StorageException.Unavailable(
        "partition " + key + " is written by somebody else all the time", null);
  }
}
