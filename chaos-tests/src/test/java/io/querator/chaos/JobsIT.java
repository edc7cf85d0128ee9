package io.querator.chaos;

import static io.querator.chaos.TestRun.ONE_FAULT;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.report.Figures;
import io.querator.chaos.report.Report;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes run sagas, and jobs that are cancelled and redriven, while processes are killed.
final class JobsIT {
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
        new TestRun(time, faults)
            .jobs(jobs)
            .sagas(sagas)
            .reportingTo(Path.of("target", "jobs", "sagas-" + sagas));

    Report report = TestRun.passing(options);

    assertThat(report.figures().sagas().started()).isEqualTo(sagas);
    return report.figures();
  }
}
