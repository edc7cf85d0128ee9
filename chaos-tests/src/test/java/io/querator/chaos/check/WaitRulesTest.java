package io.querator.chaos.check;

import static io.querator.chaos.history.Result.FAILED;
import static io.querator.chaos.history.Result.OK;
import static io.querator.chaos.history.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkflowStart;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitRulesTest {
  private final WorkflowHistory history = new WorkflowHistory();
  private final Attempt.Delivery item = history.start("completed: done");

  private void assertFinds(String text) {
    assertThat(history.broken(Rule.WAITS_AGREE)).anyMatch(one -> one.contains(text));
  }

  private void assertLegal() {
    assertThat(history.broken(Rule.WAITS_AGREE)).isEmpty();
  }

  @Test
  void acceptsTheResultOfAnyCallWithAnUnknownOutcome() {
    Attempt winner = history.complete(item, UNKNOWN);
    history.waitReturns(item, "leased", "1/4");
    history.complete(item, UNKNOWN);
    history.waitReturns(winner);
    history.waitReturns(winner);

    assertLegal();
    assertThat(history.broken(Rule.A_WORKFLOW_HAS_ITS_RESULT)).isEmpty();
  }

  @Test
  void acceptsAWaitThatBeganBeforeTheAcknowledgement() {
    long start = history.span().start();
    history.complete(item, OK);
    history.add(new WaitAnswer(new Span(start, history.span().end()), item.origin(), "leased", ""));

    assertLegal();
  }

  @Test
  void acceptsAnItemThatHasOnlySplit() {
    history.split(item, OK, 1, "");
    history.waitReturns(item, "split", "");

    assertLegal();
  }

  @Test
  void acceptsAnEventThatNoWorkerCompletes() {
    history.waitReturns(item, "completed", "");

    assertLegal();
  }

  @Test
  void findsAnItemThatIsGone() {
    history.waitReturns(item, "gone", "");

    assertFinds("as gone");
  }

  @Test
  void findsAnEndThatChanges() {
    history.waitReturns(history.complete(item, UNKNOWN));
    history.waitReturns(history.complete(item, UNKNOWN));

    assertFinds("different ends");
  }

  @Test
  void findsTheResultOfALateWorker() {
    history.complete(item, UNKNOWN);
    history.waitReturns(history.complete(item, FAILED));

    assertFinds("not that of the call that took effect");
  }

  @Test
  void findsAnotherResultThanTheAcknowledgedOne() {
    Attempt killed = history.complete(item, UNKNOWN);
    history.complete(item, OK);
    history.waitReturns(killed);

    assertFinds("not that of the call that took effect");
  }

  @Test
  void findsAWaitThatMissesAnAcknowledgedComplete() {
    history.complete(item, OK);
    history.waitReturns(item, "leased", "");

    assertFinds("as leased after it had ended");
  }

  @Test
  void findsAWaitThatMissesWhatAnEarlierWaitSaw() {
    history.waitReturns(history.reject(item, UNKNOWN));
    history.waitReturns(item, "waiting", "");

    assertFinds("as waiting after it had ended");
  }

  @Test
  void findsAWrongResult() {
    history.waitReturns(history.reject(item, OK));

    assertLegal();
    assertThat(history.broken(Rule.A_WORKFLOW_HAS_ITS_RESULT))
        .containsExactly("workflow p1 in first has the wrong result 'dead: bad'");
  }

  @Test
  void findsAMissingResultOnlyIfTheProduceWasAcknowledged() {
    history.add(new WorkflowStart(history.span(), "first", "unknown", "", List.of()));

    assertThat(history.broken(Rule.A_WORKFLOW_HAS_ITS_RESULT))
        .containsExactly("workflow p1 in first has no result");
  }
}
