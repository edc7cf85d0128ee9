package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.chaos.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Builds the [Options] of a chaos run with three nodes. By default, the run uses PostgreSQL and
/// the seed in `-Dseed`, and has only the workloads that the test asks for.
final class TestRun {
  /// A plan of this length has exactly one fault.
  static final Duration ONE_FAULT = Duration.ofSeconds(11);

  private static final Path JAR = Path.of("../node/target/querator.jar");

  private final Duration time;
  private final List<FaultKind> faults;
  private Storage storage = Storage.Own.POSTGRES;
  private long seed = Long.getLong("seed", 1);
  private int loadPercent;
  private int jobs;
  private int sagas;

  TestRun(Duration time, FaultKind... faults) {
    this.time = time;
    this.faults = List.of(faults);
  }

  /// Runs the chaos test, and judges it as [ChaosCommand#passing(String)] does.
  static Report passing(Options options) throws IOException, InterruptedException {
    Report report = ChaosRun.of(options, System.out::println);
    System.out.println(report.figures());
    report.inconclusiveLine().ifPresent(System.out::println);
    assertThat(report.verdict().violations().stream().map(one -> one.rule() + ": " + one.text()))
        .as("see %s", report.page())
        .isEmpty();
    return report;
  }

  TestRun storage(Storage storage) {
    this.storage = storage;
    return this;
  }

  TestRun seed(long seed) {
    this.seed = seed;
    return this;
  }

  TestRun loadPercent(int loadPercent) {
    this.loadPercent = loadPercent;
    return this;
  }

  TestRun jobs(int jobs) {
    this.jobs = jobs;
    return this;
  }

  TestRun sagas(int sagas) {
    this.sagas = sagas;
    return this;
  }

  Options reportingTo(Path report) {
    return new Options(
        storage,
        /* second= */ null,
        /* nodes= */ 3,
        time,
        seed,
        faults,
        report,
        new Jars(JAR, JAR),
        /* namespaces= */ false,
        loadPercent,
        /* orders= */ 0,
        OrderRoute.DIRECT,
        /* sqs= */ false,
        /* webhooks= */ 0,
        /* workflows= */ 0,
        jobs,
        sagas,
        /* deletions= */ 0,
        /* singleAttempts= */ 0);
  }
}
