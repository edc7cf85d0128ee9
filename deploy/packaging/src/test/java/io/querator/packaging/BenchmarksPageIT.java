package io.querator.packaging;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the commands of the benchmarks' README in a fresh clone.
@Tag("measurement")
@Isolated
final class BenchmarksPageIT extends MeasuredPageFixture {
  @Override
  String page() {
    return "benchmarks/README.md";
  }
}
