package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the commands of the benchmarks' README in a fresh clone.
@Tag("measurement")
@Isolated
final class BenchmarksPageIT {
  private static final String PAGE = "benchmarks/README.md";

  @Test
  void theCommandsSucceed(@TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(BenchmarksPageIT.class, PAGE, directory)) {
      reader.shell().assumeInstalled("rabbitmq-server", "redis-server");
      // The comparison across a network needs a newer Node.js than the SDK does.
      String bin = System.getenv().getOrDefault("QUERATOR_TEST_NODEJS_BIN", "");
      if (!bin.isEmpty()) {
        reader.shell().run("export PATH='" + bin + "':$PATH");
      }
      reader.enterClone().typeRest();
    }
  }
}
