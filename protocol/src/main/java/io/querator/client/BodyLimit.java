package io.querator.client;

import static java.util.Objects.requireNonNull;

/// The largest request body of a call.
///
/// @param bytes 1 or more
/// @param text the limit as error messages name it, such as `5.0MB`
public record BodyLimit(int bytes, String text) {
  public BodyLimit {
    if (bytes < 1) {
      throw new IllegalArgumentException("body limit < 1 byte: " + bytes);
    }
    requireNonNull(text, "text");
  }

  /// Creates a limit that is displayed in powers of 1000, such as `5.0MB`.
  public static BodyLimit decimal(int bytes) {
    return new BodyLimit(bytes, text(bytes, 1000, "kMG", "B"));
  }

  /// Creates a limit that is displayed in powers of 1024, such as `250.0KiB`.
  public static BodyLimit binary(int bytes) {
    return new BodyLimit(bytes, text(bytes, 1024, "KMG", "iB"));
  }

  private static String text(int bytes, int unit, String prefixes, String suffix) {
    if (bytes < unit) {
      return bytes + "B";
    }
    long divisor = unit;
    int power = 0;
    while (bytes / divisor >= unit) {
      divisor *= unit;
      power++;
    }
    // Avoid Formatter and BigDecimal: initializing either takes a tenth of a short program's run
    // time.
    long tenths = (bytes * 10L + divisor / 2) / divisor;
    return tenths / 10 + "." + tenths % 10 + prefixes.charAt(power) + suffix;
  }
}
