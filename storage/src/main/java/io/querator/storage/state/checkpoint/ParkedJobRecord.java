package io.querator.storage.state.checkpoint;

import io.querator.storage.item.ItemFlow;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;

/// A group's first job has left its subqueue in order to wait. No other item of that group may be
/// leased before it.
///
/// @param position the job's current position
/// @param place the position that the job had when it first entered its subqueue
public record ParkedJobRecord(long position, long place) {
  public static final KeyEntry START = KeyKind.PARKED_JOB.start();

  /// Returns the key of an item's group. The record is stored under this hash or its twin.
  public static KeyHash hash(ItemFlow item) {
    KeyHash names = KeyHash.of('h', item.tenant() + "\0" + item.group());
    return new KeyHash(START.hash().high() | (names.high() >>> Integer.SIZE), names.low());
  }

  public KeyEntry encode(KeyHash hash) {
    return new KeyEntry(hash, KeyEntry.KEPT, new KeyHash(0, place), position, 0);
  }

  public static ParkedJobRecord decode(KeyEntry row) {
    return new ParkedJobRecord(row.first(), row.request().low());
  }
}
