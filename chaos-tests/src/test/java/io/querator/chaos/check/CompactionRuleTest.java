package io.querator.chaos.check;

import static io.querator.chaos.check.WrittenHistory.span;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.SeedUptime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionRuleTest {
  private final WrittenHistory written = new WrittenHistory();

  @ParameterizedTest
  @CsvSource({"2, 1", "3, 0"})
  void addsUpTheSeedNodes(int compactions, int violations) {
    ran("n1", 0, 65, compactions);
    ran("n2", 0, 65, 0);

    assertThat(written.broken())
        .hasSize(violations)
        .allMatch(Rule.THE_RAFT_LOG_IS_COMPACTED::equals);
  }

  @Test
  void expectsNothingOfShortLivedProcesses() {
    for (int start = 0; start < 200; start += 20) {
      ran("n1", start, start + 20, 0);
    }

    assertThat(written.broken()).isEmpty();
  }

  @Test
  void leavesOutTheTimeWithoutAMajority() {
    ran("n1", 0, 60, 0);
    written.history.add(new Entry.Fault(span(30_000, 90_000), "kill-node", "n2", false));
    assertThat(written.broken()).containsExactly(Rule.THE_RAFT_LOG_IS_COMPACTED);

    written.history.add(new Entry.Fault(span(45_000, 90_000), "lose-majority", "n2 n3", false));

    assertThat(written.broken()).isEmpty();
  }

  private void ran(String node, int from, int to, int compactions) {
    written.history.add(new SeedUptime(span(from * 1_000L, to * 1_000L), node, compactions));
  }
}
