package io.querator.storage.state;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;

/// A row of the `key` table. The meaning of `request`, `first` and `count` depends on the row's
/// [KeyKind], whose record class encodes and decodes them.
///
/// @param minute when the row was written, in minutes since 1970, or [#KEPT] for a row that stays
///   until it is removed
public record KeyEntry(KeyHash hash, int minute, KeyHash request, long first, int count) {
  /// The minute of a key that is not pruned by age: a source id, or the key of a dead-letter move.
  public static final int KEPT = Integer.MAX_VALUE;

  /// The order in which all keys of a partition are read: by minute, then by hash; [#KEPT] ones are
  /// the last.
  public static final Comparator<KeyEntry> ORDER =
      Comparator.comparingInt(KeyEntry::minute).thenComparing(KeyEntry::hash);

  public KeyEntry {
    requireNonNull(hash, "hash");
    requireNonNull(request, "request");
  }

  /// Returns the place in the [#ORDER] after which the keys of `minute` begin.
  public static KeyEntry startOf(int minute) {
    return place(minute, new KeyHash(0, 0));
  }

  /// Returns an entry that only marks a place in the [#ORDER].
  public static KeyEntry place(int minute, KeyHash hash) {
    return new KeyEntry(hash, minute, hash, 0, 0);
  }

  /// The same values under another hash.
  public KeyEntry withHash(KeyHash other) {
    return new KeyEntry(other, minute, request, first, count);
  }
}
