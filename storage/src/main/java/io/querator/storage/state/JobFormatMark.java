package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;

/// Marks a partition that uses the *job format*: cancellations, aliases, checkpoints or parked
/// jobs.
///
/// An owner loads and cleans up those records only if the partition has this mark, so the batch
/// that stores the first of them must write it. Each mark also raises the partition's format, so a
/// node that does not know the format refuses to open the partition.
public record JobFormatMark() {
  public static final StateKey KEY = new StateKey(StateKind.JOB_FORMAT, "mark");

  /// A second mark, for a partition that has stored a loop or a large checkpoint, or whose queue
  /// has had a failure handler.
  public static final StateEntry LOOPS =
      new StateEntry(
          new StateKey(StateKind.JOB_FORMAT, "loops"), StoredJson.write(new JobFormatMark()));

  /// A third mark, for a partition whose queue has had `strict_order`.
  public static final StateEntry STRICT_ORDER =
      new StateEntry(
          new StateKey(StateKind.JOB_FORMAT, "strict_order"),
          StoredJson.write(new JobFormatMark()));

  /// A fourth mark, for a partition that has stored the compact forms of chains, such as a batch of
  /// copies that have no outgoing rows.
  public static final StateEntry COMPACT_CHAINS =
      new StateEntry(
          new StateKey(StateKind.JOB_FORMAT, "compact_chains"),
          StoredJson.write(new JobFormatMark()));

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }
}
