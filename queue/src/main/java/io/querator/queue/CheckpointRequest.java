package io.querator.queue;

import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// What a [io.querator.queue.JobCommand.Checkpoints] asks for. `R` is the type of the result.
public sealed interface CheckpointRequest<R> {
  /// A name counts as this many items towards the limits of a turn, because the turn may have to
  /// read a large stored value for it.
  int ITEMS_PER_NAME = 20;

  /// Returns the size of the value that is written.
  default long bytes() {
    return 0;
  }

  /// Stores a step, a loop's next round or a timeout for the job that is leased under `id`.
  ///
  /// @param releases how often the job had been released when the worker leased it, if known
  record Write(ItemId id, OptionalInt releases, CheckpointRecord checkpoint, boolean replace)
      implements CheckpointRequest<WriteResult> {
    public Write(ItemId id, CheckpointRecord checkpoint, boolean replace) {
      this(id, OptionalInt.empty(), checkpoint, replace);
    }

    @Override
    public long bytes() {
      return checkpoint.valueBytes();
    }
  }

  /// Stores a signal for the job whose current row or kept record is `id`, and ends its wait for
  /// that signal.
  record Signal(ItemId id, String origin, CheckpointRecord checkpoint)
      implements CheckpointRequest<WriteResult> {
    @Override
    public long bytes() {
      return checkpoint.valueBytes();
    }
  }

  /// Lets a failed step of a dead job run again. Returns false, and changes nothing, if the job no
  /// longer has the kept record `id`, or if its checkpoints cannot be read.
  ///
  /// @param rejections the checkpoints to delete
  /// @param attempts the checkpoints to store or replace
  record ClearStep(
      ItemId id, String origin, List<CheckpointRecord> rejections, List<CheckpointRecord> attempts)
      implements CheckpointRequest<Boolean> {
    public ClearStep {
      rejections = List.copyOf(rejections);
      attempts = List.copyOf(attempts);
    }

    @Override
    public long bytes() {
      return attempts.stream().mapToLong(CheckpointRecord::valueBytes).sum();
    }
  }

  /// Returns the index of the job that is leased under `id`, or empty if there is no such lease.
  record IndexOfLeased(ItemId id) implements CheckpointRequest<Optional<CheckpointIndex>> {}

  /// Returns the index of any job.
  record IndexOf(String origin) implements CheckpointRequest<CheckpointIndex> {}
}
