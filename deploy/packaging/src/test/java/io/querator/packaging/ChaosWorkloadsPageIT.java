package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the printed chaos tests of single workloads in a fresh clone.
@Tag("measurement")
@Isolated
final class ChaosWorkloadsPageIT {
  private static final String PAGE = "docs/internals/chaos.md";

  /// A failed run is hard to repeat, so its report and logs are kept.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void theCommandsSucceed() throws IOException {
    try (Walkthrough reader = new Walkthrough(ChaosWorkloadsPageIT.class, PAGE, directory)) {
      reader.enterClone().typeRest();
    }
  }
}
