package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoopsTest extends WorkflowFixture {
  private static void repeat(Item<Input> item, String name, int rounds, Handler<Input> body)
      throws Exception {
    item.loop(
        name,
        Integer.class,
        1,
        Void.class,
        (round, n) -> {
          body.handle(round);
          return n < rounds ? Loop.again(n + 1) : Loop.done(null);
        });
  }

  @Test
  void remindsUntilTheSignalArrives() {
    Worker worker =
        worker(item -> {
          boolean approved =
              item.loop(
                  "reminders",
                  Integer.class,
                  0,
                  Boolean.class,
                  (round, sent) -> {
                    if (round.pause("a-day", DAY, "approval")) {
                      return Loop.done(round.waitFor("approval", Boolean.class));
                    }
                    item.once("mail", () -> effects.add(item.stepKey("mail")));
                    return Loop.again(sent + 1);
                  });
          step(item, item.stepKey("approved " + approved));
        });
    node.crashAfterEachStep().runFor(Duration.ofHours(60), worker);
    assertThat(job.awaitedSignals()).containsExactly("approval");

    assertThat(job.signal("approval", true)).isTrue();
    node.runFor(Duration.ZERO, worker);

    assertCompleted("item-1/reminders/1/mail", "item-1/reminders/2/mail", "item-1/approved true");
    assertThat(job.awaitedSignals()).isEmpty();
  }

  @Test
  void keepsNothingOfFinishedRounds() {
    run(item -> {
      repeat(item, "many", 10_001, round -> round.once("poll", () -> {}));
      repeat(
          item,
          "joins",
          3,
          round ->
              round.gather(
                  "all", List.of(ECHO.item(new Input(1))), Integer.class, parts -> parts.total()));
    });

    assertCompleted();
    assertThat(checkpoints())
        .map(Checkpoint::getName)
        .containsExactly("querator:loop:many", "querator:loop:joins");
  }

  @Test
  void seesASignalInAPauseThatIsTooShortToWait() {
    run(item -> {
      item.once("send", () -> job.signal("stop", true));
      effects.add(item.pause("none", Duration.ZERO, "stop"));
    });

    assertCompleted(true);
  }

  @Test
  void rejectsTheJobIfTwoRoundsTakeOneSignal() {
    job.signal("approval", true);
    node.crashAfterEachStep();

    run(item ->
        repeat(
            item,
            "charges",
            3,
            round -> {
              round.waitFor("approval", Boolean.class);
              step(round, "charge");
            }));

    assertRejected("the signal 'approval' is used twice", "charge");
  }

  @Test
  void refusesNestedLoops() {
    run(item -> repeat(item, "a", 2, round -> repeat(round, "b", 2, inner -> step(inner, "x"))));

    assertRejected("loops cannot be nested or concurrent");
  }

  @Test
  void refusesAThreadWhoseRoundIsUnknown() {
    run(item -> repeat(item, "a", 2, _ -> fork(() -> step(item, "x")).get()));

    assertRejected("use the item that the round receives");
  }

  @Test
  void refusesAStepOfAFinishedRound() {
    List<Item<Input>> rounds = new ArrayList<>();

    run(item -> {
      repeat(item, "a", 1, rounds::add);
      step(rounds.getFirst(), "late");
    });

    assertRejected("its round has ended");
  }

  @Test
  void doesNotAdvanceAfterASwallowedWait() {
    run(item ->
        repeat(
            item,
            "a",
            2,
            round -> {
              Throwable _ =
                  catchThrowable(() -> {
                    round.pause("wait", DAY);
                    step(round, "x");
                  });
            }));

    assertCompleted("x", "x");
  }
}
