package io.querator.runner;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the stages of a plan, and keeps their logs and reports in `target/tests/PLAN`.
///
/// Those files are all the state that is needed to resume: Maven writes a report when a class has
/// ended, and a stage that has passed leaves a marker with the fingerprint of its sources.
final class Run {
  /// Starts a command. Its standard output and its standard error are read as one stream.
  interface Launcher {
    Process start(List<String> command) throws IOException;
  }

  private static final String PASSED = "passed";
  private static final String DURATION = "duration";
  private static final Pattern FAILED_TESTS =
      Pattern.compile("Tests run: .*(Failures|Errors): [1-9]|There was a timeout in the fork");

  private final Path root;
  private final Plan plan;
  private final Launcher launcher;
  private final PrintStream out;
  private final Path folder;
  private final Progress progress;

  /// Exists until the run has passed, and holds the fingerprint of its sources and arguments.
  private final Path unfinished;

  Run(Path root, Plan plan, Launcher launcher, PrintStream out) {
    this.root = root;
    this.plan = plan;
    this.launcher = launcher;
    this.out = out;
    folder = root.resolve("target/tests", plan.name());
    unfinished = folder.resolve("unfinished");
    progress = new Progress(out);
  }

  /// Deletes the results of the last run, unless that run is resumed.
  ///
  /// @param despiteChanges whether to resume a run that had another fingerprint
  void prepare(String fingerprint, boolean despiteChanges) throws IOException {
    if (plan.isThorough()
        && Files.exists(unfinished)
        && (despiteChanges || Files.readString(unfinished).equals(fingerprint))) {
      out.println("Resuming the last run. To start again, delete " + root.relativize(folder) + ".");
      if (!Files.readString(unfinished).equals(fingerprint)) {
        // The regular stage builds the changed sources for the later stages.
        Files.deleteIfExists(folder.resolve(Stage.REGULAR.label(), PASSED));
        Files.writeString(unfinished, fingerprint);
      }
      return;
    }
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    Files.createDirectories(folder);
    Files.writeString(unfinished, fingerprint);
  }

  /// Runs every stage, even after a failure, prints the report, and returns whether all passed.
  boolean execute(List<String> mavenOptions) throws IOException, InterruptedException {
    Report report = new Report();
    List<String> options = new ArrayList<>(mavenOptions);
    if (plan.isCi()) {
      Path adopted = adoptCoreResults();
      options.add("-Dsurefire.excludesFile=" + adopted);
      options.add("-Dfailsafe.excludesFile=" + adopted);
    }
    for (Stage stage : plan.stages()) {
      Path reports = Files.createDirectories(folder.resolve(stage.label()));
      run(stage, reports, options, report);
      results(reports).values().forEach(report::add);
      report.took(stage, duration(reports));
    }
    report.require(plan.classes().stream().filter(plan::expects).toList());
    progress.print("Finished. The logs are in " + root.relativize(folder) + ".");
    if (!plan.isCore()) {
      report.printTimes(out);
    }
    report.print(out);
    if (report.hasPassed()) {
      Files.delete(unfinished);
    }
    return report.hasPassed();
  }

  /// Copies the reports of the classes that the core has run completely on the same sources, and
  /// returns a file that tells Maven not to repeat them.
  private Path adoptCoreResults() throws IOException {
    Path core = folder.resolveSibling("core").resolve(Stage.CORE.label());
    List<String> excluded = new ArrayList<>(List.of("**/*$*")); // This is Maven's default.
    if (Files.exists(core.resolve(PASSED))
        && Files.mismatch(core.resolve(PASSED), unfinished) < 0) {
      Path copies = Files.createDirectories(folder.resolve(Stage.REGULAR.label(), "core"));
      Map<String, ClassResult> results = ClassResult.readAll(core, _ -> false);
      for (TestClass test : plan.classes()) {
        ClassResult result = results.get(test.name());
        if (test.isCoveredByCore()
            && !test.hasNestedClasses()
            && result != null
            && result.hasPassed()) {
          String report = "TEST-" + test.name() + ".xml";
          String plugin = test.isIntegrationTest() ? "failsafe" : "surefire";
          Files.copy(core.resolve(plugin + "-reports", report), copies.resolve(report));
          excluded.add(test.file());
        }
      }
    }
    progress.print((excluded.size() - 1) + " classes passed in the core, and are not repeated.");
    return Files.write(folder.resolve("passed-in-core.txt"), excluded);
  }

  private void run(Stage stage, Path reports, List<String> mavenOptions, Report report)
      throws IOException, InterruptedException {
    List<TestClass> open = open(stage, results(reports));
    List<String> options = new ArrayList<>(mavenOptions);
    options.add("-Dtest.reports=" + reports);
    Path passed = reports.resolve(PASSED);
    if (Files.exists(passed) || (open.isEmpty() && Stage.TAGGED.contains(stage))) {
      return;
    }

    Path log = reports.resolve("output.log");
    long startNanos = System.nanoTime();
    Process process = launcher.start(plan.command(stage, open, options));
    progress.print("Running the " + stage.label() + " tests.");
    try (BufferedReader lines = process.inputReader();
        PrintStream copy = new PrintStream(Files.newOutputStream(log))) {
      lines
          .lines()
          .forEach(line -> {
            copy.println(line);
            progress.follow(stage, line);
          });
    }
    int status = process.waitFor();
    Duration took = duration(reports).plusNanos(System.nanoTime() - startNanos);
    Files.writeString(reports.resolve(DURATION), took.toString());
    if (status != 0) {
      report.add(Failure.ofCommand(stage, status, log));
      return;
    }
    Map<String, ClassResult> results = results(reports);
    if (!results.values().stream().allMatch(ClassResult::hasPassed)) {
      return;
    }
    // Maven is told to continue after failed tests, so its exit status does not show them.
    if (FAILED_TESTS.matcher(Files.readString(log)).find()) {
      report.add(Failure.of("tests that are in no report", "see " + root.relativize(log)));
    } else if (open.stream()
        .filter(stage::mustRun)
        .allMatch(test -> results.containsKey(test.name()))) {
      Files.copy(unfinished, passed);
    }
  }

  /// Returns the time of the stage's commands that have ended, including those of earlier attempts.
  private static Duration duration(Path reports) throws IOException {
    Path file = reports.resolve(DURATION);
    return Files.exists(file) ? Duration.parse(Files.readString(file)) : Duration.ZERO;
  }

  /// Returns the stage's classes that have not passed yet. A class with nested classes runs again
  /// in any case, because its report can be written before all of them have ended.
  private List<TestClass> open(Stage stage, Map<String, ClassResult> results) {
    return plan.classes().stream()
        .filter(stage::mayRun)
        .filter(test -> {
          ClassResult result = results.get(test.name());
          return result == null || !result.hasPassed() || test.hasNestedClasses();
        })
        .toList();
  }

  private Map<String, ClassResult> results(Path reports) throws IOException {
    List<String> allowedSkips =
        Files.readAllLines(root.resolve(".ci/allowed-skips.txt")).stream()
            .filter(line -> line.matches("\\w+(#\\w+)?: \\S.*"))
            .map(line -> line.substring(0, line.indexOf(':')))
            .toList();
    return ClassResult.readAll(reports, test -> plan.isCore() || allowedSkips.contains(test));
  }
}
