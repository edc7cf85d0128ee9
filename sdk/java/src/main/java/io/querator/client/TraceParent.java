package io.querator.client;

import java.util.function.Supplier;

/// Adds the HTTP header `traceparent` (W3C Trace Context) to calls, so that a node can add its
/// spans to the caller's trace.
public final class TraceParent {
  /// The header's name, both in HTTP requests and in items.
  public static final String HEADER = "traceparent";

  private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "");

  private TraceParent() {}

  /// Runs `calls`, and adds the header to the API calls that it makes on this thread.
  ///
  /// @param value the header's value, or empty to send no header
  public static <T> T with(String value, Supplier<T> calls) {
    String outer = CURRENT.get();
    CURRENT.set(value);
    try {
      return calls.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /// Returns the header's value for this thread, or an empty string.
  static String current() {
    return CURRENT.get();
  }
}
