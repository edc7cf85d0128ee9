package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.LocalCalls;
import io.querator.client.QueratorClient;
import io.querator.client.message.FailureHandler;
import io.querator.client.message.Push;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.RedriveKept;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.work.Failed;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Handler;
import io.querator.client.work.Loop;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.Worker;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Failure handlers on a fake node. `JavaTasksIT` runs them with real nodes.
final class FailureHandlersTest extends WorkflowFixture {
  private Worker worker(Handler<Input> handler, boolean isFinal, Failed.Handler<Input> onFailure) {
    TaskWorkerBuilder worker = tasks.worker().handleVoid(WORKFLOW, handler);
    return (isFinal
            ? worker.onFailureFinal(WORKFLOW, onFailure)
            : worker.onFailureResumable(WORKFLOW, onFailure))
        .build();
  }

  private Job<Void> handlerJob() {
    return tasks.job(WORKFLOW, job.status().item().getHandlerJob());
  }

  private RedriveKept redrive(Job<?> dead, boolean resume) {
    return node.client()
        .redrive(
            QueueRedriveRequest.newBuilder()
                .setDeadQueue("jobs-dead")
                .addIds(dead.id())
                .setResume(resume)
                .build())
        .getRedrive()
        .getKept();
  }

  @ParameterizedTest
  @EnumSource(names = {"REJECTED", "ATTEMPTS", "CANCELLED"})
  void givesTheHandlerTheFailureTheArgumentsAndTheSteps(Failed.Reason reason) {
    Worker worker =
        worker(
            item -> {
              item.once("reserve", Input.class, () -> new Input(7));
              item.once("mail", () -> {});
              if (reason == Failed.Reason.CANCELLED) {
                item.waitFor("approval", Boolean.class);
              }
              item.once(
                  "charge",
                  () -> {
                    throw reason == Failed.Reason.REJECTED
                        ? new Reject("no money")
                        : new IllegalStateException("no money");
                  });
            },
            false,
            (failed, item) -> {
              effects.addAll(
                  List.of(
                      failed.id(),
                      failed.reason(),
                      failed.error().contains("no money"),
                      failed.payload()));
              effects.addAll(
                  List.of(
                      failed.saved("reserve", Input.class),
                      failed.saved("charge", String.class),
                      failed.saved("mail", String.class)));
              effects.addAll(
                  List.of(
                      failed.finished("mail"),
                      failed.finished("charge"),
                      failed.stepKey("charge")));
              effects.addAll(
                  List.of(item.kind(), item.parent(), item.saved("reserve", Input.class)));
            });

    node.run(worker);
    job.cancel("no money");
    node.run(worker);

    assertThat(effects)
        .containsExactly(
            job.id(),
            reason,
            true,
            new Input(0),
            Optional.of(new Input(7)),
            Optional.empty(),
            Optional.empty(),
            true,
            false,
            job.id() + "/charge",
            "workflow.on_failure",
            job.id(),
            Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void redrivesAfterTheHandlerAndResumesOnlyWhatWasNotUndone(boolean isFinal) {
    Worker worker =
        worker(
            item -> {
              step(item, "reserve");
              throw new Reject("a bug");
            },
            isFinal,
            (failed, item) -> item.waitFor("go", Boolean.class));
    node.run(worker);
    Job<Void> first = handlerJob();

    assertThat(redrive(job, false).getAwaitingHandler()).isOne();
    first.signal("go", true);
    node.run(worker);
    if (isFinal) {
      assertThatThrownBy(() -> job.signal("approval", true)).hasMessageContaining("ended");
      assertThat(redrive(job, true).getUndone()).isOne();
    }
    assertThat(redrive(job, !isFinal).getNotResumable()).isZero();
    node.run(worker);

    assertThat(handlerJob().id()).isNotEqualTo(first.id());
    assertThat(effects).hasSize(isFinal ? 2 : 1);
  }

  @Test
  void rejectsAHandlerWhoseFailedJobWasRestartedWhenItReadsAStep() {
    AtomicBoolean broken = new AtomicBoolean(true);
    Worker worker =
        worker(
            item -> {
              if (broken.get()) {
                step(item, "reserve");
                throw new Reject("a bug");
              }
            },
            false,
            (failed, item) -> {
              if (broken.get()) {
                throw new Reject("a bug");
              }
              failed.finished("reserve");
            });
    node.run(worker);
    Job<Void> handler = handlerJob();
    broken.set(false);

    redrive(job, false);
    redrive(handler, false);
    node.run(worker);

    assertThat(handler.status().item().getError())
        .contains("cannot read the steps of the failed job");
    assertThat(handler.status().item().getHandlerJob()).isEmpty();
  }

  @Test
  void givesAJobNewStepKeysAfterItWasUndone() {
    Worker worker =
        worker(
            item -> {
              item.once("charge", () -> effects.add(item.stepKey("charge")));
              throw new Reject("a bug");
            },
            true,
            (failed, item) -> effects.add(failed.stepKey("charge")));

    node.run(worker);
    redrive(job, false);
    node.run(worker);

    String first = job.id() + "/charge";
    String second = job.id() + ".1/charge";
    assertThat(effects).containsExactly(first, first, second, second);
  }

  @Test
  void givesTheKeyOfAStepInALoopOnlyWithTheNameOfThatLoop() {
    Loop<Input, Integer, Boolean> book =
        (round, count) -> {
          round.once("seat", () -> {});
          if (count == 1) {
            effects.add(round.stepKey("seat"));
            throw new Reject("sold out");
          }
          return Loop.again(count + 1);
        };

    node.run(
        worker(
            item -> item.loop("seats", Integer.class, 0, Boolean.class, book),
            false,
            (failed, item) -> {
              effects.add(failed.stepKey("seat", "seats"));
              failed.stepKey("seat");
            }));

    String key = job.id() + "/seats/2/seat";
    assertThat(effects).containsExactly(key, key);
    assertThat(handlerJob().status().item().getError()).contains("call stepKey(name, loop)");
  }

  @Test
  void redrivesNoHandlerByItsParent() {
    node.run(
        worker(
            item -> {
              throw new Reject("a bug");
            },
            true,
            (failed, item) -> {
              throw new Reject("a bug");
            }));

    node.client()
        .redrive(
            QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").setParent(job.id()).build());

    assertThat(handlerJob().status().item().getDeadReason()).isEqualTo("rejected");
  }

  @Test
  void refusesAHandlerWithoutAKindOrWithPushDelivery() {
    Push push = Push.newBuilder().setQueueName("jobs").setUrl("https://shop.invalid").build();
    QueuesPutRequest put =
        QueuesPutRequest.newBuilder()
            .setQueueName("jobs")
            .addFailureHandlers(FailureHandler.getDefaultInstance())
            .build();
    assertThatThrownBy(() -> node.client().putQueue(put)).hasMessageContaining("needs the kind");

    node.client().putPush(push);

    assertThatThrownBy(() -> worker(item -> {}, false, (failed, item) -> {}))
        .hasMessageContaining("a pushed queue cannot have them");
  }

  @Test
  void readsAQueueOnceAndRegistersAgainAfterItWasMissing() {
    List<Object> calls = new CopyOnWriteArrayList<>();
    try (FakeNode restarted = new FakeNode()) {
      LocalCalls forgetting =
          new LocalCalls() {
            @Override
            public <Q extends Message, A extends Message> A call(
                Call<Q, A> call, Q request, Duration timeout) throws RefusedException {
              boolean hasRestarted = calls.contains(Call.QUEUE_LEASE);
              calls.add(call);
              if (request instanceof QueueLeaseRequest && !hasRestarted) {
                restarted.client().putQueue(QUEUE.declaration());
                throw new RefusedException(
                    Reply.newBuilder()
                        .setCode(400)
                        .setMessage("no such queue")
                        .putDetails("reason", "no-queue")
                        .build());
              }
              return (hasRestarted ? restarted : node).client().call(call, request, timeout);
            }
          };
      try (QueratorClient client =
              new QueratorClient(
                  ClientSettings.of(URI.create("http://querator.invalid")), forgetting);
          Tasks served = new Tasks(client);
          Worker worker =
              served.worker().onFailureResumable(WORKFLOW, (failed, item) -> {}).build()) {
        assertThat(calls).containsOnlyOnce(Call.QUEUES_INFO);

        worker.start();

        QueuesInfoRequest info = QueuesInfoRequest.newBuilder().setQueueName("jobs").build();
        await()
            .ignoreExceptions()
            .until(() -> restarted.client().queueInfo(info).getFailureHandlersCount() == 1);
      }
    }
  }

  @Test
  void restartsNoJobWhileItsFinalHandlerIsDead() {
    node.run(
        worker(
            item -> {
              throw new Reject("a bug");
            },
            true,
            (failed, item) -> {
              throw new Reject("a bug");
            }));

    assertThat(redrive(job, false).getAwaitingHandler()).isOne();
  }

  @Test
  void runsTheHandlerForArgumentsThatDoNotFitButNotForAJobThatAProducerAdded() {
    Worker worker =
        worker(
            item -> {},
            false,
            (failed, item) -> {
              effects.add(failed.reason());
              failed.payload();
            });
    node.queue("jobs").produce(NewItem.text("{").kind("workflow"));
    node.queue("jobs").produce(NewItem.json(new Input(1)).kind("workflow.on_failure"));

    assertThat(node.run(worker))
        .map(ending -> ending.error().replaceAll("(?s)[:;].*", ""))
        .containsExactly(
            "",
            "cannot decode the payload",
            "only the queue can add jobs of the kind 'workflow.on_failure'",
            "cannot decode the payload");
    assertThat(effects).containsExactly(Failed.Reason.REJECTED);
  }

  @Test
  void findsTheStateOfALoopAndTheStepsOfItsLastRound() {
    Loop<Input, Integer, Boolean> book =
        (round, count) -> {
          round.once("seat", String.class, () -> "seat " + count);
          if (count == 2) {
            throw new Reject("sold out");
          }
          return Loop.again(count + 1);
        };

    node.run(
        worker(
            item -> item.loop("seats", Integer.class, 0, Boolean.class, book),
            false,
            (failed, item) ->
                effects.addAll(
                    List.of(
                        failed.saved("seats", Integer.class),
                        failed.finished("seats"),
                        failed.saved("seat", String.class)))));

    assertThat(effects).containsExactly(Optional.of(2), false, Optional.of("seat 2"));
  }

  @Test
  void runsTheHandlersOfExpiredJobsAndCancelledPartsThroughReplays() {
    node.compareReplays().client().updateQueue("jobs", queue -> queue.setExpireTimeout("1m"));
    Task<Input, Input> part = ECHO.using(item -> item.group("g"));
    Worker worker =
        tasks
            .worker()
            .handleVoid(
                WORKFLOW,
                item ->
                    item.gather(
                        "parts", List.of(part.item(new Input(1))), Integer.class, parts -> 0))
            .handle(
                ECHO,
                item -> {
                  item.once("reserve", () -> {});
                  return item.waitFor("never", Input.class);
                })
            .onFailureResumable(
                ECHO,
                (failed, item) ->
                    item.once(
                        "undo-" + failed.finished("reserve"), () -> effects.add(failed.reason())))
            .build();
    node.runFor(Duration.ZERO, worker);
    tasks.enqueue(part, new Input(2));
    String deleted = tasks.enqueue(ECHO, new Input(3)).id();
    node.client()
        .deleteItems(
            StorageItemsDeleteRequest.newBuilder().setQueueName("jobs").addIds(deleted).build());

    node.runFor(Duration.ofSeconds(61), worker);
    job.cancel("");
    node.runFor(Duration.ZERO, worker);

    assertThat(effects).containsExactly(Failed.Reason.EXPIRED, Failed.Reason.CANCELLED);
  }

  @Test
  void refusesASecondHandlerAndAQueueWithoutKeep() {
    Task<Input, Void> task = TaskQueue.named("forgetful").task("order", Input.class);
    TaskWorkerBuilder worker = tasks.worker().onFailureResumable(task, (failed, item) -> {});

    assertThatThrownBy(() -> worker.onFailureFinal(task, (failed, item) -> {}))
        .hasMessageContaining("already has a failure handler");
    assertThatThrownBy(worker::build)
        .hasMessageMatching("cannot register the failure handlers .*keep.*");
  }

  @Test
  void writesOnlyTheHandlersThatDifferAndFailsIfItCannot() {
    worker(item -> {}, false, (failed, item) -> {});
    LocalCalls refusing =
        new LocalCalls() {
          @Override
          public <Q extends Message, A extends Message> A call(
              Call<Q, A> call, Q request, Duration timeout) throws RefusedException {
            if (request instanceof QueuesPutRequest put && put.getFailureHandlersCount() > 0) {
              throw new RefusedException(
                  Reply.newBuilder()
                      .setCode(403)
                      .setMessage("no")
                      .putDetails("reason", "no-permission")
                      .build());
            }
            return node.client().call(call, request, timeout);
          }
        };

    try (QueratorClient client =
            new QueratorClient(ClientSettings.of(URI.create("http://querator.invalid")), refusing);
        Tasks restricted = new Tasks(client)) {
      restricted.worker().handleVoid(WORKFLOW, item -> {}).build().close();
      restricted.worker().onFailureResumable(WORKFLOW, (failed, item) -> {}).build().close();

      assertThatThrownBy(restricted.worker().onFailureFinal(WORKFLOW, (failed, item) -> {})::build)
          .hasMessageContaining("apply: failure_handlers: [{kind: \"workflow\", final: true}]");
    }
  }
}
