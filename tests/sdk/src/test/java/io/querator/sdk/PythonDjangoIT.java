package io.querator.sdk;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Runs the tests in `sdk/python/tests/django_tasks`.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class PythonDjangoIT {
  @Test
  @ResourceLock("sdk/python/tests")
  void theDjangoBackendPassesItsTypeCheckAndTests(@TempDir Path directory) throws Exception {
    Toolchain.PYTHON.assumePresent();

    Toolchain.PYTHON.check("django", Map.of("QUERATOR_COMMAND", Nodes.command(directory)));
  }
}
