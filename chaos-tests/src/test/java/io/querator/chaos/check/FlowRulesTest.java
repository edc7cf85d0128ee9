package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlowRulesTest {
  private static final String QUEUE = FlowItem.QUEUE.name();

  private final List<Entry> history = new ArrayList<>();

  private static Span at(long millis) {
    return new Span(millis * 1_000_000, (millis + 1) * 1_000_000);
  }

  private Entry.Held lease(long millis, String payload) {
    Entry.Leased item = new Entry.Leased(payload, "id" + millis, 1, 0, null);
    history.add(new Entry.Lease(at(millis), 1, QUEUE, 1, 0, List.of(item), Result.OK, null));
    return new Entry.Held(payload, item.id());
  }

  private void complete(long millis, Entry.Held held) {
    history.add(new Entry.Complete(at(millis), 2, QUEUE, 0, List.of(held), Result.OK, null));
  }

  private List<Rule> broken() {
    return FlowRules.check(history).stream().map(Violation::rule).toList();
  }

  @Test
  void acceptsAGroupWhoseLeaseRanOut() {
    lease(0, "/g/0");
    complete(6_100, lease(6_010, "/g/0"));
    lease(6_200, "/g/1");

    assertThat(broken()).isEmpty();
  }

  @Test
  void findsTwoOfAGroupAtOnce() {
    lease(0, "/g/0");
    lease(10, "/g/1");

    assertThat(broken())
        .containsExactly(Rule.ONE_OF_A_GROUP_AT_A_TIME, Rule.A_GROUP_KEEPS_ITS_ORDER);
  }

  @Test
  void findsALateWorkerThatEndsTheLeaseOfAnother() {
    Entry.Held late = lease(0, "/g/0");
    lease(6_010, "/g/0");
    complete(6_100, late);

    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_COMPLETES);
  }

  @Test
  void findsTooManyLeased() {
    lease(0, "narrow//0");
    lease(10, "narrow//1");
    assertThat(broken()).isEmpty();

    lease(20, "narrow//2");

    assertThat(broken()).containsExactly(Rule.LIMITS_HOLD);
  }

  @Test
  void findsTooManyDeliveries() {
    lease(0, "slow//0");
    lease(10, "slow//1");
    lease(340, "slow//2");
    assertThat(broken()).isEmpty();

    lease(600, "slow//3");

    assertThat(broken()).containsExactly(Rule.LIMITS_HOLD);
  }

  @Test
  void findsWhatIsLostOrComesBack() {
    history.add(
        new Entry.Produce(at(0), 1, QUEUE, null, List.of("/a/0", "/b/0"), 0, Result.OK, null));
    complete(20, lease(10, "/a/0"));
    lease(30, "/a/0");

    assertThat(broken()).containsExactly(Rule.COMPLETED_STAYS_COMPLETED, Rule.NOTHING_IS_LOST);
  }
}
