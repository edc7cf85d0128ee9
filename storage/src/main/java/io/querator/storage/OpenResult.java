package io.querator.storage;

import static java.util.Objects.requireNonNull;

import io.querator.storage.item.Position;
import io.querator.storage.state.LowWater;
import java.time.Instant;

/// The result of an attempt to take over a partition.
public sealed interface OpenResult {
  PartitionKey key();

  /// The caller owns the partition under `epoch`, and writes of older epochs are fenced.
  ///
  /// @param databaseTime the database's clock at the opening
  /// @param historyLost whether the store is behind what the caller had seen, as after a restore or
  ///   a lossy failover. Also true at the first opening of a partition that will receive a copy
  /// @param empty whether the partition had no lease, and no row at or above the low-water mark.
  ///   False if that was not checked
  /// @param mayHaveState false if the partition had never stored a state record when it was opened,
  ///   so that loading it need not call [PartitionStore#state]. See [#inUse]
  /// @param server the [PartitionStore#server] on which the epoch was raised. Batches of this
  ///   opening are written on that server only
  record Opened(
      PartitionKey key,
      Claim claim,
      Epoch epoch,
      Instant databaseTime,
      LowWater lowWater,
      boolean historyLost,
      boolean empty,
      boolean mayHaveState,
      String server)
      implements OpenResult {
    public Opened {
      requireNonNull(key, "key");
      requireNonNull(claim, "claim");
      requireNonNull(epoch, "epoch");
      requireNonNull(databaseTime, "databaseTime");
      requireNonNull(lowWater, "lowWater");
      requireNonNull(server, "server");
    }

    /// Whether the row at `position` was written under a later epoch. An owner that has been
    /// replaced can still read such rows, until its next commit is rejected.
    public boolean isOfNewerOwner(long position) {
      return Position.epoch(position).compareTo(epoch) > 0;
    }

    /// An opening in a store that has only one server.
    public Opened(
        PartitionKey key,
        Claim claim,
        Epoch epoch,
        Instant databaseTime,
        LowWater lowWater,
        boolean historyLost,
        boolean empty) {
      this(key, claim, epoch, databaseTime, lowWater, historyLost, empty, true, "");
    }

    /// The same opening under the epoch that a [CommitResult] named.
    public Opened at(Epoch raised) {
      return raised.equals(epoch)
          ? this
          : new Opened(
              key, claim, raised, databaseTime, lowWater, historyLost, false, true, server);
    }

    /// The same opening after a batch with a new low-water mark was committed.
    public Opened marked(LowWater mark) {
      return new Opened(key, claim, epoch, databaseTime, mark, historyLost, false, true, server);
    }

    /// The same opening once batches may have been committed, so that the next load reads
    /// everything.
    public Opened inUse() {
      return marked(lowWater);
    }

    public Opened withEmpty(boolean isEmpty) {
      return new Opened(
          key, claim, epoch, databaseTime, lowWater, historyLost, isEmpty, mayHaveState, server);
    }
  }

  /// An equal or newer claim owns the partition.
  record Stale(PartitionKey key) implements OpenResult {}

  /// The store does not know the partition.
  record Missing(PartitionKey key) implements OpenResult {}

  /// This partition alone cannot be opened now. Only a call for several partitions has this result.
  /// A call for one partition throws `cause` instead.
  record Failed(PartitionKey key, StorageException cause) implements OpenResult {}
}
