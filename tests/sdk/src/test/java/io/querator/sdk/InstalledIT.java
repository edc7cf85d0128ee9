package io.querator.sdk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.client.work.LocalNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The SDKs as dependencies of programs outside the checkout.
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
final class InstalledIT {
  @TempDir private Path directory;

  @Test
  void thePythonReadmeRunsWithTheInstalledPackage() throws Exception {
    assumeTrue(Sdk.PYTHON.isPresent(), "needs Python");
    checkInstall("python");
  }

  @Test
  void theTypeScriptReadmeRunsWithTheInstalledPackage() throws Exception {
    assumeTrue(Sdk.TYPESCRIPT.isPresent(), "needs Node.js");
    checkInstall("typescript");
  }

  @Test
  void theJavaReadmeRunsWithTheMavenArtifact() throws Exception {
    checkInstall("java");
  }

  /// Each language gets its own node, because the programs use the same queues.
  private void checkInstall(String language) throws Exception {
    try (LocalNode node = LocalNode.start(Nodes.server(directory))) {
      Script.run(
          "check-install-" + language,
          Nodes.withJava(Map.of("QUERATOR_URL", node.uri().toString())),
          "../../sdk/check-install",
          language);
    }
  }
}
