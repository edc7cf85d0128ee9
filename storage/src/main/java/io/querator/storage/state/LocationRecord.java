package io.querator.storage.state;

/// The current position of an item that has moved. The hash consists of a prefix, 32 bits of the
/// hash of the item's first id, and the position. A move can therefore replace the record without
/// reading it, and a short range of keys leads from the first id to the item.
public record LocationRecord(long position, long placedAt) {
  public static KeyHash hash(String origin, long position) {
    return hash(KeyKind.LOCATION.hash(origin), position);
  }

  private static KeyHash hash(KeyHash origin, long position) {
    return new KeyHash(KeyKind.LOCATION.prefix | origin.high() >>> Integer.SIZE, position);
  }

  public KeyEntry encode(String origin) {
    KeyHash full = KeyKind.LOCATION.hash(origin);
    return new KeyEntry(hash(full, position), KeyEntry.KEPT, full, placedAt, 0);
  }

  /// Returns the key after which the records for `origin` are stored.
  public static KeyEntry start(String origin) {
    return new LocationRecord(0, 0).encode(origin);
  }

  public static boolean isFor(String origin, KeyEntry row) {
    return row.equals(decode(row).encode(origin));
  }

  public static LocationRecord decode(KeyEntry row) {
    return new LocationRecord(row.hash().low(), row.first());
  }
}
