package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.chaos.report.Figures;
import io.querator.chaos.report.Report;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes run sagas, and jobs that are cancelled and redriven, while processes are killed.
final class JobsIT {
  private static final Path JAR = Path.of("../node/target/querator.jar");

  /// A plan of this length has exactly one fault.
  private static final Duration ONE_FAULT = Duration.ofSeconds(11);

  @BeforeAll
  static void providePrograms() {
    TestPrograms.provide();
  }

  @Test
  @Tag("faults")
  void keepsCancelsAndCheckpointsWhenTheDatabaseIsKilled() throws Exception {
    Figures figures = run(ONE_FAULT, 60, 30, FaultKind.KILL_DATABASE);

    assertThat(figures.faults()).isOne();
    assertThat(figures.jobs().cancelled()).isPositive();
  }

  @Test
  @Tag("soak")
  void settlesAThousandOrdersWhileWorkersNodesAndTheDatabaseAreKilled() throws Exception {
    Figures figures =
        run(
            Duration.ofMinutes(2),
            400,
            1_000,
            FaultKind.KILL_NODE,
            FaultKind.KILL_LEADER,
            FaultKind.KILL_DATABASE);

    assertThat(figures.coverage().unchecked()).isEmpty();
    assertThat(figures.sagas().workerKills()).isPositive();
  }

  private static Figures run(Duration time, int jobs, int sagas, FaultKind... faults)
      throws Exception {
    Options options =
        new Options(
            Storage.Own.POSTGRES,
            null,
            3,
            time,
            Long.getLong("seed", 1),
            List.of(faults),
            Path.of("target", "jobs", "sagas-" + sagas),
            new Jars(JAR, JAR),
            false,
            0,
            0,
            OrderRoute.DIRECT,
            false,
            0,
            0,
            jobs,
            sagas,
            0);

    Report report = ChaosRun.of(options, System.out::println);

    System.out.println(report.figures());
    assertThat(report.verdict().violations().stream().map(one -> one.rule() + ": " + one.text()))
        .as("see %s", report.page())
        .isEmpty();
    assertThat(report.figures().sagas().started()).isEqualTo(sagas);
    return report.figures();
  }
}
