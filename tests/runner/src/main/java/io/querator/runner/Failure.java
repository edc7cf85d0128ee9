package io.querator.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A failed test or command.
///
/// @param reason the message, and the place in the test
/// @param logs the end of what the test and its servers have logged
record Failure(String title, List<String> reason, List<String> logs) {
  private static final int TAIL_LINES = 30;

  static Failure of(String title, String reason) {
    return new Failure(title, List.of(reason), List.of());
  }

  static Failure ofCommand(Stage stage, int status, Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    // Maven reports what stopped the build after this line.
    List<String> errors =
        lines.stream()
            .dropWhile(line -> !line.contains("BUILD FAILURE"))
            .filter(line -> line.startsWith("[ERROR]"))
            .toList();
    return new Failure(
        "the command of the " + stage.label() + " tests, with status " + status,
        errors.isEmpty() ? tail(lines) : errors,
        List.of());
  }

  static List<String> tail(List<String> lines) {
    return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
  }
}
