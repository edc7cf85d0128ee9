package io.querator.storage.state.checkpoint;

/// How much a job has used of its two allowances. One is for the signals that it was sent, and one
/// is for everything that its workers write, so a sender cannot keep a step from being stored.
///
/// Checkpoints that were stored without a usage count towards neither.
///
/// @param hadLarge whether the job has ever stored a large value, which must then be deleted too
public record JobUsage(int steps, int stepBytes, int signals, int signalBytes, boolean hadLarge) {
  static final JobUsage NONE = new JobUsage(0, 0, 0, 0, false);

  /// Returns the number of checkpoints in the allowance to which `kind` belongs.
  public int count(CheckpointRecord.Kind kind) {
    return kind == CheckpointRecord.Kind.SIGNAL ? signals : steps;
  }

  /// Returns the size of the values in the allowance to which `kind` belongs.
  public int bytes(CheckpointRecord.Kind kind) {
    return kind == CheckpointRecord.Kind.SIGNAL ? signalBytes : stepBytes;
  }

  JobUsage plus(CheckpointRecord.Kind kind, int count, int bytes) {
    return kind == CheckpointRecord.Kind.SIGNAL
        ? new JobUsage(steps, stepBytes, signals + count, signalBytes + bytes, hadLarge)
        : new JobUsage(
            steps + count, Math.max(0, stepBytes + bytes), signals, signalBytes, hadLarge);
  }

  JobUsage withLarge(boolean large) {
    return new JobUsage(steps, stepBytes, signals, signalBytes, hadLarge || large);
  }
}
