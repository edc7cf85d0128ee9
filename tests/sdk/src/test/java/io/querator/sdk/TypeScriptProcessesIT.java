package io.querator.sdk;

import io.querator.client.work.LocalNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the TypeScript SDK's slow tests, whose jobs hang, crash and block the event loop.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class TypeScriptProcessesIT {
  @Test
  void workersSurviveTheirJobs(@TempDir Path directory) throws Exception {
    String sdk = Toolchain.TYPESCRIPT.file(".");
    try (LocalNode node = LocalNode.start(Nodes.server(directory))) {
      Script.run(
          "typescript-processes",
          Map.of("QUERATOR_TEST_URL", node.uri().toString()),
          "npm",
          "--prefix",
          sdk,
          "run",
          "test:long");
    }
  }
}
