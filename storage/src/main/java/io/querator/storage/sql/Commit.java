package io.querator.storage.sql;

import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.CommitResult.Committed;
import io.querator.storage.CommitResult.Diverged;
import io.querator.storage.CommitResult.Fenced;
import io.querator.storage.CommitResult.NotCommitted;
import io.querator.storage.CommitResult.Reason;
import io.querator.storage.CommitResult.Refused;
import io.querator.storage.CommitResult.Unavailable;
import io.querator.storage.OpenResult;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes one batch, and determines its outcome if the connection breaks. Used once, by one thread.
///
/// A statement whose response was lost may still be running or in transit. So the epoch is raised
/// first, which waits for a running statement and fences a late one. After that, the batch is
/// committed if and only if its rows exist.
final class Commit {
  private static final Logger log = LoggerFactory.getLogger(Commit.class);

  /// The maximum number of attempts after transient errors, such as a deadlock.
  private static final int ATTEMPTS = 3;

  /// A statement that the server ended after this time may be too large, so it is not sent again.
  private static final long SLOW_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long RETRY_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  private final SqlDialect dialect;
  private final ConnectionPool pool;
  private final TakeOver takeOver;
  private final long deadlineNanos;
  private final Consumer<String> errors;

  /// @param pool the pool of the partition's lane
  /// @param errors receives each error for operators, whatever the outcome is
  Commit(
      SqlDialect dialect,
      ConnectionPool pool,
      TakeOver takeOver,
      Duration timeout,
      Consumer<String> errors) {
    this.errors = errors;
    this.dialect = dialect;
    this.pool = pool;
    this.takeOver = takeOver;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /// @param beforeSend see [Lanes.Operation]
  /// @throws StorageException.Unavailable if the batch was not written because of a lock
  CommitResult write(Batch batch, Runnable beforeSend) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Connection connection = connection();
      if (connection == null) {
        return new Unavailable(false);
      }
      Optional<CommitResult> result;
      long began = System.nanoTime();
      try {
        beforeSend.run();
        result = attempt(batch, connection);
      } finally {
        pool.giveBack(connection);
      }
      if (result.isPresent()) {
        return result.get();
      }
      if (System.nanoTime() - began > SLOW_NANOS) {
        break;
      }
    }
    return new Unavailable(false);
  }

  /// Sends the batch once; empty if it was not executed and may be sent again.
  private Optional<CommitResult> attempt(Batch batch, Connection connection) {
    try {
      return Optional.of(write(batch, connection));
    } catch (SQLException e) {
      return failed(batch, connection, e);
    }
  }

  private Optional<CommitResult> failed(Batch batch, Connection connection, SQLException e) {
    report(e);
    return switch (dialect.errors().meaning(e)) {
      case DATA -> refused(batch, Reason.DATA, e);
      case TOO_LARGE -> refused(batch, Reason.TOO_LARGE, e);
      case NO_TABLE -> Optional.of(isOnItsServer(batch) ? new Fenced(false) : new Diverged(false));
      case SETUP -> throw dialect.errors().exception("cannot write a turn", e);
      case NOT_EXECUTED -> {
        if (dialect.errors().isLockTimeout(e)) {
          throw dialect.errors().exception("cannot write a turn", e);
        }
        log.atWarn().addKeyValue("cause", e.getMessage()).log("the database aborted a commit");
        yield Optional.empty();
      }
      case WRONG_SERVER -> {
        log.atWarn().addKeyValue("cause", e.getMessage()).log("the database is read-only");
        pool.discard(connection);
        yield Optional.empty();
      }
      case UNKNOWN -> {
        pool.discard(connection);
        yield Optional.of(resolve(batch, e));
      }
    };
  }

  /// An error about the data is left out, because it may quote an item.
  private void report(SQLException e) {
    if (dialect.errors().meaning(e) != SqlErrors.Meaning.DATA) {
      errors.accept(dialect.errors().text("cannot commit", e));
    }
  }

  private boolean isOnItsServer(Batch batch) {
    return pool.watch().current().equals(batch.partition().server());
  }

  private Optional<CommitResult> refused(Batch batch, Reason reason, SQLException e) {
    String message = dialect.errors().text("the database refuses the data", e);
    return Optional.of(new Refused(batch.partition().epoch(), reason, message));
  }

  private CommitResult write(Batch batch, Connection connection) throws SQLException {
    TurnWriter.Outcome outcome =
        pool.confirmed(c -> dialect.turns().write(c, batch)).run(connection);
    if (outcome.written()) {
      return new Committed(batch.partition().epoch(), OptionalLong.of(outcome.found()));
    }
    boolean sameServer = pool.watch().identify(connection).equals(batch.partition().server());
    return sameServer ? new Fenced(false) : new Diverged(false);
  }

  /// Returns a connection, or null if none becomes available before the deadline.
  private @Nullable Connection connection() {
    while (mayGoOn()) {
      try {
        return pool.take();
      } catch (SQLException e) {
        errors.accept(dialect.errors().text("cannot connect for a commit", e));
        log.atDebug().setCause(e).log("no database connection for a commit; retrying");
      }
    }
    return null;
  }

  private boolean mayGoOn() {
    return System.nanoTime() < deadlineNanos && !Thread.currentThread().isInterrupted();
  }

  private CommitResult resolve(Batch batch, SQLException cause) {
    log.atWarn()
        .addKeyValue("partition", batch.partition().key())
        .addKeyValue("epoch", batch.partition().epoch())
        .addKeyValue("cause", cause.getMessage())
        .log("a commit was not confirmed; checking whether the database applied it");
    while (mayGoOn()) {
      try {
        return switch (takeOver.reopen(batch.partition())) {
          case Opened raised when raised.historyLost() -> new Diverged(true);
          case Opened raised -> resolve(batch, raised);
          case OpenResult.Stale _, OpenResult.Missing _ -> new Fenced(true);
          case OpenResult.Failed failed -> throw failed.cause();
        };
      } catch (StorageException.Unavailable e) {
        log.atDebug().setCause(e).log("cannot fence an unconfirmed commit; retrying");
        // A fence row that is known to be locked fails without any wait.
        Sleep.forNanos(RETRY_PAUSE_NANOS);
      } catch (StorageException.Corrupt e) {
        // The batch may still arrive, so the owner must not continue in this epoch.
        errors.accept(String.valueOf(e.getMessage()));
        break;
      }
    }
    return new Unavailable(true);
  }

  /// Determines the outcome once `raised` has fenced the batch's own epoch.
  private CommitResult resolve(Batch batch, Opened raised) {
    boolean sameServer = raised.server().equals(batch.partition().server());
    if (isRepeatable(batch)) {
      return sameServer ? repeat(batch, raised) : new Diverged(true);
    }
    CommitResult result = look(batch, raised);
    // A server that has this batch also has all earlier ones, so only its absence is suspicious.
    return result instanceof NotCommitted && !sameServer ? new Diverged(false) : result;
  }

  /// Whether the turn may be written twice: it only deletes rows, and writes marks and state.
  private static boolean isRepeatable(Batch batch) {
    return batch.items().isEmpty()
        && batch.moves().isEmpty()
        && batch.leases().isEmpty()
        && batch.keys().isEmpty();
  }

  /// Writes an idempotent batch again. The number of rows that it removed is then unknown.
  private CommitResult repeat(Batch batch, Opened raised) {
    return switch (write(batch.under(raised), () -> {})) {
      case Committed committed -> new Committed(committed.epoch(), OptionalLong.empty());
      case Unavailable _ -> new Unavailable(true);
      case Fenced _ -> new Fenced(true);
      case Diverged _ -> new Diverged(true);
      case NotCommitted other -> other;
      case Refused other -> other;
    };
  }

  private CommitResult look(Batch batch, Opened raised) {
    while (mayGoOn()) {
      try {
        boolean stored =
            pool.repeatable("look for a turn", c -> dialect.turns().isStored(c, batch));
        if (!pool.watch().current().equals(raised.server())) {
          return new Diverged(true); // The answer came from a server without the raised epoch.
        }
        return stored
            ? new Committed(raised.epoch(), OptionalLong.empty())
            : new NotCommitted(raised.epoch());
      } catch (StorageException.Unavailable e) {
        log.atDebug().setCause(e).log("cannot check an unconfirmed commit; retrying");
      } catch (StorageException.Fenced e) {
        return new Fenced(true);
      }
    }
    return new Unavailable(true);
  }
}
