package io.querator.service.finding;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// Collects the current problems of one node for `querator doctor`, `querator top` and the
/// dashboard. Thread-safe.
///
/// A component registers a source once. The source is asked whenever an operator looks, so a
/// finding disappears as soon as the source no longer returns it.
public final class Findings {
  private static final int PER_SOURCE_MAX = 1_000;

  private final List<Supplier<List<Finding>>> sources = new CopyOnWriteArrayList<>();

  /// @param source answers from memory without blocking, on any thread
  public void add(Supplier<List<Finding>> source) {
    sources.add(source);
  }

  /// Returns up to 1,000 findings of each source, the critical ones first.
  public List<Finding> current() {
    return sources.stream()
        .flatMap(source -> source.get().stream().limit(PER_SOURCE_MAX))
        .sorted(Comparator.comparing(finding -> !finding.critical()))
        .toList();
  }
}
