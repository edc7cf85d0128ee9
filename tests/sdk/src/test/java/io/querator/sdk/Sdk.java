package io.querator.sdk;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What each scenario is run with.
enum Sdk {
  PYTHON,
  PYTHON_ASYNC,
  PYTHON_PROCESSES,
  TYPESCRIPT,
  TYPESCRIPT_PROCESSES,
  JAVA;

  /// What a user of the Java client has on the class path.
  private static final Pattern OF_THE_CLIENT =
      Pattern.compile(
          "/(tests/sdk|sdk/java|protocol)/target/|querator-(client|protocol)|protobuf-java"
              + "|/(jackson-|httpcore5-\\d|commons-io-)[^/]*$|opentelemetry");

  static List<Sdk> inOneProcess() {
    return Stream.of(values()).filter(sdk -> !sdk.hasProcesses()).toList();
  }

  /// Whether its worker runs the handlers in child processes.
  boolean hasProcesses() {
    return name().endsWith("_PROCESSES");
  }

  boolean isPresent() {
    return switch (this) {
      case PYTHON, PYTHON_ASYNC, PYTHON_PROCESSES -> Toolchain.PYTHON.isPresent();
      case TYPESCRIPT, TYPESCRIPT_PROCESSES -> Toolchain.TYPESCRIPT.isPresent();
      case JAVA -> true;
    };
  }

  /// The command of its driver. Skips the test if the language is missing.
  List<String> driver() throws IOException, InterruptedException {
    return switch (this) {
      case PYTHON ->
          List.of(
              Toolchain.PYTHON.file(".venv/bin/python"), Toolchain.PYTHON.file("tests/driver.py"));
      case PYTHON_ASYNC ->
          Stream.concat(Stream.of("env", "DRIVER_ASYNC=1"), PYTHON.driver().stream()).toList();
      case PYTHON_PROCESSES ->
          Stream.concat(Stream.of("env", "DRIVER_PROCESSES=1"), PYTHON.driver().stream()).toList();
      case TYPESCRIPT -> List.of("node", Toolchain.TYPESCRIPT.file("test/driver.mjs"));
      case TYPESCRIPT_PROCESSES ->
          Stream.concat(Stream.of("env", "DRIVER_PROCESSES=1"), TYPESCRIPT.driver().stream())
              .toList();
      case JAVA ->
          Stream.concat(
                  Nodes.java().stream(), Stream.of("-cp", classPath(), JavaDriver.class.getName()))
              .toList();
    };
  }

  static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(OF_THE_CLIENT.asPredicate())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
