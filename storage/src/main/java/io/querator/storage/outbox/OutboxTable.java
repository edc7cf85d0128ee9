package io.querator.storage.outbox;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One connection to an application's outbox table and its state table. Used by one thread.
///
/// Every method blocks, and throws a [io.querator.storage.StorageException] if the database fails
/// or lacks the tables. The caller must then close this connection and open a new one.
public interface OutboxTable extends AutoCloseable {
  /// The most rows in one page.
  int ROWS_MAX = 1_000;

  /// The most bytes in one page, unless the page has only one row.
  long BYTES_MAX = 4 << 20;

  /// How many waiting rows, and how many refused rows, are counted at most.
  int COUNTED_MAX = 100_000;

  /// The most [Count]s of waiting rows, and of refused rows.
  int COUNTED_QUEUES_MAX = 10_000;

  /// The end of every [#setupProblem] that keeps no row from being read, and so is not a stall.
  String STILL_DRAINED = "; the table is still being drained";

  /// The error of an outbox that is deliberately not drained. Nodes and commands compare this text.
  String ON_HOLD = "on hold, because its node was started with the setting 'hold'";

  /// The result of a read.
  ///
  /// @param rows the rows of each queue are in the order of their ids, and skip no waiting row
  /// @param hasMore whether another read would probably find further rows
  record Page(List<OutboxRow> rows, boolean hasMore) {
    /// The table has rows, but they cannot be read now. Memory is short, or the database has
    /// returned data that is older than the state.
    public static final Page BLOCKED = new Page(List.of(), true);

    public Page {
      rows = List.copyOf(rows);
    }
  }

  /// Provides the memory for a page.
  @FunctionalInterface
  interface Memory {
    /// Called before any content is read. It may block, and returns false if memory is short.
    boolean reserve(int rows, long bytes);
  }

  /// A change of the state, together with changes of rows.
  ///
  /// @param expected the number that the state must still have
  /// @param deleted the ids of rows whose items are in their queues
  /// @param refused the `error` to set, by row id
  record Step(long expected, OutboxState next, List<String> deleted, Map<String, String> refused) {
    public Step {
      if (next.number() <= expected) {
        throw new IllegalArgumentException(
            "a step must raise the number above " + expected + ", but it is " + next.number());
      }
      deleted = List.copyOf(deleted);
      refused = Map.copyOf(refused);
    }
  }

  /// The waiting rows of one queue, or those of its refused rows whose errors are equal up to the
  /// first semicolon.
  ///
  /// @param oldest when the oldest row was inserted
  /// @param error the error of the latest row, or null for waiting rows
  record Count(String queue, int rows, Instant oldest, @Nullable String error) {}

  /// Reads the state, and creates it if it does not exist yet.
  OutboxState state();

  /// Reads the first committed rows whose `error` is null or empty, without locking them. It never
  /// returns a row that was deleted before the state which this connection has last read or
  /// written, even if a proxy sends the read to a replica.
  ///
  /// @param skipped the queues whose rows are left out
  /// @param rowBytesMax larger rows are returned without their content, and with a problem
  Page read(Set<String> skipped, long rowBytesMax, Memory memory);

  /// Durably replaces the state, if its number is still the expected one. The rows are changed
  /// before the new state becomes visible. On MongoDB they are changed even if the state is not.
  ///
  /// @return false if another node has changed the state first
  /// @throws LockedRowsException if another transaction has locked some of the rows
  boolean step(Step step);

  /// Counts the rows of each queue, within [#COUNTED_MAX] and [#COUNTED_QUEUES_MAX]. If it stops
  /// before the last waiting row, it may also miss refused rows. The counts of refused rows are in
  /// the order of their latest rows.
  List<Count> count();

  /// Returns the ids of up to `limit` waiting rows of a queue. If it returns fewer, they include
  /// every waiting row that was committed before this call.
  Set<String> waitingIds(String queue, int limit);

  /// Describes a setting of the database that breaks the outbox's guarantees, although no statement
  /// fails because of it.
  default Optional<String> setupProblem() {
    return Optional.empty();
  }

  /// A statement with which a person can list the refused rows.
  String refusedQuery();

  @Override
  void close();
}
