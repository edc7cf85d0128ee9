package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.WorkflowRest;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkflowRestRuleTest {
  private static final WorkflowRest.Kept KEPT = new WorkflowRest.Kept("o1", "p1", "", "", 1);

  private static List<String> broken(
      int unfinished, int outgoing, int kept, WorkflowRest.Kept... listed) {
    WorkflowHistory history = new WorkflowHistory();
    history.add(new WorkflowRest("q", unfinished, outgoing, kept, List.of(listed), List.of()));
    return history.broken(Rule.WORKFLOWS_COME_TO_REST);
  }

  @Test
  void acceptsKeptItemsThatAreCounted() {
    assertThat(broken(0, 0, 1, KEPT)).isEmpty();
  }

  @Test
  void findsWorkThatIsLeft() {
    assertThat(broken(1, 0, 0)).containsExactly("q still counts 1 unfinished and 0 outgoing items");
    assertThat(broken(0, -1, 0))
        .containsExactly("q still counts 0 unfinished and -1 outgoing items");
  }

  @Test
  void findsAWrongCountOfKeptItems() {
    assertThat(broken(0, 0, 2, KEPT)).containsExactly("q counts 2 kept items, but lists 1");
  }

  @Test
  void findsAnItemThatIsKeptTwice() {
    assertThat(broken(0, 0, 2, KEPT, KEPT)).containsExactly("q keeps an item more than once");
  }
}
