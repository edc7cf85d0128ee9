package io.querator.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

/// Percent-encodes text for the values of HTTP headers.
final class HeaderText {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private HeaderText() {}

  /// Encodes `%`, and everything but printable ASCII.
  ///
  /// @param others further characters to encode
  static String encode(String value, String others) {
    StringBuilder text = new StringBuilder();
    for (byte b : value.getBytes(UTF_8)) {
      if (b < ' ' || b > '~' || b == '%' || others.indexOf(b) >= 0) {
        text.append('%').append(HEX.toHexDigits(b));
      } else {
        text.append((char) b);
      }
    }
    return text.toString();
  }
}
