package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.ServiceCheck;
import io.querator.chaos.history.Span;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceRulesTest {
  private static final long SECOND = 1_000_000_000;

  @ParameterizedTest
  @CsvSource({
    "OTHER_PARTITIONS, A_FAULT_STAYS_WHERE_IT_IS",
    "SUCCESSOR, A_REPLACED_PROCESS_STAYS_OUT",
    "NEW_PASSWORD, A_NEW_PASSWORD_IS_USED",
    "DUE_ITEM, A_CLOCK_JUMP_IS_FOLLOWED",
    "CLAIMED_FAILOVER, A_CLAIMED_FAILOVER_WORKS",
    "FAILOVER, A_REPAIRED_CLUSTER_FAILS_OVER"
  })
  void findsACallThatNeverSucceeded(ServiceCheck.Subject subject, Rule rule) {
    Checker.Verdict verdict =
        Checker.check(
            List.of(
                new ServiceCheck(new Span(0, 1), subject, List.of()),
                new ServiceCheck(new Span(2, 3), subject, List.of("n1 takes no item"))));

    assertThat(verdict.violations()).extracting(Violation::rule).containsExactly(rule);
    assertThat(verdict.operationsCases()).containsEntry(rule, 2L);
  }

  @ParameterizedTest
  @CsvSource({"n1, 5, 0", "n2, 5, 1", "n1, 20, 1"})
  void letsANodeReportALossOnlyWhileItReachesACopy(String node, int second, int violations) {
    List<Entry> history =
        List.of(
            new Entry.Fault(new Span(0, 10 * SECOND), "redirect-to-copy", "n1", false),
            new Entry.LossReport(second * SECOND, node, "storage_history_lost"));

    assertThat(Checker.check(history).violations()).hasSize(violations);
  }
}
