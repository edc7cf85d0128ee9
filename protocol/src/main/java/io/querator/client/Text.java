package io.querator.client;

/// What the API means by white space, blank and length of a text.
///
/// White space is the Unicode property White_Space, which is neither [Character#isWhitespace(char)]
/// (without U+0085 and U+00A0, but with U+001C to U+001F) nor what [String#strip()] removes.
public final class Text {
  private Text() {}

  /// Whether a character has the Unicode property White_Space. None of those is outside the basic
  /// plane.
  public static boolean isWhiteSpace(char c) {
    if (c < 0x80) {
      return c == ' ' || (c >= '\t' && c <= '\r');
    }
    return switch (c) {
      case 0x0085, 0x00A0, 0x1680, 0x2028, 0x2029, 0x202F, 0x205F, 0x3000 -> true;
      default -> c >= 0x2000 && c <= 0x200A;
    };
  }

  /// Whether a text is empty or contains only white space.
  public static boolean isBlank(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (!isWhiteSpace(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  public static boolean containsWhiteSpace(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isWhiteSpace(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  /// Removes leading and trailing white space.
  public static String trim(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isWhiteSpace(text.charAt(start))) {
      start++;
    }
    while (end > start && isWhiteSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  /// Whether a text contains U+0000, which some databases reject.
  public static boolean containsNul(String text) {
    return text.indexOf('\0') >= 0;
  }

  /// Returns the UTF-8 length of a text without encoding it. An unpaired surrogate counts as 3
  /// bytes, like U+FFFD.
  public static int utf8Bytes(String text) {
    int bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x800) {
        bytes += 2;
        if (Character.isHighSurrogate(c)
            && i + 1 < text.length()
            && Character.isLowSurrogate(text.charAt(i + 1))) {
          // A surrogate pair takes four bytes, and the fourth was already counted in the length.
          i++;
        }
      } else if (c >= 0x80) {
        bytes++;
      }
    }
    return bytes;
  }
}
