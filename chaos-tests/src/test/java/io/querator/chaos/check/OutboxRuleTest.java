package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutboxRuleTest {
  private static final Span SPAN = new Span(0, 1);
  private static final Entry.Job FIRST = new Entry.Job(1, "a");
  private static final Entry.Job SECOND = new Entry.Job(2, "b");

  /// The application does not learn the outcome of either commit. Only the first one succeeds. Of
  /// two subscribers, `audit` gets the right jobs, and `mail` gets `jobs`.
  private static Stream<String> broken(long outboxRows, Entry.Job... jobs) {
    List<Entry> history =
        List.of(
            new Entry.Transaction(SPAN, List.of(1L, 2L), Map.of(1L, "g", 2L, "g"), Result.UNKNOWN),
            new Entry.Transaction(SPAN, List.of(3L), Map.of(), Result.UNKNOWN),
            new Entry.Jobs(SPAN, "audit", List.of(new Entry.Job(1, "x"), new Entry.Job(2, "y"))),
            new Entry.Jobs(SPAN, "mail", List.of(jobs)),
            new Entry.Orders(List.of(1L, 2L), outboxRows, List.of("audit", "mail")));
    return Checker.check(history).violations().stream().map(one -> one.rule() + ": " + one.text());
  }

  @Test
  void acceptsAJobThatIsDeliveredAgain() {
    assertThat(broken(0, FIRST, FIRST, SECOND)).isEmpty();
  }

  @Test
  void findsAMissingJobAndItsRow() {
    assertThat(broken(1, FIRST))
        .containsExactly(
            "A_COMMITTED_ORDER_HAS_ONE_JOB: order 2 was committed, and its number of jobs in mail is 0",
            "A_COMMITTED_ORDER_HAS_ONE_JOB: rows left in the outbox: 1");
  }

  @Test
  void findsASubscriberThatGotNothing() {
    assertThat(broken(0)).hasSize(2).allMatch(text -> text.endsWith("jobs in mail is 0"));
  }

  @Test
  void findsASecondJob() {
    assertThat(broken(0, FIRST, SECOND, new Entry.Job(1, "c")))
        .containsExactly(
            "A_COMMITTED_ORDER_HAS_ONE_JOB: order 1 was committed, and its number of jobs in mail is 2");
  }

  @Test
  void findsTheJobOfAnOrderThatWasRolledBack() {
    assertThat(broken(0, FIRST, SECOND, new Entry.Job(3, "c")))
        .containsExactly(
            "A_COMMITTED_ORDER_HAS_ONE_JOB: order 3 was rolled back, and its number of jobs in mail is 1");
  }

  @Test
  void findsAGroupOutOfOrder() {
    assertThat(broken(0, SECOND, FIRST))
        .containsExactly("A_GROUP_KEEPS_ITS_ORDER: in group g of mail, order 1 came after order 2");
  }
}
