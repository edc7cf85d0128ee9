package io.querator.storage.state.cancel;

import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;

/// A key that stops the parts of a cancelled job which arrive after its [Tombstone] is gone.
///
/// @param until when the key expires, in microseconds since 1970 by the database's clock
public record CancelledJobRecord(String origin, long until) {
  /// Distinguishes these rows from others whose hash has the same prefix by chance.
  private static final KeyHash TAG = KeyKind.CANCELLED_JOB.start().hash();

  public static KeyHash hash(String origin) {
    KeyHash full = KeyHash.of('x', origin);
    return new KeyHash(TAG.high() | full.high() >>> Integer.SIZE, full.low());
  }

  public KeyEntry encode() {
    return new KeyEntry(hash(origin), KeyEntry.KEPT, TAG, until, 0);
  }

  public static boolean is(KeyEntry row) {
    return KeyKind.CANCELLED_JOB.isPrefixOf(row.hash()) && row.request().equals(TAG);
  }

  public static long expiryOf(KeyEntry row) {
    return row.first();
  }
}
