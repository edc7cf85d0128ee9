package io.querator.storage.state.cancel;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;

/// Cancelled jobs of which the partition may still have parts.
///
/// @param unsentOnly whether the record applies only to parts that the partition has not sent yet
public record Tombstone(long number, Cancellation cancellation, boolean unsentOnly) {

  public StateKey key() {
    return Cancellation.key(StateKind.TOMBSTONE, number);
  }

  public StateEntry encode() {
    return new StateEntry(key(), StoredJson.write(this));
  }

  public static Tombstone decode(StateEntry entry) {
    return StoredJson.read(entry.value(), Tombstone.class);
  }
}
