package io.querator.queue;

import io.querator.storage.state.checkpoint.CheckpointRecord;

/// The result of writing a checkpoint or a signal.
public sealed interface WriteResult {
  /// The most checkpoints in each of a job's
  /// [allowances][io.querator.storage.state.checkpoint.JobUsage].
  int JOB_CHECKPOINTS_MAX = 10_000;

  /// An allowance is full when its values have this size. The write that crosses the limit is
  /// accepted, so a worker knows before a step runs that its value can be stored.
  int JOB_BYTES_MAX = 16 << 20;

  /// The most unfinished loops of one job.
  int JOB_LOOPS_MAX = 64;

  /// @param created false if an earlier write has won
  record Stored(CheckpointRecord checkpoint, boolean created) implements WriteResult {}

  /// Nothing was stored.
  enum Refused implements WriteResult {
    /// The lease has ended, or the job that a signal is for has moved or ended.
    OUTDATED_ID,
    TOO_MANY,
    TOO_LARGE,
    TOO_MANY_LOOPS,
    /// The write does not fit the round that its loop is in, or it confuses a loop with a step.
    WRONG_ROUND,
    /// A page of the job's ids is missing or damaged.
    UNREADABLE
  }
}
