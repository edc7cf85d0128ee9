package io.querator.queue.checkpoint;

import io.querator.storage.state.checkpoint.CheckpointRecord;

/// The result of writing a checkpoint or a signal.
public sealed interface WriteResult {
  /// The most checkpoints of one job, including its signals.
  int JOB_CHECKPOINTS_MAX = 10_000;

  /// The limit for the total size of their values.
  int JOB_BYTES_MAX = 16 << 20;

  /// @param created false if an earlier write has won
  record Stored(CheckpointRecord checkpoint, boolean created) implements WriteResult {}

  /// Nothing was stored.
  enum Refused implements WriteResult {
    /// The lease has ended, or the job that a signal is for has moved or ended.
    OUTDATED_ID,
    TOO_MANY,
    TOO_LARGE
  }
}
