package io.querator.node.http;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// One element of an `Accept` header (RFC 9110 section 12.5.1).
///
/// @param type in lower case, such as `application/json` or `*/*`
/// @param weight the `q` value, where 0 means not acceptable
record MediaRange(String type, double weight) {
  private static final String WEIGHT = "q=";

  /// Parses all elements of the header, in order. The result is never empty.
  static List<MediaRange> list(String accept) {
    return Arrays.stream(accept.split(",", -1)).map(MediaRange::of).toList();
  }

  private static MediaRange of(String text) {
    String[] parts = text.toLowerCase(Locale.ROOT).split(";", -1);
    double weight = 1;
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].strip();

      if (parameter.startsWith(WEIGHT)) {
        weight = weight(parameter.substring(WEIGHT.length()));
      }
    }
    return new MediaRange(parts[0].strip(), weight);
  }

  private static double weight(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return 1; // A malformed weight is ignored.
    }
  }

  /// Whether this is a wildcard that matches every supported format.
  boolean isWild() {
    return type.isEmpty() || type.equals("*/*") || type.equals("application/*");
  }
}
