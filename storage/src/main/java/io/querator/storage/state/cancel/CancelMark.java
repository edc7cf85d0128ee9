package io.querator.storage.state.cancel;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.List;

/// Leased items that end as cancelled when their leases end. The record is deleted with the last of
/// those leases. It is never updated, because positions are not reused.
public record CancelMark(long number, String reason, List<Long> positions) {
  public CancelMark {
    positions = List.copyOf(positions);
  }

  public StateKey key() {
    return Cancellation.key(StateKind.CANCEL_MARK, number);
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(this));
  }

  public static CancelMark decode(StateEntry entry) {
    return StoredJson.read(entry.value(), CancelMark.class);
  }
}
