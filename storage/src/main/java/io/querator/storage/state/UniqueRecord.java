package io.querator.storage.state;

import io.querator.storage.item.ItemFlow;
import java.util.List;

/// Points to the last unique item of a group or of a unique key. Times are microseconds since 1970
/// by the database's clock.
///
/// @param position of the item when the record was written. The item may have moved since
/// @param until the end of the deduplication period, during which new items are duplicates
public record UniqueRecord(long position, long placedAt, long until) {
  /// The [KeyEntry#count] of these rows. It separates them from rows of other kinds whose hash has
  /// the same prefix by chance.
  private static final int MARK = 0;

  /// The hash of a tenant, group and unique key, whatever the priority, and its [KeyHash#twin].
  public static List<KeyHash> hashes(ItemFlow flow) {
    String group = flow.tenant() + '\0' + flow.group();
    return flow.uniqueKey().isEmpty()
        ? hashes(KeyKind.UNIQUE_GROUP, group)
        : hashes(KeyKind.UNIQUE_KEY, group + '\0' + flow.uniqueKey());
  }

  /// The first of the [#hashes].
  public static KeyHash hash(ItemFlow flow) {
    return hashes(flow).getFirst();
  }

  /// The hash of the record that shows where the item at `position` was before its delay ended. No
  /// tenant, group and unique key have the same text, because they contain no NUL.
  public static KeyHash hashOfFirstPlace(long position) {
    return hashes(KeyKind.UNIQUE_KEY, "\0\0\0" + position).getFirst();
  }

  private static List<KeyHash> hashes(KeyKind kind, String text) {
    KeyHash hash = kind.hash(text);
    KeyHash first = new KeyHash(kind.prefix | hash.high() >>> Integer.SIZE, hash.low() & ~1);
    return List.of(first, first.twin());
  }

  /// Whether a row whose hash has the right prefix is such a record.
  public static boolean is(KeyEntry row) {
    return row.count() == MARK;
  }

  public static UniqueRecord decode(KeyEntry row) {
    return new UniqueRecord(row.first(), row.request().high(), row.request().low());
  }

  public KeyEntry encode(KeyHash hash) {
    return new KeyEntry(hash, KeyEntry.KEPT, new KeyHash(placedAt, until), position, MARK);
  }
}
