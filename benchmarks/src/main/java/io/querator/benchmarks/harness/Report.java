package io.querator.benchmarks.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs the rounds of a benchmark, and collects their results as lines of `name: value`. A run
/// takes minutes, so each line is also shown as progress. Used by one thread.
public final class Report {
  private final Consumer<String> progress;
  private final List<String> facts = new ArrayList<>();

  public Report(Consumer<String> progress) {
    this.progress = progress;
  }

  public List<String> facts() {
    return List.copyOf(facts);
  }

  public void progress(String step) {
    progress.accept(step);
  }

  public void add(String fact) {
    facts.add(fact);
    progress.accept(fact);
  }

  public void rates(int rounds, Series... all) throws SQLException, InterruptedException {
    progress("measuring throughput");
    Series.alternate(rounds, all);
    for (Series series : all) {
      add(series.fact("%,.0f", "items/s"));
      series.ratiosWithinRounds().ifPresent(this::add);
    }
  }

  public void latencies(int samples, Series... all) throws SQLException, InterruptedException {
    progress("measuring latency");
    Series.alternate(samples, all);
    Stream.of(all).forEach(series -> add(series.fact("%,.2f", "ms")));
  }

  /// Runs the benchmark of an SDK against the node, and adds the lines that it prints.
  ///
  /// @param skipOption the option that skips this step, for the error message
  public void addOutput(ProcessBuilder script, URI node, String skipOption)
      throws IOException, InterruptedException {
    progress("running " + script.command().getFirst());
    script.environment().put("QUERATOR_URL", node.toString());
    Process process = script.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    process.inputReader(UTF_8).lines().forEach(this::add);
    if (process.waitFor() != 0) {
      throw new IOException(
          "%s failed; %s skips it".formatted(script.command().getFirst(), skipOption));
    }
  }

  /// Formats numbers in the same way in every locale.
  public static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
