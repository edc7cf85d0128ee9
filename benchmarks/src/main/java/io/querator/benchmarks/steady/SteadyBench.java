package io.querator.benchmarks.steady;

import io.querator.benchmarks.Storage;
import io.querator.benchmarks.harness.Calls;
import io.querator.benchmarks.harness.Report;
import io.querator.benchmarks.harness.Site;
import io.querator.benchmarks.harness.TemporaryNode;
import io.querator.benchmarks.sides.PostgresServer;
import io.querator.cli.process.ProcessTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs a [SteadyLoad], opens and ends the [LongTransaction], and reports each [Interval].
public final class SteadyBench {
  private final PostgresServer database;
  private final TemporaryNode node;
  private final SteadyLoad load;

  private SteadyBench(PostgresServer database, TemporaryNode node, SteadyLoad load) {
    this.database = database;
    this.node = node;
    this.load = load;
  }

  /// @param builtJar the packaged node of this checkout
  /// @return the settings, the lines of a Markdown table, and the number of failed calls
  public static List<String> run(SteadyFlags flags, Path builtJar, Consumer<String> progress)
      throws IOException, SQLException, InterruptedException {
    flags.check();
    Report report = new Report(progress);
    try (Site site = Site.open(Storage.POSTGRES, flags.node.directory(), progress);
        TemporaryNode node = site.startNode(flags.node.jar(builtJar), Map.of());
        Calls calls = Calls.to(node.uri(), true);
        SteadyLoad load = new SteadyLoad(flags, calls, progress)) {
      PostgresServer database = (PostgresServer) site.database();
      database.execute(
          "ALTER SYSTEM SET autovacuum_naptime = " + flags.vacuumEvery, "SELECT pg_reload_conf()");
      report.add(
          "database: %s, autovacuum_naptime=%ds".formatted(database.settings(), flags.vacuumEvery));
      report.add("load: " + load.description());
      new SteadyBench(database, node, load).measure(flags, report);
      report.add("failed calls: " + load.failures());
    }
    return report.facts();
  }

  private void measure(SteadyFlags flags, Report report) throws SQLException, InterruptedException {
    Interval.header().forEach(report::add);
    try (LongTransaction transaction = new LongTransaction(database)) {
      load.start();
      Interval.Reading before = read();
      long start = before.load().atNanos();
      for (int second = 1; second <= flags.seconds; second++) {
        transaction.setOpen(flags.holdsSnapshotAt(second - 1));
        TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
        if (second % flags.interval == 0 || second == flags.seconds) {
          Interval.Reading after = read();
          report.add(new Interval(second, transaction.holdsSnapshot(), before, after).row());
          before = after;
        }
      }
    }
  }

  private Interval.Reading read() throws SQLException {
    return new Interval.Reading(
        load.sample(),
        ProcessTimes.family(node.process().pid()).orElse(Duration.ZERO),
        database.cpu(),
        load.kept(),
        TableTotals.of(database));
  }
}
