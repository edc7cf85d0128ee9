package io.querator.storage.item;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The name that a producer has given an item. It is stored in [ItemExtra].
///
/// @param createdAt when the item was first stored in a queue, in microseconds since 1970, or 0
///   before that. Unlike [ItemHead#createdAt], it survives dead-lettering and redrives
public record ItemAlias(String name, long createdAt) {
  public static final ItemAlias NONE = new ItemAlias("", 0);

  public boolean isEmpty() {
    return name.isEmpty();
  }

  /// Whether an encoded [ItemExtra] may have an alias. This is much cheaper than decoding it.
  public static boolean mayBeIn(byte @Nullable [] extra) {
    return extra != null
        && new String(extra, StandardCharsets.ISO_8859_1).contains('"' + ExtraJson.ALIAS + '"');
  }
}
