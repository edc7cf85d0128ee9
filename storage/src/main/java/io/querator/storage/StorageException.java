package io.querator.storage;

import org.jspecify.annotations.Nullable;

/// A failure of the database, or of the connection to it.
public sealed class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The database is unreachable or timed out. This may be temporary.
  public static final class Unavailable extends StorageException {
    private static final long serialVersionUID = 1L;

    public Unavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// A newer epoch owns the partition, or the partition does not exist.
  public static final class Fenced extends StorageException {
    private static final long serialVersionUID = 1L;

    public Fenced(String message) {
      super(message, null);
    }

    /// @param table names a partition's table, as in "the table q_…"
    public static Fenced missing(String table) {
      return new Fenced(
          table
              + " does not exist. If it was renamed, rename it back. If it was dropped, restore it"
              + " from a backup, or let workers empty the queue's other partitions, and then delete"
              + " the queue with --force and create it again.");
    }
  }

  /// This version cannot work with the stored data or the database's configuration. An operator
  /// must fix the problem.
  public static final class Corrupt extends StorageException {
    private static final long serialVersionUID = 1L;

    public Corrupt(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
