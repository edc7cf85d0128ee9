package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Reject;
import io.querator.client.work.StepOptions;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Steps on a pool whose thread is older than the job, so that their nesting cannot be seen.
final class StrayStepsTest extends WorkflowFixture {
  private static final String SKIPPED = "has not finished and has not run again";

  @AutoClose private final ExecutorService pool = Executors.newSingleThreadExecutor();

  @BeforeEach
  void startThread() throws Exception {
    submit(() -> {}).get();
  }

  private Future<?> submit(Item.Action action) {
    return pool.submit(() -> {
      action.run();
      return true;
    });
  }

  /// Fails only the first time.
  private void charge() throws Declined {
    if (!effects.contains("declined")) {
      effects.add("declined");
      throw new Declined();
    }
    effects.add("charged");
  }

  private void swallow(Item.Action inner) throws InterruptedException {
    try {
      submit(inner).get();
    } catch (ExecutionException e) {
      effects.add("swallowed");
    }
  }

  private void pay(Item<?> item) throws Exception {
    item.once("pay", () -> swallow(() -> item.once("card", this::charge)));
  }

  @Test
  void rejectsAJobThatHasSkippedAnInnerStepUntilTheHandlerCallsIt() {
    run(this::pay);
    assertRejected("'card' " + SKIPPED + ", because 'pay'", "declined", "swallowed");

    node.client()
        .redrive(
            QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").setResume(true).build());
    run(item -> {
      pay(item);
      item.once("card", this::charge);
    });

    assertCompleted("declined", "swallowed", "charged");
  }

  @Test
  void noticesASkippedInnerStepWhenTheOuterStepIsOnAnotherThreadToo() {
    run(item -> fork(() -> pay(item)).get());

    assertRejected("'card' " + SKIPPED + ", because 'pay'", "declined", "swallowed");
  }

  @Test
  void endsNoRoundThatHasSkippedAnInnerStep() {
    run(item ->
        item.loop(
            "bills",
            Integer.class,
            0,
            Boolean.class,
            (round, _) -> {
              pay(round);
              return Loop.done(true);
            }));

    assertRejected(SKIPPED, "declined", "swallowed");
  }

  @Test
  void noticesAnInnerStepThatCouldNotStart() {
    run(item -> {
      item.once(
          "pay",
          () -> {
            swallow(() -> item.once("card", this::charge));
            Future<?> unread = submit(() -> step(item, "mail"));
            submit(() -> effects.add(unread.isDone())).get();
          });
      item.once("card", this::charge);
    });

    assertRejected("'mail' " + SKIPPED, "declined", "swallowed", true, "charged");
  }

  @Test
  void repeatsAStepWhoseInnerStepWasRefusedAfterASiblingFailed() {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch failed = new CountDownLatch(1);

    run(item -> {
      Item.Action pack =
          () -> {
            started.countDown();
            failed.await();
            swallow(() -> step(item, "label"));
          };
      Future<?> outer = fork(() -> item.once("pack", pack));
      started.await();
      try {
        item.once("card", this::charge);
      } finally {
        failed.countDown();
      }
      outer.get();
    });

    assertThat(effects).containsExactlyInAnyOrder("declined", "swallowed", "charged", "label");
    assertThat(checkpoints()).map(Checkpoint::getName).contains("card", "label", "pack");
  }

  @Test
  void noticesAnInnerStepThatFailsAfterItsOuterStepHasReturned() {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch stored = new CountDownLatch(1);
    Item.Action late =
        () -> {
          started.countDown();
          stored.await();
          charge();
        };

    run(item -> {
      item.once(
          "pay",
          () -> {
            Future<?> inner = submit(() -> item.once("card", StepOptions.attempts(3), late));
            started.await();
            assertThat(inner).isNotDone();
          });
      stored.countDown();
    });

    assertRejected(SKIPPED, "declined");
  }

  @Test
  void repeatsNoStepBesideWhichASiblingHasFailed() {
    CountDownLatch started = new CountDownLatch(1);

    run(item -> {
      Future<?> sibling =
          submit(() -> {
            started.await();
            item.once("card", this::charge);
          });
      item.once(
          "mail",
          () -> {
            started.countDown();
            submit(() -> effects.add("mail")).get();
          });
      sibling.get();
    });

    assertCompleted("declined", "mail", "charged");
  }

  @Test
  void allowsAFallbackAfterTheOuterStepWasRejected() {
    run(item -> {
      try {
        item.once(
            "pay",
            StepOptions.attempts(1),
            () -> submit(() -> item.once("card", this::charge)).get());
      } catch (Reject e) {
        step(item, "invoice");
      }
    });

    assertCompleted("declined", "invoice");
  }
}
