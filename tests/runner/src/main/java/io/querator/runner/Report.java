package io.querator.runner;

import static java.util.stream.Collectors.toSet;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The end of a run's output: the logs of failed tests, the failures, and the count of tests.
final class Report {
  /// A CI system keeps only the end of the output, so all failures share this many lines.
  private static final int FAILURE_LINES = 50;

  private static final int FAILURES_WITH_LOGS = 10;
  private static final int SLOWEST_CLASSES = 20;
  private static final int LINE_LENGTH_MAX = 400;

  private final List<ClassResult> results = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private final Map<Stage, Duration> durations = new EnumMap<>(Stage.class);

  void add(ClassResult result) {
    results.add(result);
    failures.addAll(result.failures());
  }

  void add(Failure failure) {
    failures.add(failure);
  }

  /// Fails the run if one of the classes has no result, or if there is no result at all. Maven
  /// accepts a selection that matches nothing.
  void require(List<TestClass> classes) {
    Set<String> names =
        results.stream().map(result -> result.name().split("\\$", 2)[0]).collect(toSet());
    List<String> missing =
        classes.stream()
            .filter(test -> !names.contains(test.name()))
            .map(TestClass::simpleName)
            .toList();
    if (results.isEmpty()) {
      add(Failure.of("to run", "no test has a result"));
    } else if (!missing.isEmpty()) {
      add(Failure.of("to run " + missing.size() + " of the classes", String.join(" ", missing)));
    }
  }

  boolean hasPassed() {
    return failures.isEmpty();
  }

  void took(Stage stage, Duration duration) {
    durations.put(stage, duration);
  }

  void printTimes(PrintStream out) {
    out.println("Stages:");
    durations.forEach((stage, took) ->
        out.printf("%5d:%02d  %s%n", took.toMinutes(), took.toSecondsPart(), stage.label()));
    out.println("Slowest test classes:");
    results.stream()
        .sorted(Comparator.comparingDouble(ClassResult::seconds).reversed())
        .limit(SLOWEST_CLASSES)
        .forEach(one -> out.printf(Locale.ROOT, "%6.0f s  %s%n", one.seconds(), one.name()));
  }

  void print(PrintStream out) {
    List<String> lines = new ArrayList<>();
    for (ClassResult result : results) {
      result.inconclusive().forEach(line -> lines.add(result.name() + ": " + line));
    }
    for (Failure failure :
        failures.stream().filter(one -> !one.logs().isEmpty()).limit(FAILURES_WITH_LOGS).toList()) {
      lines.add("The end of the logs of " + failure.title() + ":");
      failure.logs().forEach(line -> lines.add("    " + line));
    }
    int linesEach = FAILURE_LINES / Math.max(1, failures.size());
    for (Failure failure : failures) {
      if (linesEach < 4) {
        lines.add("FAILED " + failure.title() + ": " + String.join(" ", failure.reason()));
      } else {
        lines.add("FAILED " + failure.title());
        shortened(failure.reason(), linesEach - 1).forEach(line -> lines.add("    " + line));
      }
    }
    for (String line : lines) {
      out.println(
          line.length() > LINE_LENGTH_MAX ? line.substring(0, LINE_LENGTH_MAX) + "..." : line);
    }
    out.printf(
        "%d passed, %d failed, %d skipped%n",
        results.stream().mapToInt(ClassResult::passed).sum(),
        failures.size(),
        results.stream().mapToInt(ClassResult::skipped).sum());
  }

  /// Leaves out the middle, because a program's output has its errors at the end.
  private static List<String> shortened(List<String> lines, int linesMax) {
    if (lines.size() <= linesMax) {
      return lines;
    }
    List<String> kept = new ArrayList<>(lines.subList(0, Math.max(2, linesMax / 3)));
    kept.add("...");
    kept.addAll(lines.subList(lines.size() - (linesMax - kept.size()), lines.size()));
    return kept;
  }
}
