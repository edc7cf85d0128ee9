package io.querator.storage.sql;

import io.querator.storage.CommitResult;
import io.querator.storage.LookupLimit;
import io.querator.storage.StorageException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Two connections that a fixed share of the partitions uses, because a database session grows with
/// each table that it touches. Reads occupy at most one connection, and so do large commits, so
/// that neither can shut out the other partitions. Thread-safe.
final class Lane implements AutoCloseable {
  private static final int READS = 1;

  /// At most this many lookups of jobs are ahead of another read.
  private static final int LOOKUPS = 4;

  private static final long READ_WAIT_SECONDS = 10;
  private static final long LARGE_COMMIT_BYTES = 4 << 20;

  /// Many partitions may be in line while the database is healthy.
  private static final long LARGE_COMMIT_WAIT_SECONDS = 120;

  private final ConnectionPool pool;
  private final Semaphore reads = new Semaphore(READS, true);
  private final LookupLimit lookups = new LookupLimit(LOOKUPS);
  private final Semaphore largeCommits = new Semaphore(1, true);

  Lane(ConnectionPool pool) {
    this.pool = pool;
  }

  ConnectionPool pool() {
    return pool;
  }

  /// Runs `write`. A large commit first waits for the large commits before it.
  CommitResult commit(long workBytes, Supplier<CommitResult> write) {
    if (workBytes < LARGE_COMMIT_BYTES) {
      return write.get();
    }
    try {
      if (!largeCommits.tryAcquire(LARGE_COMMIT_WAIT_SECONDS, TimeUnit.SECONDS)) {
        return new CommitResult.Unavailable(false);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new CommitResult.Unavailable(false);
    }
    try {
      return write.get();
    } finally {
      largeCommits.release();
    }
  }

  <T> T read(String what, ConnectionPool.Work<T> work) {
    return lookups.read(what, () -> readInOrder(what, work));
  }

  private <T> T readInOrder(String what, ConnectionPool.Work<T> work) {
    try {
      if (!reads.tryAcquire(READ_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new StorageException.Unavailable(
            "cannot " + what + ": other reads take too long", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("cannot " + what + ": interrupted", e);
    }
    try {
      return pool.repeatable(what, work);
    } finally {
      reads.release();
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
