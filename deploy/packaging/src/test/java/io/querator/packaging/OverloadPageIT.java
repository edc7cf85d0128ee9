package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the printed overload test in a fresh clone.
@Tag("measurement")
final class OverloadPageIT {
  private static final String PAGE = "docs/internals/chaos.md";

  @Test
  void theCommandsSucceed(@TempDir Path directory) throws IOException {
    try (Walkthrough reader = new Walkthrough(OverloadPageIT.class, PAGE, directory)) {
      reader.enterClone().typeRest();
    }
  }
}
