package io.querator.queue;

import io.querator.storage.ItemHead;
import java.util.TreeMap;

/// The first rows that wait in a strand with a tenant or a group, without content. Changed by
/// [Strands] alone.
final class StrandWindow {
  /// As [#filedAt]: no row of a strand has such a place.
  static final long NOWHERE = 0;

  final long number;
  final Lane lane;

  /// By place: a row's position, or what its [Hold] says.
  final TreeMap<Long, ItemHead> rows = new TreeMap<>();

  /// Every waiting row up to this position is here, and each that has a hold.
  long end = Long.MIN_VALUE;

  /// Whether waiting rows may follow [#end].
  boolean more;

  /// The place of its first row when it was last filed.
  long filedAt = NOWHERE;

  /// How many of its rows could go then.
  int free;

  StrandWindow(long number, Lane lane) {
    this.number = number;
    this.lane = lane;
  }

  /// There must be one.
  ItemHead first() {
    return rows.firstEntry().getValue();
  }
}
