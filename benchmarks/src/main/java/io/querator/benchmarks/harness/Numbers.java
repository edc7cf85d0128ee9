package io.querator.benchmarks.harness;

import java.util.Locale;

/// Formats numbers in the same way in every locale.
public final class Numbers {
  private Numbers() {}

  public static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
