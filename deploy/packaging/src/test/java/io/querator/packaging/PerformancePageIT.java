package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the benchmarks of the manual's performance page in a fresh clone.
@Tag("measurement")
@Isolated
final class PerformancePageIT {
  private static final String PAGE = "docs/operations/performance.md";

  @Test
  void theCommandsSucceed(@TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(PerformancePageIT.class, PAGE, directory)) {
      reader.shell().assumeInstalled("rabbitmq-server", "redis-server");
      reader.enterClone().typeRest();
    }
  }
}
