package io.querator.chaos.check;

import static io.querator.chaos.history.Result.OK;
import static io.querator.chaos.history.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WorkflowRest;
import io.querator.chaos.history.WorkflowRest.Kept;
import io.querator.chaos.history.WorkflowRest.Subscription;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionRuleTest {
  private static final String TO = "search";
  private static final long ENDED_AT = 1_000;
  private static final Span AT_THE_START = new Span(0, 0);

  private final WorkflowHistory history = new WorkflowHistory();
  private final Attempt.Delivery produced = history.start();
  private final Kept event = new Kept(produced.origin(), produced.payload(), "", "", ENDED_AT);

  private Attempt.Delivery copy() {
    return history.item(TO, event.payload(), event.origin(), Attempt.NO_PART);
  }

  private static Subscription all(int copied, int missed) {
    return new Subscription(
        "all", AT_THE_START, TO, List.of("*"), 0, Long.MAX_VALUE, copied, missed);
  }

  private static Subscription replay(long since, long until, int copied) {
    return new Subscription("replay", AT_THE_START, TO, List.of(), since, until, copied, 0);
  }

  private void topicHas(Subscription... subscriptions) {
    history.add(
        new WorkflowRest(WorkflowHistory.QUEUE, 0, 0, 1, List.of(event), List.of(subscriptions)));
  }

  private void assertFinds(String text) {
    assertThat(history.broken(Rule.A_SUBSCRIPTION_COPIES_ONCE)).anyMatch(one -> one.contains(text));
  }

  private void assertLegal() {
    assertThat(history.broken(Rule.A_SUBSCRIPTION_COPIES_ONCE)).isEmpty();
  }

  @Test
  void acceptsACopyThatIsDeliveredAgain() {
    Attempt.Delivery copy = copy();
    history.complete(copy, UNKNOWN);
    history.complete(copy, OK);
    topicHas(all(1, 0));

    assertLegal();
  }

  @Test
  void acceptsASecondCopyOnlyFromAReplayThatCoversTheEvent() {
    history.complete(copy(), OK);
    history.complete(copy(), OK);
    topicHas(
        all(1, 0),
        replay(ENDED_AT, ENDED_AT + 1, 1),
        replay(0, ENDED_AT, 0),
        replay(ENDED_AT + 1, Long.MAX_VALUE, 0));

    assertLegal();
  }

  @Test
  void findsADuplicate() {
    history.complete(copy(), OK);
    history.complete(copy(), OK);
    topicHas(all(1, 0));

    assertFinds("got 2 copies of event p1 instead of 1");
  }

  @Test
  void findsALostCopy() {
    topicHas(all(1, 0));

    assertFinds("got 0 copies of event p1 instead of 1");
  }

  @Test
  void findsACopyOfAnotherKind() {
    history.complete(copy(), OK);
    topicHas(
        new Subscription(
            "mail", AT_THE_START, TO, List.of("order.*", "user.created"), 0, Long.MAX_VALUE, 0, 0));

    assertFinds("got 1 copies of event p1 instead of 0");
  }

  @Test
  void acceptsEitherOutcomeForAnEventThatMayEndDuringThePut() {
    Span put = history.span();
    history.complete(copy(), OK);
    topicHas(putAt(put, 0), putAt(put, 1));

    assertLegal();
  }

  @Test
  void findsACopyOfAnEventThatEndedBeforeThePut() {
    history.waitReturns(produced, "completed", "");
    Span put = history.span();
    history.complete(copy(), OK);
    topicHas(putAt(put, 1));

    assertFinds("got 1 copies of event p1 instead of 0");
  }

  private static Subscription putAt(Span put, int copied) {
    return new Subscription("audit", put, TO, List.of(), 0, Long.MAX_VALUE, copied, 0);
  }

  @Test
  void findsAChangedOrderWithinAGroup() {
    Kept earlier = new Kept("a", "a", "", "g", 1);
    Kept later = new Kept("b", "b", "", "g", 2);
    Kept otherGroup = new Kept("c", "c", "", "h", 0);
    List<Kept> events = List.of(later, earlier, otherGroup);
    for (Kept one : events) {
      history.complete(
          history.item(TO, one.payload(), one.group(), one.origin(), Attempt.NO_PART), OK);
    }
    history.add(new WorkflowRest("events", 0, 0, 3, events, List.of(all(3, 0))));

    assertThat(history.broken(Rule.A_SUBSCRIPTION_COPIES_ONCE))
        .containsExactly("a in search was overtaken by a later event");
  }

  @Test
  void findsACopyWithAnotherGroup() {
    history.complete(history.item(TO, event.payload(), "g", event.origin(), Attempt.NO_PART), OK);
    topicHas(all(1, 0));

    assertFinds("a changed copy");
  }

  @Test
  void findsAChangedCopy() {
    history.complete(history.item(TO, "other", event.origin(), Attempt.NO_PART), OK);
    topicHas(all(1, 0));

    assertFinds("a changed copy");
  }

  @Test
  void findsACopyOfNoEvent() {
    history.complete(history.item(TO, "other", "nowhere", Attempt.NO_PART), OK);
    topicHas(all(1, 0));

    assertFinds("which is no event");
  }

  @Test
  void findsWrongCounts() {
    history.complete(copy(), OK);
    topicHas(all(2, 0), replay(0, 1, 0), all(1, 1));

    assertFinds("counts 2 copied and 0 missed of 1");
    assertFinds("counts 1 copied and 1 missed of 1");
  }

  @Test
  void findsAnAcknowledgedEventThatTheTopicHasLost() {
    history.start();
    topicHas(replay(0, 1, 0));

    assertFinds("0 times");
  }
}
