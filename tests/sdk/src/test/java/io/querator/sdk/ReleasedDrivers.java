package io.querator.sdk;

import io.querator.release.LastRelease;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Builds the last release's drivers, each with its SDK of that release. Only the third-party
/// libraries are today's.
final class ReleasedDrivers {
  private final LastRelease release;
  private final Path sources;

  /// @param directory an empty directory for the release's sources
  ReleasedDrivers(Path directory) throws IOException, InterruptedException {
    release = LastRelease.of(Path.of("../.."));
    sources = directory;
    Script.run(
        "released-sources",
        Map.of("COMMIT", release.commit(), "TO", sources.toString()),
        "sh",
        "-ec",
        "git -C ../.. archive -o \"$TO/tar\" $COMMIT sdk tests/sdk; tar -xf \"$TO/tar\" -C \"$TO\"");
  }

  /// Returns the command of the driver. Skips the test if the language is missing.
  List<String> build(Sdk sdk) throws IOException, InterruptedException {
    return switch (sdk) {
      case PYTHON -> python();
      case TYPESCRIPT -> typeScript();
      case JAVA -> java();
      case PYTHON_ASYNC, PYTHON_PROCESSES, TYPESCRIPT_PROCESSES ->
          throw new IllegalArgumentException("there is no released driver for " + sdk);
    };
  }

  private List<String> python() throws IOException, InterruptedException {
    return List.of(
        "env",
        "PYTHONPATH=" + sources.resolve("sdk/python/src"),
        Toolchain.PYTHON.file(".venv/bin/python"),
        sources.resolve("sdk/python/tests/driver.py").toString());
  }

  private List<String> typeScript() throws IOException, InterruptedException {
    Path sdk = sources.resolve("sdk/typescript");
    Path modules = Path.of(Toolchain.TYPESCRIPT.file("node_modules"));
    Files.createSymbolicLink(sdk.resolve("node_modules"), modules);
    // A check of the types would take most of the time.
    Script.run(
        "released-typescript",
        Map.of("SDK", sdk.toString()),
        "sh",
        "-ec",
        "cd \"$SDK\"; node_modules/.bin/tsc --noCheck; node tools/build-commonjs.js");
    return List.of("node", sdk.resolve("test/driver.mjs").toString());
  }

  private List<String> java() throws IOException, InterruptedException {
    Path tests = sources.resolve("tests/sdk/src/test/java");
    String classes = sources.resolve("classes").toString();
    String client = LastRelease.client(release.jar()) + File.pathSeparator;
    Script.run(
        "released-java",
        Map.of("CLASSPATH", client + System.getProperty("java.class.path")),
        Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
        "-J-XX:TieredStopAtLevel=1",
        "-proc:none",
        "-parameters",
        "-Xprefer:source",
        "--source-path=" + tests,
        "-d",
        classes,
        tests.resolve("io/querator/sdk/JavaDriver.java").toString());
    List<String> command = new ArrayList<>(Sdk.JAVA.driver());
    command.set(
        command.indexOf("-cp") + 1, classes + File.pathSeparator + client + Sdk.classPath());
    return command;
  }
}
