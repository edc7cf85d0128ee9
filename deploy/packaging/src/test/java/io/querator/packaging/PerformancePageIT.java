package io.querator.packaging;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the benchmarks of the manual's performance page in a fresh clone.
@Tag("measurement")
@Isolated
final class PerformancePageIT extends MeasuredPageFixture {
  @Override
  String page() {
    return "docs/operations/performance.md";
  }
}
