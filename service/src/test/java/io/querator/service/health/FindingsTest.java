package io.querator.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import io.querator.service.finding.Findings;
import io.querator.service.health.ClusterFindings.Reported;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FindingsTest {
  private static Reported reported(String node, String kind, int partition) {
    return new Reported(
        new NodeId(node),
        Finding.critical(kind, "Cause.", "Remedy.").inPartition("orders", partition));
  }

  @Test
  void prefersTheOwnersExplanationOfAnUnservedPartition() {
    Reported guess = reported("a", PartitionCheck.UNOWNED, 0);
    Reported owner = reported("b", PartitionCheck.FAILING, 0);
    Reported otherKind = reported("b", "other", 0);
    Reported otherPartition = reported("a", PartitionCheck.UNOWNED, 1);

    assertThat(ClusterFindings.merged(List.of(guess, owner, otherKind, otherPartition)))
        .containsExactlyInAnyOrder(owner, otherKind, otherPartition);
  }

  @Test
  void limitsASourceWithoutHidingTheOthers() {
    Findings findings = new Findings();
    Finding critical = Finding.critical("one", "Cause.", "Remedy.");
    findings.add(() -> Collections.nCopies(5_000, Finding.warning("many", "Cause.", "Remedy.")));
    findings.add(() -> List.of(critical));

    assertThat(findings.current()).hasSize(1_001).startsWith(critical);
  }

  @Test
  void turnsAnErrorIntoOneLineOfLimitedLength() {
    assertThat(Finding.critical("k", "ERROR: no\n  Hint: yes", "").cause())
        .isEqualTo("ERROR: no Hint: yes.");
    assertThat(Finding.critical("k", "😀".repeat(2_000), "").cause())
        .isEqualTo("😀".repeat(999) + "…");
  }

  @ParameterizedTest
  @CsvSource({
    "FATAL: password authentication failed for user q, password file",
    "Access denied for user q, password file",
    "q_1 is locked by session 7 (UPDATE users SET password), end that session",
    "Lock wait timeout exceeded, end that session",
    "relation q_1 does not exist, restore it",
    "The table q_1 is full, Free some space",
    "cannot read due items of partition 1: other reads take too long, dead rows",
    "cannot read leases of partition 1 within 600000 ms, dead rows",
    "could not read block 7, its log"
  })
  void choosesTheRemedyByTheError(String error, String remedy) {
    assertThat(Remedies.of(error)).contains(remedy);
  }
}
