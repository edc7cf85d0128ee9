package io.querator.benchmarks.push;

import io.querator.cli.text.NumberArgument;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options of `querator bench push`.
@Command(
    customSynopsis = "querator bench push [-o table|json|ndjson] [options]",
    description = {
      "Measures the push delivery of a temporary node on PostgreSQL, to a web server in this process: its throughput compared with querator forward, its latency compared with a lease, "
          + "the throughput of one tenant beside 100 whose servers are down, and the commits of an idle queue."
    })
public final class PushFlags {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "rounds of each throughput test, 1 to 100; default 3")
  private String rounds = "3";

  @Option(
      names = "--items",
      paramLabel = "N",
      description = "items in a round, 1000 to 1000000; default 10000")
  private String items = "10000";

  @Option(
      names = "--samples",
      paramLabel = "N",
      description = "samples of each latency, 1 to 10000; default 100")
  private String samples = "100";

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "how long to load the node and forward before measuring, 0 to 3600; default 30")
  private String warmUp = "30";

  /// The checked values.
  record Options(int rounds, int items, int samples, Duration warmUp) {}

  Options options() {
    return new Options(
        NumberArgument.parse("--rounds", rounds, 1, 100),
        NumberArgument.parse("--items", items, 1_000, 1_000_000),
        NumberArgument.parse("--samples", samples, 1, 10_000),
        Duration.ofSeconds(NumberArgument.parse("--warm-up", warmUp, 0, 3_600)));
  }
}
