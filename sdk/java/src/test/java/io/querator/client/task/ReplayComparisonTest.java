package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.work.Handler;
import io.querator.client.work.Worker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ReplayComparisonTest extends WorkflowFixture {
  ReplayComparisonTest() {
    node.compareReplays();
  }

  private void assertDiffers(Handler<Input> handler, String... actions) {
    assertThatThrownBy(() -> run(handler))
        .hasMessageStartingWith("a replay differs")
        .hasMessageContainingAll(actions);
  }

  @Test
  void findsACursorThatHidesARepeatedName() {
    assertDiffers(
        item -> {
          for (int n = item.saved("n", Integer.class).orElse(0); n < 3; n++) {
            step(item, "charge");
            item.save("n", n + 1);
            item.pause("month " + n, DAY);
          }
        },
        "'month 0'",
        "'month 1'");
  }

  @Test
  void findsAVariableThatAStepSetsBeforeAWait() {
    assertDiffers(
        item -> {
          AtomicBoolean paid = new AtomicBoolean();
          item.once("charge", () -> paid.set(true));
          item.pause("wait", DAY);
          if (paid.get()) {
            step(item, "ship");
          }
        },
        "'ship'",
        "the end of the handler");
  }

  @Test
  void findsARace() {
    assertDiffers(
        item -> {
          CompletableFuture<String> winner = new CompletableFuture<>();
          Future<?> fast = fork(() -> winner.complete(item.once("fast", String.class, () -> "a")));
          Future<?> slow =
              fork(() ->
                  winner.complete(
                      item.once("slow", String.class, () -> winner.thenApply(_ -> "b").get())));
          step(item, "book " + winner.get());
          fast.get();
          slow.get();
          item.pause("wait", DAY);
        },
        "'book b'");
  }

  @Test
  void acceptsJoinedThreadsAndLetsTheTestActDuringAWait() {
    Worker worker =
        worker(item -> {
          step(item, "ask");
          step(item, item.waitFor("answer", String.class));
          Future<?> other = fork(() -> item.once("a", () -> effects.add("both")));
          item.once("b", () -> effects.add("both"));
          other.get();
          item.pause("wait", DAY);
          step(item, "end");
        });

    node.run(worker);
    job.signal("answer", "yes");
    node.run(worker);

    assertCompleted("ask", "yes", "both", "both", "end");
  }
}
