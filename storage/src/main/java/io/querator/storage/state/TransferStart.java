package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;

/// The first row that a partition transfers in a numbered batch. Earlier rows keep the per-item
/// protocol, because that protocol may already have delivered them.
public record TransferStart(long position) {
  public static final StateKey KEY = new StateKey(StateKind.TRANSFER_START, "start");

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }

  public static TransferStart decode(StateEntry entry) {
    return StoredJson.read(entry.value(), TransferStart.class);
  }
}
