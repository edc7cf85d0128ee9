package io.querator.storage.mongo;

import io.querator.storage.Claim;
import io.querator.storage.mongo.Bounds.End;
import io.querator.storage.state.LowWater;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record in a partition's log. A writer commits by inserting the record with the next number as
/// its last document. Any competing writer then fails with a duplicate key.
sealed interface LogRecord {
  long number();

  long epoch();

  /// A random value that identifies one opening of the partition.
  long token();

  /// A record that carries the partition's state.
  sealed interface State extends LogRecord {
    /// The low-water mark after this record.
    LowWater lowWater();

    /// The removals of all turns up to this number had been deleted when the record was written.
    long cleaned();
  }

  /// The commit record of a turn.
  ///
  /// @param token the token of the opening that the turn belongs to
  /// @param opening the number of that opening's record
  /// @param end the highest counter of a position or lease id in this epoch so far, or -1 if none
  record Turn(
      long number,
      long epoch,
      long token,
      long opening,
      long end,
      LowWater lowWater,
      long cleaned,
      Removal removal)
      implements State {}

  /// An *opening*, which starts an epoch. It is never deleted, so the previous owner always finds
  /// its next record number taken, however late it writes.
  ///
  /// @param format the storage format, see [#formatOf] and [#STATE_FORMAT]. It never decreases
  /// @param claim null in the records that create and drop the partition
  /// @param base the last epoch that was copied in from another partition, or 0. Later openings
  ///   repeat it
  /// @param ends the ends of the older epochs above the base that still have data. Cleared once a
  ///   later epoch has started
  record Open(
      long number,
      long epoch,
      long token,
      int format,
      @Nullable Claim claim,
      long base,
      List<End> ends,
      LowWater lowWater,
      long cleaned,
      boolean dropped)
      implements State {
    /// The format of a partition once a turn has changed its state records.
    static final int STATE_FORMAT = 3;

    /// The format of a partition that has a [io.querator.storage.state.JobFormatMark].
    static final int JOB_FORMAT = 4;

    /// The format of a partition that has [io.querator.storage.state.JobFormatMark#LOOPS].
    static final int LOOP_FORMAT = 5;

    /// The format of a partition that has [io.querator.storage.state.JobFormatMark#STRICT_ORDER].
    static final int STRICT_ORDER_FORMAT = 6;

    /// The format of a partition that has [io.querator.storage.state.JobFormatMark#COMPACT_CHAINS].
    static final int COMPACT_CHAINS_FORMAT = 7;

    /// The highest format that this version can read.
    static final int FORMAT = COMPACT_CHAINS_FORMAT;

    /// Returns a format that versions without support for a base refuse to open, if there is a
    /// base. They would delete the copied data as uncommitted.
    static int formatOf(long base) {
      return base == 0 ? 1 : 2;
    }

    public Open {
      ends = List.copyOf(ends);
    }
  }

  /// Blocks a record number. A new owner cannot win the race for the very next number against a
  /// busy owner, so it inserts a wall some numbers ahead. Never deleted.
  ///
  /// @param epoch the epoch of the last record when the wall was inserted
  record Wall(long number, long epoch, long token) implements LogRecord {}
}
