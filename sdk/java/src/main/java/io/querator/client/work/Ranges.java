package io.querator.client.work;

/// Checks that values are within their ranges.
final class Ranges {
  private Ranges() {}

  /// @throws IllegalArgumentException if `value` is below `min` or above `max`
  static <T extends Comparable<T>> T check(String name, T value, T min, T max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be from %s to %s, but is %s".formatted(name, min, max, value));
    }
    return value;
  }
}
