package io.querator.sdk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// A language other than Java, and the folder of its SDK. Safe for use by many threads.
enum Toolchain {
  PYTHON(
      "python",
      "Python 3.15 with venv",
      "python3",
      "-c",
      "import sys, ensurepip; sys.exit(sys.version_info < (3, 15))"),
  TYPESCRIPT(
      "typescript",
      "Node.js 26 with npm",
      "sh",
      "-c",
      "command -v npm && node -e 'process.exit(+(parseInt(process.versions.node) < 26))'");

  private final Path folder;
  private final String needs;
  private final boolean present;
  private boolean installed;

  Toolchain(String folder, String needs, String... probe) {
    this.folder = Path.of("../../sdk", folder).toAbsolutePath().normalize();
    this.needs = needs;
    present = succeeds(probe);
  }

  private static boolean succeeds(String... probe) {
    try {
      return new ProcessBuilder(probe).start().onExit().join().exitValue() == 0;
    } catch (IOException e) {
      // there is no such program
      return false;
    }
  }

  boolean isPresent() {
    return present;
  }

  /// Skips the test if the language is missing.
  void assumePresent() {
    assumeTrue(present, "needs " + needs);
  }

  /// A file of the SDK, once that is installed. Skips the test if the language is missing.
  synchronized String file(String name) throws IOException, InterruptedException {
    assumePresent();
    if (!installed) {
      Script.run("install-" + this, Map.of(), folder.resolve("check").toString(), "install");
      installed = true;
    }
    return folder.resolve(name).toString();
  }

  /// Runs a step of the SDK's script `check`. Skips the test if the language is missing.
  void check(String step, Map<String, String> environment)
      throws IOException, InterruptedException {
    Script.run(step + "-" + this, environment, file("check"), step);
  }
}
