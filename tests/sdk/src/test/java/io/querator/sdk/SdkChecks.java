package io.querator.sdk;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the linters, type checkers and tests of an SDK that Maven does not build.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(Nodes.Shared.class)
abstract class SdkChecks {
  private final Toolchain toolchain;

  SdkChecks(Toolchain toolchain) {
    this.toolchain = toolchain;
  }

  /// `.ci/run` runs the linters itself, while the Java build leaves a processor idle.
  @Test
  @Tag("long")
  void passesItsLinters() throws Exception {
    toolchain.check("lint", Map.of());
  }

  @Test
  void passesItsOwnTests(Nodes nodes, @TempDir Path directory) throws Exception {
    toolchain.check(
        "test",
        Map.of(
            "QUERATOR_TEST_URL",
            nodes.uri("n1").toString(),
            "QUERATOR_COMMAND",
            Nodes.command(directory)));
  }
}
