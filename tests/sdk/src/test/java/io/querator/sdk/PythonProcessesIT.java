package io.querator.sdk;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the Python SDK's slow tests, most of which kill a worker's child processes.
///
/// One of them runs the command in `docs/guides/sdks.md`.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class PythonProcessesIT {
  @Test
  void passesItsLongTests(@TempDir Path directory) throws Exception {
    Toolchain.PYTHON.check("long", Map.of("QUERATOR_COMMAND", Nodes.command(directory)));
  }
}
