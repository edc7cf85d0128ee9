package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the printed chaos tests in a fresh clone, except the one of [OverloadPageIT].
@Tag("measurement")
final class ChaosPageIT {
  private static final String PAGE = "docs/internals/chaos.md";

  @Test
  void theCommandsSucceed(@TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(ChaosPageIT.class, PAGE, directory)) {
      reader.shell().assumeInstalled("micromamba");
      reader.enterClone().replace("/opt/", directory + "/").typeRest();
    }
  }
}
