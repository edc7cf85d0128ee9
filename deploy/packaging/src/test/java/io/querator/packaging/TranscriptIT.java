package io.querator.packaging;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The manual's first worker, on the launcher and the trimmed runtime that all packages have.
@Tag("long")
final class TranscriptIT {
  @Test
  void getsEveryItemDone(@TempDir Path directory) throws IOException {
    try (Shell shell = new Shell(directory)) {
      shell.registerLog("node", "node.log");
      shell.run(
          "\"$ROOT/deploy/packaging/assemble\" 'my programs'",
          "mkdir bin && ln -s '../my programs/bin/querator' bin",
          "unset JAVA_HOME",
          "export PATH=\"$PWD/bin:$PATH\" HOME=\"$PWD\" QUERATOR_LISTEN=127.0.0.1:"
              + TestPorts.reserve(),
          "export QUERATOR_ENDPOINT=http://$QUERATOR_LISTEN");

      Transcript.type("Your first worker", shell);
    }
  }
}
