package io.querator.queue.model;

import org.jspecify.annotations.Nullable;

/// The number of items with each [Suspension].
public record SuspendedCounts(long parts, long signal, long sleep) {
  public static final SuspendedCounts NONE = new SuspendedCounts(0, 0, 0);

  public long total() {
    return parts + signal + sleep;
  }

  public SuspendedCounts plus(SuspendedCounts other) {
    return new SuspendedCounts(parts + other.parts, signal + other.signal, sleep + other.sleep);
  }

  /// @param kind null for items that are not suspended, which change nothing
  public SuspendedCounts plus(@Nullable Suspension kind, int items) {
    return switch (kind) {
      case null -> this;
      case PARTS -> new SuspendedCounts(parts + items, signal, sleep);
      case SIGNAL -> new SuspendedCounts(parts, signal + items, sleep);
      case SLEEP -> new SuspendedCounts(parts, signal, sleep + items);
    };
  }
}
