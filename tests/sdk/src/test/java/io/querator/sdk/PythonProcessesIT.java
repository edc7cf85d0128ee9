package io.querator.sdk;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the Python SDK's slow tests, most of which kill a worker's child processes.
///
/// One of them runs the command in `docs/guides/sdks.md`.
@Tag("long")
final class PythonProcessesIT {
  @Test
  void passesItsLongTests(@TempDir Path directory) throws Exception {
    Toolchain.PYTHON.check("long", Map.of("QUERATOR_COMMAND", Nodes.command(directory)));
  }
}
