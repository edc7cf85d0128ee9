package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import java.util.List;

/// What a target partition did with a batch. A decision never changes.
///
/// @param accepted whether the target added all items except `refused`. Otherwise it added none
/// @param runs the results of the cron runs in an accepted batch
/// @param refused the indexes of the jobs in an accepted batch that could not be resumed
public record BatchDecision(
    BatchId batch, boolean accepted, List<Run> runs, List<Integer> refused) {
  public BatchDecision {
    requireNonNull(batch, "batch");
    runs = List.copyOf(runs);
    refused = List.copyOf(refused);
  }

  public BatchDecision(BatchId batch, boolean accepted, List<Run> runs) {
    this(batch, accepted, runs, List.of());
  }

  /// The result of one cron run.
  ///
  /// @param index of the run in its batch, from 0
  /// @param id of the new item or, if the run was skipped, of the earlier item that still exists
  public record Run(int index, String id, boolean skipped) {}

  public static BatchDecision declined(BatchId batch) {
    return new BatchDecision(batch, false, List.of());
  }
}
