package io.querator.chaos.check;

import static io.querator.chaos.check.WrittenHistory.span;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Diagnosis;
import io.querator.chaos.history.Diagnosis.Alert;
import io.querator.chaos.history.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In these histories, `doctor` asks n1 from second 40 to second 42.
final class FailoverRulesTest {
  private static final List<String> SEEDS = List.of("n1", "n2", "n3");
  private static final List<String> ONLY_N1 = List.of("n1");

  private final WrittenHistory written = new WrittenHistory();

  @Test
  void findsSilenceWhileAMajorityIsDown() {
    fault("lose-folders", "n2 n3", 20, 42);
    diagnose(0, ONLY_N1);

    assertThat(written.broken()).containsExactly(Rule.A_BROKEN_FAILOVER_IS_REPORTED);
  }

  @Test
  void addsUpDifferentFaultsToAMajority() {
    fault("kill-node", "n2", 0, 50);
    diagnose(0, ONLY_N1);
    assertThat(written.broken()).isEmpty();

    fault("isolate-node", "n3", 0, 50);

    assertThat(written.broken()).containsExactly(Rule.A_BROKEN_FAILOVER_IS_REPORTED);
  }

  @Test
  void findsSilenceWhileAHungNodeKeepsItsPartitions() {
    fault("hang-service", "n2", 0, 50);
    diagnose(0, SEEDS);

    assertThat(written.broken())
        .containsExactly(Rule.A_BROKEN_FAILOVER_IS_REPORTED, Rule.A_BROKEN_NODE_IS_NAMED);
  }

  @Test
  void acceptsAWarningOnlyIfItIsAboutTheCluster() {
    fault("pause-node", "n2", 0, 50);
    diagnose(0, SEEDS, new Alert("problem", "seed_missing", ""));
    assertThat(written.broken()).isEmpty();

    diagnose(
        1,
        SEEDS,
        new Alert("outbox", "", "no node drains it"),
        new Alert("problem", "clock_skew", ""));

    assertThat(written.broken()).containsExactly(Rule.A_BROKEN_FAILOVER_IS_REPORTED);
  }

  @ParameterizedTest
  @CsvSource({"fill-raft-disk, 21, 50", "fill-raft-disk, 0, 41", "move-clock, 0, 50"})
  void skipsFaultsThatAreTooShortOrLeaveFailoverAlone(String kind, int from, int to) {
    fault(kind, "n2 n3", from, to);
    diagnose(0, SEEDS);

    assertThat(written.broken()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "fill-raft-disk, raft_log_unwritable, 1, 0",
    "fill-raft-disk, raft_log_unwritable, 0, 0",
    "slow-disk, raft_disk_slow, 0, 0",
    "slow-disk, seed_missing, 0, 1",
    "cut-calls, node_unreachable, 1, 0",
    "hang-service, node_hung, 1, 0",
    "hang-service, node_hung, 0, 1",
    "hang-service, seed_missing, 1, 1"
  })
  void requiresTheCauseOfABrokenNode(String fault, String finding, int status, int violations) {
    fault(fault, "n2", 0, 50);
    diagnose(status, ONLY_N1, new Alert("problem", finding, "Node n2 is broken."));

    assertThat(written.broken()).hasSize(violations).allMatch(Rule.A_BROKEN_NODE_IS_NAMED::equals);
  }

  @Test
  void findsADiagnosisThatBlamesAnotherNode() {
    fault("cut-calls", "n2", 0, 50);
    diagnose(1, ONLY_N1, new Alert("problem", "node_unreachable", "Node n3 cannot be called."));

    assertThat(written.broken()).containsExactly(Rule.A_BROKEN_NODE_IS_NAMED);
  }

  private void fault(String kind, String target, int from, int to) {
    written.history.add(new Entry.Fault(span(from * 1_000L, to * 1_000L), kind, target, false));
  }

  private void diagnose(int status, List<String> owners, Alert... alerts) {
    written.history.add(
        new Diagnosis(
            span(40_000, 42_000),
            "n1",
            false,
            status,
            List.of(),
            0,
            List.of(alerts),
            SEEDS,
            owners));
  }
}
