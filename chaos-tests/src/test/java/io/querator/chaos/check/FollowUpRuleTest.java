package io.querator.chaos.check;

import static io.querator.chaos.check.WorkflowHistory.continued;
import static io.querator.chaos.history.Result.FAILED;
import static io.querator.chaos.history.Result.OK;
import static io.querator.chaos.history.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Attempt;
import org.junit.jupiter.api.Test;

class FollowUpRuleTest {
  private final WorkflowHistory history = new WorkflowHistory();
  private final Attempt.Delivery first = history.start();

  private void handle(Attempt sender, int index) {
    history.complete(history.arrival(sender, index), OK);
  }

  private void assertFinds(String text) {
    assertThat(history.broken(Rule.A_FOLLOW_UP_ARRIVES_ONCE)).anyMatch(one -> one.contains(text));
  }

  private void assertLegal() {
    assertThat(history.broken(Rule.A_FOLLOW_UP_ARRIVES_ONCE)).isEmpty();
  }

  @Test
  void acceptsTheFollowUpsOfTheOnlyCallThatTookEffect() {
    history.complete(first, UNKNOWN, 2);
    Attempt winner = history.complete(first, UNKNOWN, 2);
    history.complete(first, FAILED, 2);
    handle(winner, 0);
    handle(winner, 1);

    assertLegal();
  }

  @Test
  void acceptsAFollowUpThatIsDeliveredAgain() {
    Attempt.Delivery followUp = history.arrival(history.complete(first, OK, 1), 0);
    history.complete(followUp, UNKNOWN);
    history.complete(followUp, OK);

    assertLegal();
  }

  @Test
  void findsALostFollowUp() {
    history.complete(first, OK, 1);

    assertFinds("has not arrived, although its call took effect");
  }

  @Test
  void findsThatOnlySomeFollowUpsOfAnUnknownCallHaveArrived() {
    handle(history.complete(first, UNKNOWN, 2), 0);

    assertFinds("has not arrived, although its call took effect");
  }

  @Test
  void findsALostFollowUpByTheResultOfItsCall() {
    history.waitReturns(history.complete(first, UNKNOWN, 1));

    assertFinds("has not arrived, although its call took effect");
  }

  @Test
  void findsAnItemWhoseAttemptsAllSentNothing() {
    history.complete(first, UNKNOWN, 1);
    history.complete(first, UNKNOWN, 1);

    assertFinds("none of the follow-ups or parts");
  }

  @Test
  void findsADuplicate() {
    Attempt sender = history.complete(first, OK, 1);
    handle(sender, 0);
    handle(sender, 0);

    assertFinds("has arrived more than once");
  }

  @Test
  void findsTheFollowUpOfALateWorker() {
    handle(history.complete(first, FAILED, 1), 0);

    assertFinds("although its call was refused");
  }

  @Test
  void findsTwoCallsThatBothTookEffect() {
    handle(history.complete(first, UNKNOWN, 1), 0);
    handle(history.complete(first, UNKNOWN, 1), 0);

    assertFinds("more than one call has ended");
  }

  @Test
  void findsAnItemThatNobodySent() {
    history.complete(history.item("next", "stranger", "", Attempt.NO_PART), OK);

    assertFinds("was sent by nobody");
  }

  @Test
  void findsAWrongPartNumber() {
    Attempt.Sent part = history.split(first, OK, 1, "").decision().sent().getFirst();
    history.complete(history.item(part.queue(), part.payload(), first.origin(), 1), OK);

    assertFinds("wrong parent, part number, kind or group");
  }

  @Test
  void findsAChangedOrderWithinACall() {
    Attempt sender = history.complete(first, UNKNOWN, 2);
    handle(sender, 1);
    handle(sender, 0);

    assertFinds("was overtaken");
  }

  @Test
  void findsAnUndoBeforeItsDo() {
    Attempt split = history.split(first, UNKNOWN, 1, "g");
    handle(history.complete(continued(split), UNKNOWN, 1), 0);
    handle(split, 0);

    assertFinds("was overtaken");
  }

  @Test
  void findsAChangedOrderOfAcknowledgedCalls() {
    Attempt earlier = history.complete(first, OK, 1);
    handle(history.complete(history.start(), OK, 1), 0);
    handle(earlier, 0);

    assertFinds("was overtaken");
  }

  @Test
  void acceptsThatACallWithAnUnknownOutcomeTakesEffectLate() {
    Attempt earlier = history.complete(first, UNKNOWN, 1);
    handle(history.complete(history.start(), OK, 1), 0);
    handle(earlier, 0);

    assertLegal();
  }

  @Test
  void acceptsAnyOrderWithoutAGroup() {
    Attempt split = history.split(first, OK, 2, "");
    handle(split, 1);
    handle(split, 0);

    assertLegal();
  }
}
