package io.querator.storage.state;

/// The item at `position` was released `count` times there. All components are also part of the
/// hash, so a new count has a new row.
///
/// @param changesId whether each of these releases has given the item's next lease a new id. An
///   item can have a record of each kind. A node that knows only the other kind ignores this one
public record ReleaseRecord(long position, int count, boolean changesId) {
  private static final long CHANGES_ID = 1L << (Integer.SIZE - 1);

  public KeyHash hash() {
    return new KeyHash(
        KeyKind.RELEASE_COUNT.prefix | position >>> Integer.SIZE,
        position << Integer.SIZE | (changesId ? CHANGES_ID : 0) | count);
  }

  /// Whether `row` is such a record, and not another row whose hash has the prefix by chance.
  public static boolean is(KeyEntry row) {
    return row.equals(decode(row).encode());
  }

  public static ReleaseRecord decode(KeyEntry row) {
    return new ReleaseRecord(row.first(), row.count(), (row.hash().low() & CHANGES_ID) != 0);
  }

  public KeyEntry encode() {
    KeyHash hash = hash();
    return new KeyEntry(hash, KeyEntry.KEPT, hash, position, count);
  }
}
