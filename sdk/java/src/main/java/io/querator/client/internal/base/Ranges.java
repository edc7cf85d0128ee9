package io.querator.client.internal.base;

/// Checks that values are within their ranges.
public final class Ranges {
  private Ranges() {}

  /// @throws IllegalArgumentException if `value` is below `min` or above `max`
  public static <T extends Comparable<T>> T check(String name, T value, T min, T max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be from %s to %s, but is %s".formatted(name, min, max, value));
    }
    return value;
  }
}
