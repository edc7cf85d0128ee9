package io.querator.chaos;

import static io.querator.chaos.TestRun.ONE_FAULT;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.check.Rule;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.report.Report;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes work on PostgreSQL while a table is locked and its owner is killed.
@Tag("faults")
final class MistakesIT {
  private static final int LOAD_PERCENT = 5;

  @Test
  void diagnosesALockedTableAndServesTheOtherPartitions() throws Exception {
    TestPrograms.provide();
    Options options =
        new TestRun(ONE_FAULT, FaultKind.LOCK_TABLE)
            .seed(1)
            .loadPercent(LOAD_PERCENT)
            .reportingTo(Path.of("target", "mistakes"));

    Report report = TestRun.passing(options);

    assertThat(report.figures().operationsCoverage().unchecked())
        .containsOnly(
            Rule.A_NEW_PASSWORD_IS_USED,
            Rule.A_CLOCK_JUMP_IS_FOLLOWED,
            Rule.A_BROKEN_FAILOVER_IS_REPORTED,
            Rule.A_BROKEN_NODE_IS_NAMED,
            Rule.A_CLAIMED_FAILOVER_WORKS,
            Rule.A_REPAIRED_CLUSTER_FAILS_OVER);
  }
}
