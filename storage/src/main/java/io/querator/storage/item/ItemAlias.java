package io.querator.storage.item;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The name that a producer has given an item. It is stored in [ItemExtra].
///
/// @param createdAt when the item was first stored in a queue, in microseconds since 1970, or 0
///   before that. Unlike [ItemHead#createdAt], it survives dead-lettering and redrives
public record ItemAlias(String name, long createdAt) {
  public static final ItemAlias NONE = new ItemAlias("", 0);

  private static final String NAME = "alias";
  private static final String CREATED_AT = "alias_at_micros";

  public boolean isEmpty() {
    return name.isEmpty();
  }

  /// Whether an encoded [ItemExtra] may have an alias. This is much cheaper than decoding it.
  public static boolean mayBeIn(byte @Nullable [] extra) {
    return extra != null
        && new String(extra, StandardCharsets.ISO_8859_1).contains('"' + NAME + '"');
  }

  static ItemAlias read(JsonNode extra) {
    return extra.has(NAME)
        ? new ItemAlias(extra.path(NAME).asText(), extra.path(CREATED_AT).asLong())
        : NONE;
  }

  void write(ObjectNode extra) {
    if (!isEmpty()) {
      extra.put(NAME, name).put(CREATED_AT, createdAt);
    }
  }
}
