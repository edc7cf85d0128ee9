package io.querator.api.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;

/// What is probably wrong with a body that is no JSON: what shells, editors and other notations
/// make of it.
final class SyntaxHints {
  private static final String EXAMPLE = "{\"queue_name\": \"email-queue\"}";

  private static final String UTF16 =
      "the body is in UTF-16, as some shells write files: send UTF-8";

  private SyntaxHints() {}

  static Hint of(byte[] body, int length, JsonProcessingException e) {
    if (e instanceof JsonEOFException) {
      return new Hint("", "the body ends too early", EXAMPLE);
    }
    long at = e.getLocation() == null ? length : e.getLocation().getByteOffset();
    return new Hint("", advice(body, length, (int) Math.clamp(at, 0, length)), EXAMPLE);
  }

  static Hint empty() {
    return new Hint("", "the body is empty", EXAMPLE);
  }

  static Hint noObject() {
    return new Hint("", "the body is one object, in braces", EXAMPLE);
  }

  /// @param at where reading stopped, from 0
  private static String advice(byte[] body, int length, int at) {
    int last = at - 1;
    while (last >= 0 && body[last] <= ' ' && body[last] >= 0) {
      last--;
    }
    int found = at < length ? body[at] : -1;
    if (isUtf16(body, length)) {
      return UTF16;
    }
    if (last >= 0 && body[last] == ',' && (found == '}' || found == ']')) {
      return "no comma may stand before the closing bracket";
    }
    if (found == '/' || found == '#') {
      return "JSON has no comments";
    }
    if (found == '\'' || found < 0 || Character.isLetter(found)) {
      return "names and texts stand in plain double quotes; where a shell takes them away, send a"
          + " file (curl --data-binary @file)";
    }
    return "";
  }

  /// For a body that is no UTF-8.
  static Hint encoding(byte[] body, int length) {
    return new Hint(
        "", isUtf16(body, length) ? UTF16 : "the body is in another encoding: send UTF-8", "");
  }

  private static boolean isUtf16(byte[] body, int length) {
    return length > 1 && (body[0] == 0 || body[1] == 0 || (body[0] & body[1] & 0xfe) == 0xfe);
  }
}
