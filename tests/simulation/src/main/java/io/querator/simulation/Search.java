package io.querator.simulation;

import static java.util.Objects.requireNonNullElse;

import io.querator.chaos.workload.Tasks;
import io.querator.simulation.rewrite.Folders;
import io.querator.simulation.scenario.SeedResult;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Runs one seed or many, and prints their results.
final class Search {
  private static final int VIOLATIONS_SHOWN = 5;
  private static final double SECONDS_PER_HOUR = 3_600;
  private static final double MILLIS_PER_MINUTE = 60_000;

  private final Flags flags;
  private final SeedRunner runner;
  private final PrintStream out;
  private final long firstSeed;
  private final long startNanos = System.nanoTime();

  // These are guarded by this.
  private final List<Long> failed = new ArrayList<>();
  private long started;
  private long simulatedSeconds;
  private long processorMillis;

  Search(Flags flags, long firstSeed, SeedRunner runner, PrintStream out) {
    this.flags = flags;
    this.firstSeed = firstSeed;
    this.runner = runner;
    this.out = out;
  }

  /// Returns whether all seeds have passed.
  boolean run() throws InterruptedException {
    try (Tasks tasks = new Tasks()) {
      for (int i = 0; i < flags.parallel; i++) {
        tasks.start(this::work);
      }
      tasks.finish();
    }
    if (flags.isSearch()) {
      out.printf(
          Locale.ROOT,
          "%d seeds from %d, %.1f simulated hours, %.1f processor minutes; failed: %s%n",
          started,
          firstSeed,
          simulatedSeconds / SECONDS_PER_HOUR,
          processorMillis / MILLIS_PER_MINUTE,
          failed.isEmpty() ? "none" : failed);
    }
    return failed.isEmpty();
  }

  private void work() throws IOException, InterruptedException {
    for (OptionalLong seed = next(); seed.isPresent(); seed = next()) {
      report(seed.getAsLong(), runner.run(seed.getAsLong()));
    }
  }

  private synchronized OptionalLong next() {
    long seeds = requireNonNullElse(flags.seeds, flags.isSearch() ? Integer.MAX_VALUE : 1);
    long minutes = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNanos);
    boolean isOver =
        started >= seeds
            || (flags.minutes != null && minutes >= flags.minutes)
            || (!failed.isEmpty() && !flags.keepsGoing);
    return isOver ? OptionalLong.empty() : OptionalLong.of(firstSeed + started++);
  }

  private synchronized void report(long seed, SeedResult result) throws IOException {
    simulatedSeconds += result.simulatedSeconds();
    processorMillis += result.processorMillis();
    List<String> violations = result.violations();
    violations.stream().limit(VIOLATIONS_SHOWN).forEach(out::println);
    if (!violations.isEmpty()) {
      failed.add(seed);
      out.println("replay: " + flags.replayCommand(seed));
    }
    if (violations.isEmpty() && flags.isSearch()) {
      Folders.delete(runner.folder(seed));
    } else {
      out.println("log: " + runner.folder(seed).resolve("log"));
    }
    out.printf(
        "seed %d: %d violations, %d simulated seconds, %d steps, trace %s%n",
        seed, violations.size(), result.simulatedSeconds(), result.steps(), result.trace());
  }
}
