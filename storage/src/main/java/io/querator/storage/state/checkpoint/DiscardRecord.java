package io.querator.storage.state.checkpoint;

import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;

/// The checkpoints of a job are no longer needed, and are being deleted. `second`, `partition` and
/// `serial` are the parts of the job's first id.
///
/// @param before only a [CheckpointIndex#generation] below this position number is meant, because
///   the job may have been restarted since. No two records have the same number. With the current
///   generation, only the checkpoints that the index already hides are deleted
public record DiscardRecord(long before, int second, long partition, long serial) {
  public static final KeyEntry START = KeyKind.DISCARDED_CHECKPOINTS.start();

  public KeyEntry encode() {
    return new KeyEntry(
        new KeyHash(START.hash().high(), before),
        KeyEntry.KEPT,
        new KeyHash(partition, serial),
        second,
        0);
  }

  /// Whether `row` is such a record, and not another row whose hash has the prefix by chance.
  public static boolean is(KeyEntry row) {
    return row.equals(decode(row).encode());
  }

  public static DiscardRecord decode(KeyEntry row) {
    return new DiscardRecord(
        row.hash().low(), (int) row.first(), row.request().high(), row.request().low());
  }
}
