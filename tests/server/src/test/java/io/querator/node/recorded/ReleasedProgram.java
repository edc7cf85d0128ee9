package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.release.LastRelease;
import io.querator.storage.TestDirectories;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a class of these tests in a process that has a release's classes in place of today's.
final class ReleasedProgram {
  private ReleasedProgram() {}

  static void runWithClient(Release release, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    run(LastRelease.client(release.jar()), main, arguments);
  }

  static void runWithNode(Release release, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    assertThat(release.jar()).exists();
    run(release.jar().toString(), main, arguments);
  }

  private static void run(String classPath, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // The manifest of a node opens these packages for the serializer of Raft.
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                "-cp",
                classPath + File.pathSeparator + System.getProperty("java.class.path"),
                main.getName()));
    command.addAll(List.of(arguments));
    Path log = TestDirectories.create("released").resolve("log");
    Process program =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!program.waitFor(2, TimeUnit.MINUTES)) {
      program.destroyForcibly();
    }
    assertThat(program.waitFor()).as(Files.readString(log)).isZero();
  }
}
