package io.querator.service.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DuplicateNodesTest {
  private final DuplicateNodes duplicates = new DuplicateNodes();

  /// @param processes one letter for the process that each view lists as node `n`
  private void see(String processes) {
    for (char process : processes.toCharArray()) {
      UUID incarnation = new UUID(0, process);
      Member member =
          new Member(new NodeId("n"), incarnation, process + ":2319", "", true, 0, 1, "", 0, 0);
      duplicates.see(List.of(member), 0);
    }
  }

  @Test
  void namesBothProcessesWhileTheyReplaceEachOther() {
    see("aabaaba");

    assertThat(duplicates.findings(DuplicateNodes.SHOWN.toNanos() - 1))
        .singleElement()
        .satisfies(one -> assertThat(one.cause()).contains("named n", "a:2319", "b:2319"));
    assertThat(duplicates.findings(DuplicateNodes.SHOWN.toNanos())).isEmpty();
  }

  /// A restart, a crash loop, and a late heartbeat after a restart.
  @ParameterizedTest
  @ValueSource(strings = {"aaabbbbb", "abcdefgh", "aababbbb"})
  void ignoresRestarts(String processes) {
    see(processes);

    assertThat(duplicates.findings(0)).isEmpty();
  }
}
