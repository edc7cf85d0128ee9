package io.querator.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/// Decodes header values. HTTP defines no encoding for them, and clients send both UTF-8 and ISO
/// 8859-1. The hashes of idempotency keys are stored, so the result for given bytes must not
/// change.
final class HeaderText {
  private HeaderText() {}

  /// Reads the bytes as UTF-8 if they are valid in that encoding, and otherwise as ISO 8859-1.
  ///
  /// @param raw has one character for each byte
  static String of(String raw) {
    if (isAscii(raw)) {
      return raw;
    }
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(raw.getBytes(ISO_8859_1))).toString();
    } catch (CharacterCodingException e) {
      return raw;
    }
  }

  private static boolean isAscii(String raw) {
    for (int i = 0; i < raw.length(); i++) {
      if (raw.charAt(i) > 0x7f) {
        return false;
      }
    }
    return true;
  }
}
