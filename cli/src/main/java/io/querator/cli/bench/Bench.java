package io.querator.cli.bench;

import io.querator.cli.bench.Options.Target;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.client.QueratorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/// Measures nodes and prints the results. Progress goes to the standard error.
public final class Bench {
  private Bench() {}

  /// @return the exit status of the process
  public static int run(Options options, Output output) throws InterruptedException {
    try {
      measure(options, output);
      return ExitStatus.OK;
    } catch (BenchException e) {
      return output.error(CommandFailure.withLog(String.valueOf(e.getMessage())));
    } catch (QueratorException e) {
      return output.error(new CommandFailure(ExitStatus.FAILED, String.valueOf(e.getMessage())));
    }
  }

  private static void measure(Options options, Output output) throws InterruptedException {
    Report report;
    try (Subject subject = open(options.target(), output);
        Measurements measurements = new Measurements(subject, output::note)) {
      List<String> facts = facts(subject, options);
      report = new Report(facts, measurements.run(options));
    }
    output.report(report.text(), Json.document(report.json()).orElseThrow());
    Path json = options.json();
    if (json != null) {
      write(json, report.json());
    }
    Path svg = options.svg();
    if (svg != null) {
      write(svg, Plot.of(report.figures()));
    }
  }

  private static Subject open(Target target, Output output) throws InterruptedException {
    return target.urls().isEmpty()
        ? OwnNode.start(target, output::note)
        : new RunningNodes(target.urls(), target.database());
  }

  private static List<String> facts(Subject subject, Options options) {
    List<String> facts = new ArrayList<>();
    facts.add("time: " + Instant.now().truncatedTo(ChronoUnit.SECONDS));
    facts.addAll(subject.description());
    facts.add(
        "durability: "
            + subject
                .database()
                .map(Database::durability)
                .orElse("unknown, since the database is not asked; see --database"));
    facts.add("load: " + options.shape().text());
    facts.add(
        "timing: %d s of warm-up, %d s measured for each batch size"
            .formatted(
                options.timing().warmUp().toSeconds(), options.timing().measured().toSeconds()));
    facts.add(
        "machine: %d processors, %s %s, Java %s"
            .formatted(
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Runtime.version()));
    return facts;
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new BenchException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
