package io.querator.queue.model;

/// The statistics of a partition's kept and outgoing rows, or their sum for several partitions.
///
/// @param outgoing the follow-ups, parts, copies and reports that have not been delivered yet
/// @param waitsFor the name of a queue that did not accept outgoing items, or empty
/// @param copied the items that subscriptions have copied since this node opened the partition
/// @param cancelled likewise, the items that have ended as cancelled
/// @param behindMicros how far the slowest subscription is behind
public record ChainStats(
    long kept,
    long outgoing,
    String waitsFor,
    long copied,
    long cancelled,
    long behindMicros,
    SuspendedStats suspended) {
  public static final ChainStats NONE = new ChainStats(0, 0, "", 0, 0, 0, SuspendedStats.NONE);

  public ChainStats plus(ChainStats other) {
    return other.equals(NONE)
        ? this
        : new ChainStats(
            kept + other.kept,
            outgoing + other.outgoing,
            waitsFor.isEmpty() ? other.waitsFor : waitsFor,
            copied + other.copied,
            cancelled + other.cancelled,
            Math.max(behindMicros, other.behindMicros),
            suspended.plus(other.suspended));
  }

  /// Returns the number of rows, which count towards quotas and keep a queue from being empty.
  public long rows() {
    return kept + outgoing;
  }
}
