package io.querator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScriptsIT {
  @Test
  void passTheLinter(@TempDir Path directory) throws IOException {
    try (Shell shell = new Shell(directory)) {
      shell.assumeInstalled("shellcheck");

      shell.run(
          "cd \"$ROOT\"",
          "shellcheck $(grep -rlxE --exclude-dir=target '#!/(bin/|usr/bin/env ba)sh'"
              + " querator bin deploy .ci)");
    }
  }
}
