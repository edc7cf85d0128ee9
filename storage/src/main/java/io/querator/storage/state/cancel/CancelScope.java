package io.querator.storage.state.cancel;

import io.querator.storage.catalog.NamePattern;
import java.util.List;

/// The queues in which the caller of a cancel had the permission to cancel.
///
/// @param everywhere whether the permission applies to all namespaces
/// @param namespaces the namespaces to which it applies otherwise
/// @param patterns the [NamePattern]s of the caller's key, or none for all names
public record CancelScope(boolean everywhere, List<String> namespaces, List<String> patterns) {
  public static final CancelScope ALL = new CancelScope(true, List.of(), List.of());
  public static final CancelScope NONE = new CancelScope(false, List.of(), List.of());

  /// With more text, a record could exceed its size limit.
  private static final int LENGTH_MAX = 6_000;

  public CancelScope {
    namespaces = List.copyOf(namespaces);
    patterns = List.copyOf(patterns);
  }

  /// Returns this scope if it can be stored, and otherwise a part of it that covers one of its
  /// queues.
  public CancelScope storable(String namespace, String queue) {
    if (String.join(",", namespaces).length() + String.join(",", patterns).length() <= LENGTH_MAX) {
      return this;
    }
    return new CancelScope(
        everywhere,
        List.of(namespace),
        patterns.stream().filter(text -> new NamePattern(text).matches(queue)).limit(1).toList());
  }

  public boolean covers(String namespace, String queue) {
    return (everywhere || namespaces.contains(namespace))
        && (patterns.isEmpty()
            || patterns.stream().anyMatch(text -> new NamePattern(text).matches(queue)));
  }
}
