package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs the printed chaos tests that no other class claims, in a fresh clone.
@Tag("measurement")
@Isolated
final class ChaosPageIT {
  private static final String PAGE = "docs/internals/chaos.md";

  /// A failed run is hard to repeat, so its report and logs are kept.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void theCommandsSucceed() throws IOException {
    try (Walkthrough reader = new Walkthrough(ChaosPageIT.class, PAGE, directory)) {
      reader.shell().assumeInstalled("micromamba");
      reader.enterClone().replace("/opt/", directory + "/").typeRest();
    }
  }
}
