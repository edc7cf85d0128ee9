package io.querator.client.task;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.querator.client.message.Checkpoint;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Middleware;
import io.querator.client.work.Reject;
import io.querator.client.work.SentryEvents;
import io.querator.client.work.StepFailure;
import io.querator.client.work.StepOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// What a step's error means for Java's futures, threads and checked exceptions.
final class StepErrorsTest extends WorkflowFixture {

  private void runAs(Task<Input, Void> task, Handler<Input> handler) {
    node.run(tasks.worker().handleVoid(task, handler).build());
  }

  private void swallow(Item<Input> item) throws Exception {
    try {
      item.once("card", failing("card", new Declined()));
    } catch (Declined e) {
      step(item, "invoice");
    }
  }

  private CompletableFuture<String> send() {
    effects.add("send");
    return effects.size() == 1
        ? CompletableFuture.failedFuture(new Declined())
        : CompletableFuture.completedFuture("sent");
  }

  @Test
  void appliesMaxAttemptsToACaughtErrorAndLogsTheRemedy() {
    try (SentryEvents log = new SentryEvents(Level.WARN)) {
      runAs(WORKFLOW.maxAttempts(2), this::swallow);

      assertRejected("Declined: declined", "card", "card");
      assertThat(log.messages()).anyMatch(text -> text.contains("attempts and catch Reject"));
    }
  }

  @Test
  void appliesRetryOnToACaughtError() {
    runAs(WORKFLOW.retryOn(IOException.class), this::swallow);

    assertRejected("Declined: declined", "card");
  }

  @Test
  void givesAStepAllItsAttemptsWhateverItsTaskAllows() {
    runAs(
        WORKFLOW.maxAttempts(1).retryOn(IOException.class),
        item -> {
          item.pause("nap", DAY);
          item.once("card", StepOptions.attempts(3), failing("card", new Declined()));
        });

    assertRejected("failed after 3 attempts", "card", "card", "card");
  }

  @Test
  void backsOffAsTheQueueDoes() {
    node.client()
        .updateQueue(
            "jobs", queue -> queue.setRetryDelay("10s").setRetryFactor(3).setRetryDelayMax("1m"));

    List<Ending> endings =
        run(item -> item.once("card", StepOptions.attempts(4), failing("card", new Declined())));

    assertThat(endings.subList(0, 3))
        .map(ending -> requireNonNull(ending.delay()).toSeconds())
        .satisfiesExactly(
            first -> assertThat(first).isBetween(9L, 10L),
            second -> assertThat(second).isBetween(27L, 30L),
            third -> assertThat(third).isBetween(54L, 60L));
  }

  @Test
  void showsACaughtErrorToMiddleware() {
    Middleware rejecting =
        (_, next) -> {
          try {
            next.proceed();
          } catch (Declined e) {
            throw new Reject("seen");
          }
        };

    node.run(
        tasks
            .worker()
            .handleVoid(WORKFLOW, this::swallow)
            .configure(worker -> worker.use(rejecting))
            .build());

    assertRejected("seen", "card");
  }

  @Test
  void appliesTheRuleToASingleHandler() {
    assertThat(FakeQueue.runItem(this::swallow, new Input(0)).kind())
        .isEqualTo(Ending.Kind.RETRIED);
    assertThat(effects).containsExactly("card");
  }

  @Test
  void waitsForAFuture() {
    run(item -> effects.add(item.onceFuture("send", String.class, this::send)));

    assertCompleted("send", "send", "sent");
  }

  @Test
  void waitsForTheFutureOfAStepWithoutAResult() {
    run(item -> item.once("send", () -> send()));

    assertCompleted("send", "send");
  }

  @Test
  void refusesAMethodReferenceThatWouldDropAFuture() {
    run(item -> {
      item.once("overloaded", new CountDownLatch(0)::await);
      item.once("send", this::send);
    });

    assertRejected("use onceFuture");
    assertThat(checkpoints()).map(Checkpoint::getName).containsExactly("overloaded");
  }

  @Test
  void rejectsAtOnceIfALambdaHasWrappedTheRejection() {
    List<Ending> endings =
        run(item ->
            List.of("a")
                .forEach(name -> {
                  try {
                    item.once(name, failing(name, new Reject("sold out")));
                  } catch (Exception e) {
                    throw new IllegalStateException(e);
                  }
                }));

    assertThat(endings).hasSize(1);
    assertRejected("sold out", "a");
  }

  @Test
  void needsNoWrappingInALambda() {
    runAs(
        WORKFLOW.retryOn(Declined.class).maxAttempts(2),
        item ->
            List.of("a").forEach(name -> item.onceUnchecked(name, failing(name, new Declined()))));

    assertRejected("Declined", "a", "a");
  }

  @Test
  void runsNoFallbackForACancelledStep() {
    runAs(
        WORKFLOW.maxAttempts(1),
        item -> {
          CountDownLatch started = new CountDownLatch(1);
          AtomicBoolean ended = new AtomicBoolean();
          Future<?> slow =
              fork(() ->
                  item.once(
                      "card",
                      () -> {
                        started.countDown();
                        while (!ended.get()) {
                          Thread.yield();
                        }
                        throw new InterruptedException();
                      }));
          started.await();
          slow.cancel(true);
          try {
            step(item, "invoice");
          } finally {
            ended.set(true);
          }
        });

    assertRejected("the step 'card' was cancelled");
  }

  @Test
  void storesNoStepThatHasCaughtAnErrorFromItsOwnThread() {
    run(item ->
        effects.add(
            item.once(
                "outer",
                String.class,
                () -> {
                  try {
                    fork(() -> item.onceFuture("send", String.class, this::send)).get();
                    return "sent";
                  } catch (ExecutionException e) {
                    return "skipped";
                  }
                })));

    assertCompleted("send", "send", "sent");
  }

  @Test
  void countsAnErrorFromAnotherThreadTowardsTheOuterStep() {
    runAs(
        WORKFLOW.maxAttempts(1),
        item -> {
          try {
            item.once(
                "outer",
                StepOptions.attempts(2),
                () -> fork(() -> item.once("card", failing("card", new Declined()))).get());
          } catch (Reject e) {
            step(item, "invoice");
          }
        });

    assertCompleted("card", "card", "invoice");
  }

  @Test
  void keepsSecretsOfUrlsOutOfAFailure() {
    Reject reject =
        new Reject(
            "no",
            new IOException(
                "GET https://ada:secret@shop.test/pay?key=secret failed", new Declined()));

    assertThat(reject.failure())
        .contains(
            new StepFailure(
                "IOException", "GET https://shop.test/pay failed", 402, "card_declined", null));
  }

  @Test
  void storesNoCredentialThatAnExceptionQuotes() {
    Exception error = new IOException("no driver for jdbc:x:shop?password=hunter2");

    run(item -> {
      try {
        item.once("a", StepOptions.attempts(2), failing("a", error));
      } catch (Reject e) {
        item.once("b", failing("b", new Reject(error.getMessage(), error)));
      }
    });

    assertRejected("password=***", "a", "a", "b");
    assertThat(checkpoints().toString()).doesNotContain("hunter2");
  }

  @Test
  void refusesAStepInsideATransaction() {
    node.run(
        tasks
            .worker()
            .handleVoid(WORKFLOW, item -> step(item, "debit"))
            .configure(worker -> worker.inTransaction(() -> true))
            .build());

    assertRejected("move the transaction into the step");
  }

  @Test
  void givesAFailureHandlerTheSignalsApartFromTheSteps() {
    job.signal("paid", 17);

    node.run(
        tasks
            .worker()
            .handleVoid(
                WORKFLOW,
                item -> {
                  item.waitFor("late", Integer.class, DAY, 0);
                  throw new Reject("no");
                })
            .onFailureResumable(
                WORKFLOW,
                (failed, _) ->
                    effects.addAll(
                        List.of(
                            failed.signal("paid", Integer.class),
                            failed.saved("paid", Integer.class),
                            failed.signal("late", Integer.class))))
            .build());

    assertRejected("no", Optional.of(17), Optional.empty(), Optional.empty());
  }

  @Test
  void leavesTheJobOfAnotherTaskWithTheSameAliasAlone() {
    tasks.enqueue(ECHO.using(item -> item.alias("ada").delay(DAY.multipliedBy(2))), new Input(1));
    Job<Void> wrong = tasks.jobByAlias(WORKFLOW, "ada");

    for (Item.Action call :
        List.<Item.Action>of(
            wrong::cancel,
            wrong::status,
            () -> wrong.signal("go", true),
            () -> wrong.result(Duration.ZERO),
            () -> wrong.reschedule(DAY))) {
      assertThatThrownBy(call::run).hasMessageContaining("'echo', not 'workflow'");
    }
    node.runFor(DAY, worker(item -> item.once("handle", Job.class, () -> wrong).cancel()));

    assertThat(job.status().item().getError()).contains("'echo', not 'workflow'");
    assertThat(tasks.jobByAlias(ECHO, "ada").cancel().state()).isEqualTo(JobState.CANCELLED);
  }

  @Test
  void keepsTheFailureOfARejectionThatIsReadAsASavedValue() {
    run(item -> {
      for (Item.Action read :
          List.<Item.Action>of(
              () -> item.once("card", failing("card", new Reject("no", new Declined()))),
              () -> item.saved("card", String.class))) {
        try {
          read.run();
        } catch (Reject e) {
          effects.add(e.failure().map(StepFailure::status));
        }
      }
    });

    assertCompleted("card", Optional.of(402), Optional.of(402));
  }

  @Test
  void keepsTheFailureOfARejectionThatAFutureHasWrapped() {
    Reject inner = new Reject("no", new Declined());

    assertThat(new Reject("outer", new ExecutionException(inner)).failure())
        .isEqualTo(inner.failure());
  }
}
