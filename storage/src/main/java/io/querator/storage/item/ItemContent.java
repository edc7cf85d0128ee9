package io.querator.storage.item;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// The content that a producer supplied. Strings are valid Unicode without NUL. The arrays are not
/// copied, and must not be modified.
///
/// @param extra an encoded [ItemExtra], or null
public record ItemContent(
    String kind, String reference, String encoding, byte[] payload, byte @Nullable [] extra) {
  /// What an item's position, times and counts add to its size.
  public static final int FIXED_BYTES = 64;

  public ItemContent {
    requireNonNull(kind, "kind");
    requireNonNull(reference, "reference");
    requireNonNull(encoding, "encoding");
    requireNonNull(payload, "payload");
  }

  public ItemContent(String kind, String reference, String encoding, byte[] payload) {
    this(kind, reference, encoding, payload, null);
  }

  /// The size of the content: all of its fields, with texts in UTF-8, and [#FIXED_BYTES]. Every
  /// limit and budget counts items this way.
  public long sizeBytes() {
    return FIXED_BYTES
        + utf8Bytes(kind)
        + utf8Bytes(reference)
        + utf8Bytes(encoding)
        + payload.length
        + (extra == null ? 0 : extra.length);
  }

  public static long utf8Bytes(String text) {
    long bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
      }
    }
    return bytes;
  }

  /// Returns this content with `kept` as its `extra`.
  public ItemContent with(ItemExtra kept) {
    return new ItemContent(kind, reference, encoding, payload, kept.encode());
  }

  /// The same content after `move`.
  public ItemContent after(Move move) {
    ItemExtra noted = move.noted();
    return noted == null
        ? this
        : new ItemContent(kind, reference, encoding, payload, noted.addTo(extra));
  }
}
