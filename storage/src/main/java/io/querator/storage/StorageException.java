package io.querator.storage;

import org.jspecify.annotations.Nullable;

/// A failure of the database, or of the connection to it.
public sealed class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The database is unreachable or timed out. This may be temporary.
  public static sealed class Unavailable extends StorageException {
    private static final long serialVersionUID = 1L;

    public Unavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// The stored definition of one queue cannot be decoded. That queue is unavailable until an
  /// operator corrects it.
  public static final class DamagedDefinition extends Unavailable {
    private static final long serialVersionUID = 1L;

    /// The message does not quote a decoder's message, because a definition may contain secrets.
    ///
    /// @param place as in "the table querator.queue"
    public DamagedDefinition(String queue, String place, RuntimeException cause) {
      super(
          "The definition of queue '%s' in %s is damaged: %s."
              .formatted(
                  queue,
                  place,
                  cause instanceof Corrupt ? cause.getMessage() : "a value is missing or invalid"),
          null);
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
