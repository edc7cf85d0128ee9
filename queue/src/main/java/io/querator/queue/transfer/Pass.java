package io.querator.queue.transfer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// One attempt to send all rows of a [TransferLane], in the order of their positions. Owned by the
/// partition loop.
///
/// A pass first tries to settle the open batches, and forms new batches only when every batch that
/// is still open has failed. It skips rows that cannot be delivered, so that they do not block the
/// others, and also the rows that must not overtake them. The next pass tries them all again.
///
/// The exception is a row that the target's database rejects. It holds back no other row, not even
/// those of its tenant or group, because the rejection may never end.
final class Pass {
  /// The pass continues after this position.
  long skippedUpTo = Long.MIN_VALUE;

  /// Rows up to this position are sent one at a time, to find those that a database rejects.
  long singlyUpTo = Long.MIN_VALUE;

  /// The queues whose rows are skipped without reading them.
  final Set<String> unavailable = new HashSet<>();

  /// The open batches whose targets have failed to answer.
  final Set<OpenBatch> failed = new HashSet<>();

  /// The sequences of the rows that were skipped because of an open batch.
  final Set<OutgoingRow.Sequence> held = new HashSet<>();

  /// How many such rows each queue has.
  final Map<String, Integer> heldByQueue = new HashMap<>();

  /// Whether skipped rows were forgotten to make room for later ones.
  boolean evicted;

  /// Whether the pass has ended early, because all rows have the same target and it has failed.
  boolean stopped;

  /// Whether a target queue has refused rows.
  boolean refused;

  /// When the next pass begins, if this one is over by then.
  long retryAt = Long.MAX_VALUE;

  void retryBy(long time) {
    retryAt = Math.min(retryAt, time);
  }

  /// Leaves the rows up to `position` to the next pass.
  void skip(long position, long retryTime) {
    skippedUpTo = Math.max(skippedUpTo, position);
    retryBy(retryTime);
  }

  /// Leaves all further rows for `queue` to the next pass.
  void skipQueue(String queue, long retryTime) {
    unavailable.add(queue);
    refused = true;
    retryBy(retryTime);
  }
}
