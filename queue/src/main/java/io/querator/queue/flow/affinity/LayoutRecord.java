package io.querator.queue.flow.affinity;

import io.querator.queue.model.Layout;
import io.querator.queue.turn.TurnContext;
import io.querator.queue.turn.VersionRecord;
import io.querator.storage.state.LeaseRecordKind;
import io.querator.storage.state.StoredLease;

/// Stores the highest [Layout#version] that a partition has seen. Owned by the partition loop.
public final class LayoutRecord {
  private final VersionRecord versionRecord =
      new VersionRecord(LeaseRecordKind.LAYOUT_VERSION, Layout.FIRST);

  /// See [VersionRecord#load].
  public boolean load(StoredLease lease) {
    return versionRecord.load(lease);
  }

  /// Whether the partition has never seen a change of the partition count.
  public boolean isFirst() {
    return versionRecord.version() == Layout.FIRST;
  }

  /// Stores the version of `layout` if it is newer.
  ///
  /// @return false if `layout` is outdated
  boolean follow(Layout layout, TurnContext turn) {
    if (layout.version() > versionRecord.version()) {
      versionRecord.write(layout.version(), turn);
    }
    return layout.version() == versionRecord.version();
  }
}
