package io.querator.cli;

import io.querator.cli.bench.Bench;
import io.querator.cli.bench.BenchFlags;
import io.querator.cli.connection.TlsOptions;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.OutputArgument;
import io.querator.cli.shell.Shell;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `querator bench`, which runs [Bench].
@Command(
    name = "bench",
    description = {
      "benchmark this machine or a running cluster",
      "",
      "Produces, leases and completes items over HTTP. It reports the throughput, the latency of"
          + " calls, and the cost per item in the node and in the database. Without --url, it"
          + " starts a node with an embedded PostgreSQL in a temporary directory, and removes both"
          + " afterwards."
    },
    footer = {
      "",
      "In cycle mode without --rate, producers pause while the backlog exceeds four calls per"
          + " connection, so that the results describe a queue in balance. Nodes report their own"
          + " CPU time. The database's CPU time is available only on Linux, for a database on this"
          + " machine. If producers and consumers share the node's machine, they compete with it"
          + " for CPU time.",
      "",
      "In a checkout of the sources, ./querator also has the commands bench features, bench guard,"
          + " bench compare, bench scale, bench queues, bench simulate and bench micro."
    })
final class BenchCommand implements Callable<Integer> {
  @Mixin private final BenchFlags flags = new BenchFlags();
  @Mixin private final TlsOptions tls = new TlsOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      order = 100,
      description = "table, json or ndjson; with JSON, errors are JSON too")
  private String format = "table";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 200,
      description = "print this help")
  boolean help;

  private final Shell shell;

  BenchCommand(Shell shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws InterruptedException {
    OutputArgument argument = new OutputArgument(format, List.of());
    argument.checkForReport();
    Output output = argument.output(shell);
    shell.divertLog().accept(output::note);
    tls.makeDefault();
    return Bench.run(flags.options(), output);
  }
}
