package io.querator.connectors.sqs;

/// The characters that SQS allows in a message, which are those of XML 1.0.
final class MessageText {
  static final String ALLOWED =
      "#x9 | #xA | #xD | #x20 to #xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF";

  private MessageText() {}

  static boolean isAllowed(int character) {
    if (character < ' ') {
      return character == '\t' || character == '\n' || character == '\r';
    }
    return character < 0xD800 || (character >= 0xE000 && character <= 0xFFFD) || character > 0xFFFF;
  }

  /// @param lengthMax in code points
  static boolean isValid(String text, int lengthMax) {
    return text.codePointCount(0, text.length()) <= lengthMax && isValid(text);
  }

  static boolean isValid(String text) {
    for (int i = 0; i < text.length(); ) {
      int character = text.codePointAt(i);
      if (!isAllowed(character)) {
        return false;
      }
      i += Character.charCount(character);
    }
    return true;
  }
}
