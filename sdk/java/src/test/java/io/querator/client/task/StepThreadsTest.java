package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Reject;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rejections, interrupts and inner steps on other threads than the handler's.
final class StepThreadsTest extends WorkflowFixture {
  private static final String UNREAD = "nobody has read the rejection of the step 'card'";

  private static void decline(Item<?> item, String name) {
    item.onceUnchecked(
        name,
        () -> {
          throw new Reject("declined");
        });
  }

  /// Returns the future of a rejected step after it has ended.
  private static CompletableFuture<Void> declined(Item<?> item, String name) {
    try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
      return CompletableFuture.runAsync(() -> decline(item, name), pool);
    }
  }

  @Test
  void rejectsAJobWhoseRejectionStaysInAFutureUntilTheHandlerCatchesIt() {
    run(item -> assertThat(declined(item, "card").isDone()).isTrue());
    assertRejected(UNREAD);

    node.client()
        .redrive(
            QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").setResume(true).build());
    run(item ->
        fork(
                () -> {
                  try {
                    decline(item, "card");
                  } catch (Reject e) {
                    step(item, "invoice");
                  }
                })
            .get());

    assertCompleted("invoice");
  }

  @Test
  void storesNoOuterStepWithAnUnreadRejection() {
    run(item -> item.once("pay", Boolean.class, () -> declined(item, "card").isDone()));

    assertRejected(UNREAD);
    assertThat(checkpoints()).map(Checkpoint::getName).doesNotContain("pay");
  }

  @Test
  void endsNoRoundWithAnUnreadRejection() {
    run(item ->
        effects.add(
            item.loop(
                "bills",
                Integer.class,
                0,
                Boolean.class,
                (round, _) -> Loop.done(declined(round, "card").isDone()))));

    assertRejected(UNREAD);
  }

  @Test
  void countsOneRejectionAsReadForItsOwnFanOutOnly() {
    run(item -> {
      try {
        CompletableFuture.allOf(declined(item, "a"), declined(item, "b")).get();
      } catch (ExecutionException e) {
        step(item, "invoice");
      }
      effects.add(declined(item, "card").isDone());
    });

    assertRejected(UNREAD, "invoice", true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runsNoFallbackWhileACancelledStepCleansUp(boolean virtual) {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch cleaning = new CountDownLatch(1);
    CountDownLatch tried = new CountDownLatch(1);
    Item.Action slow =
        () -> {
          try {
            started.countDown();
            new CountDownLatch(1).await();
          } finally {
            cleaning.countDown();
            tried.await();
          }
        };
    Handler<Input> handler =
        item -> {
          FutureTask<Boolean> card = new FutureTask<>(() -> item.onceUnchecked("card", slow), true);
          (virtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(card);
          started.await();
          card.cancel(true);
          cleaning.await();
          try {
            fork(() -> step(item, "invoice")).get();
          } finally {
            tried.countDown();
          }
        };

    node.run(tasks.worker().handleVoid(WORKFLOW.maxAttempts(1), handler).build());

    assertRejected("the step 'card' was cancelled");
  }

  @Test
  void runsNoFallbackAfterTheFutureInsideAStepWasCancelled() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    answer.cancel(false);
    Handler<Input> handler =
        item -> {
          try {
            item.onceFuture("card", String.class, () -> answer);
          } catch (CancellationException e) {
            step(item, "invoice");
          }
        };

    node.run(tasks.worker().handleVoid(WORKFLOW.maxAttempts(1), handler).build());

    assertRejected("CancellationException");
  }

  @Test
  void doesNotMissAFallbackThatWasRefusedBesideASibling() {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch refused = new CountDownLatch(1);

    run(item -> {
      Item.Action pack =
          () -> {
            started.countDown();
            refused.await();
          };
      Item.Action pay =
          () -> {
            try {
              item.once(
                  "card",
                  refused.getCount() > 0
                      ? failing("declined", new Declined())
                      : () -> effects.add("card"));
            } catch (Declined e) {
              step(item, "invoice");
            } finally {
              refused.countDown();
            }
          };
      Future<?> sibling = fork(() -> item.once("pack", pack));
      started.await();
      Future<?> payment = fork(pay);
      sibling.get();
      payment.get();
    });

    assertCompleted("declined", "card");
  }

  @Test
  void startsInnerStepsAfterAFailureOnlyOnThreadsOfTheirOwn() {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch failed = new CountDownLatch(1);
    Handler<Input> handler =
        item -> {
          try (ExecutorService pool =
              Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())) {
            Item.Action pack =
                () -> {
                  pool.submit(started::countDown).get();
                  failed.await();
                  fork(() -> step(item, "label")).get();
                  pool.submit(() -> item.onceUnchecked("invoice", () -> effects.add("invoice")))
                      .get();
                };
            Future<?> outer = fork(() -> item.once("pack", pack));
            started.await();
            try {
              item.once("card", failing("card", new Declined()));
            } finally {
              failed.countDown();
              outer.get();
            }
          }
        };

    node.run(tasks.worker().handleVoid(WORKFLOW.maxAttempts(1), handler).build());

    assertRejected("Declined", "card", "label");
  }
}
