package io.querator.chaos.check;

import static io.querator.chaos.history.Entry.SqsCall.Action.DELETE;
import static io.querator.chaos.history.Entry.SqsCall.Action.RECEIVE;
import static io.querator.chaos.history.Entry.SqsCall.Action.SEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.SqsCall;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SqsRulesTest {
  private static final long SECOND = 1_000_000_000;
  private static final int VISIBILITY_SECONDS = 15;

  private final List<Entry> history = new ArrayList<>();
  private String queue = "q.fifo";

  /// Tells the copies of a message apart.
  private String copy = "a";

  private long now;

  private void call(SqsCall.Action action, long... numbers) {
    call(null, action, numbers);
  }

  private void call(@Nullable String error, SqsCall.Action action, long... numbers) {
    List<SqsCall.Message> messages =
        Arrays.stream(numbers).mapToObj(n -> new SqsCall.Message("g", n, copy + n)).toList();
    now += SECOND;
    history.add(
        new SqsCall(new Span(now, now + 1), action, queue, messages, VISIBILITY_SECONDS, error));
  }

  private void consume(long... numbers) {
    call(RECEIVE, numbers);
    call(DELETE, numbers);
  }

  private void fault(String kind) {
    history.add(new Entry.Fault(new Span(now, now + 5 * SECOND), kind, "n1", false));
  }

  private List<Rule> broken() {
    return Checker.check(history).violations().stream().map(Violation::rule).distinct().toList();
  }

  @Test
  void acceptsTheRestOfABatchThatComesBack() {
    call(SEND, 1, 2, 3);
    call(RECEIVE, 1, 2);
    call(DELETE, 1);
    consume(2, 3);

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAMessageThatIsNeverReceived() {
    call(SEND, 1, 2);
    consume(1);

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
  }

  @Test
  void findsAnAbandonedMessageThatDoesNotComeBack() {
    call(SEND, 1);
    call(RECEIVE, 1);

    assertThat(broken()).containsExactly(Rule.NOTHING_IS_LOST);
  }

  @Test
  void findsAMessageThatNobodySent() {
    consume(1);

    assertThat(broken()).containsExactly(Rule.NOTHING_COMES_FROM_NOWHERE);
  }

  @Test
  void findsAMessageThatOvertakesItsPredecessor() {
    call(SEND, 1, 2);
    call(RECEIVE, 1);
    consume(2);
    call(DELETE, 1);

    assertThat(broken()).containsExactly(Rule.A_GROUP_KEEPS_ITS_ORDER);
  }

  @Test
  void findsAWrongOrderWithinAResponse() {
    call(SEND, 1, 2, 3);
    consume(1, 3, 2);

    assertThat(broken()).containsExactly(Rule.A_GROUP_KEEPS_ITS_ORDER);
  }

  @Test
  void findsAPredecessorThatComesBackAfterAFailedDelete() {
    fault("kill-database");
    call(SEND, 1, 2);
    call(RECEIVE, 1);
    call("timeout", DELETE, 1);
    consume(2);
    assertThat(broken()).isEmpty();

    consume(1);

    assertThat(broken()).containsExactly(Rule.A_GROUP_KEEPS_ITS_ORDER);
  }

  private void consumeTwoCopies() {
    call(SEND, 1);
    consume(1);
    copy = "b";
    consume(1);
  }

  @Test
  void findsACopyInAFifoQueue() {
    consumeTwoCopies();

    assertThat(broken()).containsExactly(Rule.AN_ITEM_IS_THERE_ONCE);
  }

  @Test
  void acceptsCopiesAndAnyOrderInAStandardQueue() {
    queue = "q";
    consumeTwoCopies();
    call(SEND, 2, 3);
    consume(3, 2);

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAMessageThatComesBackAfterItsDelete() {
    call(SEND, 1);
    consume(1);
    consume(1);

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED);
  }

  @Test
  void acceptsAMessageThatComesBackAfterALateDelete() {
    call(SEND, 1);
    call(RECEIVE, 1);
    now += VISIBILITY_SECONDS * SECOND;
    call(DELETE, 1);
    consume(1);

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAnErrorWhileOnlyANodeIsKilled() {
    fault("kill-node");
    fault("start-node");
    call("connection reset", SEND, 1);
    assertThat(broken()).containsExactly(Rule.SQS_CALLS_SURVIVE_A_KILLED_NODE);

    fault("cut-database");

    assertThat(broken()).isEmpty();
  }

  @Test
  void acceptsAnErrorOnlyIfTheMachineStalledForLong() {
    history.add(new Entry.Standstill(new Span(0, SECOND / 2), false));
    call("connection reset", SEND, 1);
    assertThat(broken()).containsExactly(Rule.SQS_CALLS_SURVIVE_A_KILLED_NODE);

    history.add(new Entry.Standstill(new Span(0, SECOND), false));

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAnErrorLongAfterAFault() {
    fault("cut-database");
    now += 20 * SECOND;
    call("connection reset", RECEIVE);

    assertThat(broken()).containsExactly(Rule.SQS_CALLS_SURVIVE_A_KILLED_NODE);
  }
}
