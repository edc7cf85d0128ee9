package io.querator.api;

import io.querator.client.Text;

/// Checks and helpers for the strings in requests.
public final class Texts {
  private Texts() {}

  /// @param field the field's name in the error message
  /// @throws ReplyException if the text contains U+0000, which some databases cannot store
  public static void checkNoNul(String field, String text) {
    if (Text.containsNul(text)) {
      throw Refusals.invalid(field + " is invalid; cannot contain a NUL character");
    }
  }

  /// Checks the string fields of an item.
  public static void checkItem(String kind, String reference, String encoding) {
    checkNoNul("kind", kind);
    checkNoNul("reference", reference);
    checkNoNul("encoding", encoding);
  }

  /// Truncates a text to at most `bytes` bytes of UTF-8, without splitting a code point.
  public static String beginning(String text, int bytes) {
    int end = 0;
    int taken = 0;
    while (end < text.length()) {
      int next = text.offsetByCodePoints(end, 1);
      taken += Text.utf8Bytes(text.substring(end, next));
      if (taken > bytes) {
        break;
      }
      end = next;
    }
    return text.substring(0, end);
  }

  /// Rejects a text that has a NUL character, or more than `bytesMax` bytes in UTF-8.
  public static void checkSize(String field, String text, int bytesMax) {
    checkNoNul(field, text);
    if (Text.utf8Bytes(text) > bytesMax) {
      throw Refusals.invalid(
          field + " is invalid; cannot be greater than '" + bytesMax + "' bytes");
    }
  }
}
