package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.Subscriber;
import io.querator.chaos.history.Entry.WebhookRequest;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubscriberRuleTest {
  private static final WebhookRequest REFUSED = new WebhookRequest(50, "a", false);
  private static final WebhookRequest FIRST = new WebhookRequest(60, "a", true);
  private static final List<WebhookRequest> SECOND = List.of(new WebhookRequest(90, "b", true));

  /// Orders 1 and 2 are committed, and order 3 is rolled back. All are in one group.
  private static Stream<String> broken(long outboxRows, Entry... more) {
    List<Entry> history = new ArrayList<>();
    history.add(new Entry.Transaction(new Span(10, 20), List.of(1L), Map.of(1L, "g"), Result.OK));
    history.add(
        new Entry.Transaction(new Span(30, 40), List.of(2L), Map.of(2L, "g"), Result.UNKNOWN));
    history.add(
        new Entry.Transaction(new Span(30, 40), List.of(3L), Map.of(3L, "g"), Result.UNKNOWN));
    history.addAll(List.of(more));
    history.add(new Entry.Orders(List.of(1L, 2L), outboxRows, List.of()));
    return Checker.check(history).violations().stream().map(Violation::text);
  }

  private static Subscriber mail(WebhookRequest... ofFirstOrder) {
    return new Subscriber("mail", 0L, true, Map.of(1L, List.of(ofFirstOrder), 2L, SECOND));
  }

  @Test
  void acceptsARetriedRequest() {
    assertThat(broken(0, mail(REFUSED, FIRST))).isEmpty();
  }

  @Test
  void findsAnOrderThatOneOfTwoSubscribersMissed() {
    assertThat(broken(0, mail(FIRST), new Subscriber("audit", 0L, true, Map.of(2L, SECOND))))
        .containsExactly("order 1 was never pushed from audit");
  }

  @Test
  void requiresOnlyTheOrdersThatBeganAfterALateSubscription() {
    assertThat(broken(0, new Subscriber("audit", 15L, true, Map.of())))
        .containsExactly("order 2 was never pushed from audit");
  }

  @Test
  void findsASecondItemEvenDuringAFault() {
    Entry kill = new Entry.Fault(new Span(0, 100), "kill-node", "n1", false);

    assertThat(broken(0, kill, mail(FIRST, new WebhookRequest(70, "c", true))))
        .containsExactly("order 1 in mail became 2 items");
  }

  @Test
  void letsADeletedSubscriptionMissOrdersButNotInventThem() {
    assertThat(broken(0, new Subscriber("audit", null, true, Map.of(3L, List.of(FIRST)))))
        .containsExactly("order 3 in audit was never committed");
  }

  @Test
  void findsAnItemThatWasDroppedAfterAFailedRequest() {
    assertThat(broken(0, mail(REFUSED)))
        .containsExactly("order 1 in mail was not sent again after its request had failed");
  }

  @Test
  void acceptsARepeatAfterAFaultButNotAfterAChangeOfSettings() {
    Span between = new Span(65, 70);
    Entry twice = mail(FIRST, new WebhookRequest(80, "a", true));
    Entry change = new Entry.Change(between, "mail", Entry.Change.Setting.PUSH, Result.OK, null);

    assertThat(broken(0, new Entry.Fault(between, "kill-node", "n1", false), twice)).isEmpty();
    assertThat(broken(0, change, twice)).singleElement().asString().contains("after a 2xx");
  }

  @Test
  void findsAnOrderThatOvertakesTheRetryOfItsPredecessor() {
    Subscriber overtaken = mail(REFUSED, new WebhookRequest(95, "a", true));

    assertThat(broken(0, overtaken))
        .containsExactly("in group g of mail, order 1 came after order 2");
    assertThat(broken(0, new Subscriber("replay", 0L, false, overtaken.requests()))).isEmpty();
  }

  @Test
  void findsRowsAndCopiesThatAreLeft() {
    assertThat(broken(1, mail(FIRST), new Entry.Backlog("orders")))
        .containsExactly(
            "rows left in the outbox: 1", "items of orders were still waiting at the end");
  }
}
