package io.querator.chaos.check;

import static io.querator.chaos.check.WrittenHistory.span;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each history has a group of two items, whose first item is rejected.
class StrictOrderRuleTest {
  private static final String QUEUE = FlowItem.STRICT.name();
  private static final String FIRST = "/g/0";
  private static final String SECOND = "/g/1";

  private final WrittenHistory written = new WrittenHistory();
  private final List<Entry> history = written.history;

  StrictOrderRuleTest() {
    history.add(FlowItem.STRICT);
    history.add(
        new Entry.Produce(span(0, 1), 1, QUEUE, null, List.of(FIRST, SECOND), 0, Result.OK, null));
    history.add(
        new Entry.Retry(span(20, 21), 2, QUEUE, 0, lease(10, FIRST), 0, true, Result.OK, null));
  }

  private List<Entry.Held> lease(long millis, String payload) {
    Entry.Leased item = new Entry.Leased(payload, "id" + millis, 1, 0, null);
    written.lease(QUEUE, millis, millis + 1, item);
    return List.of(new Entry.Held(payload, item.id()));
  }

  private void work(long millis, String payload) {
    List<Entry.Held> held = lease(millis, payload);
    history.add(
        new Entry.Complete(span(millis + 5, millis + 6), 2, QUEUE, 0, held, Result.OK, null));
  }

  @Test
  void acceptsAGroupThatWaitsForItsRejectedItem() {
    work(600, FIRST);
    written.rest(QUEUE, List.of(SECOND));

    assertThat(written.broken()).isEmpty();
    assertThat(Checker.check(history).sparedItems()).isOne();
  }

  @Test
  void findsAnItemThatIsOvertaken() {
    work(100, SECOND);
    work(600, FIRST);

    assertThat(written.broken()).containsExactly(Rule.STRICT_ORDER_HOLDS);
  }

  @Test
  void findsAnItemThatHasDied() {
    written.rest(QUEUE, List.of(SECOND));

    assertThat(written.broken()).containsExactly(Rule.STRICT_ORDER_HOLDS);
  }
}
