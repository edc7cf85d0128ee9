package io.querator.storage.state.redrive;

import io.querator.storage.item.Position;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;

/// Ties the results of a job's parts to the job's kept row. The records sort by the positions of
/// those rows, which is the order in which the rows expire.
///
/// @param position the position of the kept row
/// @param join see [io.querator.storage.state.JoinRecord#hash]
public record KeptJoinRecord(long position, KeyHash join) {
  public static KeyHash hash(long position) {
    return new KeyHash(KeyKind.KEPT_JOIN.start().hash().high(), Position.number(position));
  }

  public KeyEntry encode() {
    return new KeyEntry(hash(position), KeyEntry.KEPT, join, position, 0);
  }

  /// Whether `row` is such a record, and not a row of another kind.
  public static boolean is(KeyEntry row) {
    return row.equals(decode(row).encode());
  }

  public static KeptJoinRecord decode(KeyEntry row) {
    return new KeptJoinRecord(row.first(), row.request());
  }
}
