package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A job that continues without reaching a stored step has taken another path before.
final class UnreachedStepsTest extends WorkflowFixture {

  /// A lookup outside a step fails once.
  private Loop.Next<Integer, Integer> order(Item<?> item, boolean waits) throws Exception {
    step(item, "charge");
    try {
      if (!effects.contains("refund")) {
        throw new IOException("the lookup failed");
      }
      step(item, "ship");
    } catch (IOException e) {
      step(item, "refund");
      throw e;
    }
    if (waits) {
      item.pause("rest", DAY);
    }
    return Loop.done(0);
  }

  private List<String> notes() {
    return checkpoints().stream()
        .filter(one -> one.getName().equals("querator:unreached"))
        .map(Checkpoint::getValue)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void namesTheStepsThatAJobOrARoundHasNotReached(boolean inLoop, boolean waits) {
    run(item -> {
      if (inLoop) {
        item.loop("orders", Integer.class, 0, Integer.class, (round, n) -> order(round, waits));
      } else {
        order(item, waits);
      }
    });

    assertCompleted("charge", "refund", "ship");
    assertThat(notes()).containsExactly("{\"steps\":[\"refund\"]}");
  }

  @Test
  void leavesOutInnerStepsSavedValuesAndWaits() {
    run(item -> {
      item.once("outer", () -> step(item, "inner"));
      item.save("cursor", 1);
      item.waitFor("approval", Boolean.class, DAY, false);
      step(item, "last");
      item.pause("rest", DAY, "wake");
    });

    assertCompleted("inner", "last");
    assertThat(notes()).isEmpty();
  }
}
