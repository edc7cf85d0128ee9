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
import org.junit.jupiter.api.parallel.ResourceLock;

/// Installs the Python SDK outside the checkout, and runs the Django and FastAPI examples in
/// gunicorn, uWSGI and uvicorn. The tests themselves are in `sdk/python/tests/hosts`.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class PythonHostsIT {
  /// The check copies the folder in which [PythonDjangoIT] writes bytecode.
  @Test
  @ResourceLock("sdk/python/tests")
  void theInstalledPackageWorksInApplicationServers(@TempDir Path directory) throws Exception {
    Toolchain.PYTHON.assumePresent();

    try (LocalNode node = LocalNode.start(Nodes.server(directory))) {
      Toolchain.PYTHON.check("hosts", Map.of("QUERATOR_TEST_URL", node.uri().toString()));
    }
  }
}
