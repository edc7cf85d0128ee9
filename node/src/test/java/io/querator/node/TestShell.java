package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The shell of a user who has set up nothing.
final class TestShell {
  private TestShell() {}

  /// Makes `./querator` run this build.
  static void writeLauncher(Path home) throws IOException {
    Path launcher =
        Files.writeString(
            home.resolve("querator"),
            """
            #!/bin/sh
            exec '%s/bin/java' -XX:TieredStopAtLevel=1 '-XX:AOTCache=%2$s-cli.aot' '-Xlog:cds*=off' '-Xlog:aot*=off' --sun-misc-unsafe-memory-access=allow -jar '%2$s.jar' "$@"
            """
                .formatted(
                    System.getProperty("java.home"),
                    Path.of("target", "querator").toAbsolutePath()));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  /// @return the stdout of the script, which must succeed
  static String type(Path home, String script) throws IOException, InterruptedException {
    Path out = home.resolve("stdout");
    Path err = home.resolve("stderr");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script)
            .directory(home.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("QUERATOR_"));
    builder
        .environment()
        .putAll(Map.of("XDG_CONFIG_HOME", home + "/config", "TERM", "xterm", "SHELL", "/bin/sh"));
    Process shell = builder.start();
    if (!shell.waitFor(2, TimeUnit.MINUTES)) {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
    assertThat(shell.waitFor()).as(Files.readString(out) + Files.readString(err)).isZero();
    return Files.readString(out);
  }
}
