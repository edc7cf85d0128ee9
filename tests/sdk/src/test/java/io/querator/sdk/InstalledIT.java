package io.querator.sdk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.client.work.LocalNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The SDKs as dependencies of programs outside the checkout.
@Tag("long")
final class InstalledIT {
  @TempDir private static Path directory;
  @AutoClose private static LocalNode node;

  @BeforeAll
  static void startNode() throws Exception {
    node = LocalNode.start(Nodes.server(directory));
  }

  @Test
  void theReadmesRunWithTheInstalledPackages() throws Exception {
    assumeTrue(Sdk.PYTHON.isPresent() && Sdk.TYPESCRIPT.isPresent(), "needs Python and Node.js");

    Script.run(
        "check-install", Map.of("QUERATOR_URL", node.uri().toString()), "../../sdk/check-install");
  }
}
