package io.querator.storage.state;

/// The results of the parts of this join are no longer needed, and are being deleted.
///
/// @param join the [JoinRecord#number]
public record FinishedJoinRecord(long join) {
  public KeyEntry encode() {
    KeyHash hash = new KeyHash(KeyKind.FINISHED_JOIN.prefix, join);
    return new KeyEntry(hash, KeyEntry.KEPT, hash, join, 0);
  }

  /// Whether `row` is such a record, and not another row whose hash has the prefix by chance.
  public static boolean is(KeyEntry row) {
    return row.equals(decode(row).encode());
  }

  public static FinishedJoinRecord decode(KeyEntry row) {
    return new FinishedJoinRecord(row.first());
  }
}
