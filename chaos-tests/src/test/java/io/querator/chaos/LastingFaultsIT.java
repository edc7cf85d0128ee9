package io.querator.chaos;

import static io.querator.chaos.TestRun.ONE_FAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.chaos.check.Rule;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.report.Report;
import io.querator.fault.SlowDisk;
import io.querator.fault.SmallDisk;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three nodes work on PostgreSQL during one lasting fault. `-Dseed=N` chooses other victims and
/// other seed lists.
@Tag("soak")
final class LastingFaultsIT {
  private static final int LOAD_PERCENT = 5;

  static Stream<FaultKind> faults() {
    return FaultKind.all().stream().filter(FaultKind::isLasting);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void reportsTheFaultAndFailsOverAfterItsRepair(FaultKind fault) throws Exception {
    assertSurvives(fault);
  }

  static void assertSurvives(FaultKind fault) throws Exception {
    assumeTrue(fault != FaultKind.FILL_RAFT_DISK || SmallDisk.canMount(), "needs Linux and root");
    assumeTrue(fault != FaultKind.SLOW_DISK || SlowDisk.isAvailable(), "needs Linux and cc");
    TestPrograms.provide();
    Options options =
        new TestRun(ONE_FAULT, fault)
            .loadPercent(LOAD_PERCENT)
            .reportingTo(Path.of("target", "lasting", fault.text()));

    Report report = TestRun.passing(options);

    assertThat(report.figures().operationsCoverage().unchecked())
        .doesNotContain(Rule.A_REPAIRED_CLUSTER_FAILS_OVER, ruleAboutTheFault(fault));
  }

  private static Rule ruleAboutTheFault(FaultKind fault) {
    return switch (fault) {
      case LOSE_FOLDERS -> Rule.A_BROKEN_FAILOVER_IS_REPORTED;
      case RETURN_OLD_PROCESS -> Rule.A_REPLACED_PROCESS_STAYS_OUT;
      case BLOCK_LOG, CHANGE_SEEDS, ROLL_SEEDS -> Rule.A_HEALED_CLUSTER_IS_QUIET;
      default -> Rule.A_BROKEN_NODE_IS_NAMED;
    };
  }
}
