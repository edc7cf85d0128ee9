package io.querator.storage.state;

import java.util.List;
import java.util.stream.IntStream;

/// Two items of the response to a produce request with unique items, whose ids cannot be computed
/// from its [IdempotencyRecord].
///
/// @param odd the same as `even` if that is the request's last item, but never a duplicate then
public record IdPairRecord(Item even, Item odd) {
  /// @param second the time part of the item's id
  /// @param serial the position part of the item's id
  /// @param duplicate whether the id is that of an item which existed before
  public record Item(int second, long serial, boolean duplicate) {}

  /// The origin of a duplicated item that was redriven from another partition. Its pair has no room
  /// for a partition, and therefore holds the item's current id.
  public record Origin(int second, long partition, long serial) {
    /// @param item the index in the request
    public static KeyHash hash(long number, int item) {
      return KeyKind.ID_PAIR.hash(number + "/" + item);
    }

    public static Origin decode(KeyEntry row) {
      return new Origin((int) row.first(), row.request().high(), row.request().low());
    }

    public KeyEntry encode(KeyHash hash, int minute) {
      return new KeyEntry(hash, minute, new KeyHash(partition, serial), second, 0);
    }
  }

  /// The hashes of a response's pairs, which are neighbours in the index.
  ///
  /// @param number the [IdempotencyRecord#first] of the request
  public static List<KeyHash> hashes(long number, int pairs) {
    KeyHash first = KeyKind.ID_PAIR.hash(Long.toString(number));
    return IntStream.range(0, pairs)
        .mapToObj(pair -> new KeyHash(first.high(), first.low() + pair))
        .toList();
  }

  public static IdPairRecord decode(KeyEntry row) {
    return new IdPairRecord(
        new Item((int) row.first(), row.request().high(), (row.count() & 1) != 0),
        new Item(
            (int) (row.first() >>> Integer.SIZE), row.request().low(), (row.count() & 2) != 0));
  }

  public KeyEntry encode(KeyHash hash, int minute) {
    long seconds = (long) odd.second << Integer.SIZE | Integer.toUnsignedLong(even.second);
    int duplicates = (even.duplicate ? 1 : 0) | (odd.duplicate ? 2 : 0);
    return new KeyEntry(hash, minute, new KeyHash(even.serial, odd.serial), seconds, duplicates);
  }
}
