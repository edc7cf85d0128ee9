package io.querator.storage.item;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Bounds the stored lists of the queues in which a cancel must look for parts.
public final class PartQueues {
  /// In such a list, this means that parts may also be in other queues. No queue has this name.
  public static final String ANY = "~";

  private static final int LENGTH_MAX = 8_000;

  private PartQueues() {}

  /// Returns the distinct names. If they are too long together, [#ANY] replaces the last ones.
  public static List<String> bounded(Stream<String> names) {
    Set<String> kept = new LinkedHashSet<>();
    int length = 0;
    for (String name : names.distinct().toList()) {
      length += name.length() + 1;
      kept.add(length <= LENGTH_MAX ? name : ANY);
    }
    return List.copyOf(kept);
  }
}
