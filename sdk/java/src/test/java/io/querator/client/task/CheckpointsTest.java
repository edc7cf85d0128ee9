package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.SplitOptions;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CheckpointsTest {
  record Input(int number) {}

  private static final TaskQueue QUEUE = TaskQueue.named("jobs").keep(Duration.ofDays(30));
  private static final Task<Input, Void> WORKFLOW = QUEUE.task("workflow", Input.class);
  private static final Task<Input, Integer> SEGMENT =
      QUEUE.task("segment", Input.class, Integer.class);

  @AutoClose private final FakeNode node = new FakeNode();
  @AutoClose private final Tasks tasks = new Tasks(node.client());
  private final Job<Void> job = tasks.enqueue(WORKFLOW, new Input(3));
  private final List<Object> effects = new CopyOnWriteArrayList<>();
  private int brokenSegment = -1;

  private Worker worker(Handler<Input> handler) {
    return tasks.worker().handleVoid(WORKFLOW, handler).handle(SEGMENT, this::segment).build();
  }

  private int segment(Item<Input> item) {
    if (item.payload().number() == brokenSegment) {
      throw new Reject("bad frame");
    }
    effects.add(item.payload().number());
    return item.payload().number();
  }

  private void order(Item<Input> item) throws Exception {
    Input hold =
        item.once(
            "reserve",
            Input.class,
            () -> {
              effects.add("reserve");
              return new Input(7);
            });
    try {
      if (!item.waitFor("approval", Boolean.class, Duration.ofDays(3), false)) {
        throw new Reject("not approved");
      }
      item.once("charge", () -> effects.add("charge"));
    } catch (Reject e) {
      item.once("release", () -> effects.add("release " + hold.number()));
      throw e;
    }
    item.pause("cooling-off", Duration.ofDays(14));
    item.once("survey", () -> effects.add("survey"));
  }

  private static String film(Item<Input> item, String name, SplitOptions options) throws Exception {
    List<NewItem> segments = IntStream.range(0, 3).mapToObj(Input::new).map(SEGMENT::item).toList();
    return item.gather(
        name, segments, options, String.class, parts -> SEGMENT.results(parts).toString());
  }

  private void redrive(QueueRedriveRequest.Builder request) {
    node.client().redrive(request.setDeadQueue("jobs-dead").build());
  }

  @Test
  void runsEachStepOfASagaOnceThroughCrashes() {
    Worker worker = worker(this::order);
    node.crashAfterEachStep().runFor(Duration.ofDays(2), worker);
    assertThat(job.status().state()).isEqualTo(JobState.WAITING_FOR_SIGNAL);

    assertThat(job.signal("approval", true)).isTrue();
    node.runFor(Duration.ofDays(13), worker);
    assertThat(job.status().state()).isEqualTo(JobState.SLEEPING);
    node.run(worker);

    assertThat(effects).containsExactly("reserve", "charge", "survey");
    assertThat(job.status().state()).isEqualTo(JobState.COMPLETED);
  }

  @Test
  void repeatsATimeoutAfterARedriveUnlessTheJobRestarts() {
    node.run(worker(this::order));
    redrive(QueueRedriveRequest.newBuilder());
    assertThat(job.signal("approval", true)).isFalse();
    node.run(worker(this::order));
    assertThat(effects).containsExactly("reserve", "release 7");

    redrive(QueueRedriveRequest.newBuilder().setResume(false));
    job.signal("approval", true);
    node.run(worker(this::order));

    assertThat(effects).containsExactly("reserve", "release 7", "reserve", "charge", "survey");
  }

  @Test
  void continuesAtTheSavedPosition() {
    List<Ending> attempts =
        node.crashAfterEachStep()
            .run(
                worker(item -> {
                  for (int epoch = item.saved("epoch", Integer.class).orElse(0);
                      epoch < 3;
                      epoch++) {
                    effects.add(epoch);
                    item.save("epoch", epoch + 1);
                  }
                }));

    assertThat(attempts).hasSize(4);
    assertThat(effects).containsExactly(0, 1, 2);
  }

  @Test
  void finishesAGatherAfterItsDeadPartIsRedriven() {
    Worker worker =
        worker(item -> effects.add(film(item, "film", SplitOptions.DEFAULTS.requireSuccess())));
    brokenSegment = 1;
    node.crashAfterEachStep().run(worker);
    assertThat(job.openParts().getItemsList())
        .map(QueuePart::getError)
        .containsExactly("bad frame");

    brokenSegment = -1;
    redrive(QueueRedriveRequest.newBuilder().setParent(job.id()));
    node.run(worker);

    assertThat(effects).containsExactly(0, 2, 1, "[0, 1, 2]");
  }

  @Test
  void remembersAFailedGatherWhenAnotherOneFollows() {
    brokenSegment = 1;

    node.run(
        worker(item -> {
          try {
            film(item, "first", SplitOptions.DEFAULTS);
          } catch (Reject e) {
            brokenSegment = -1;
            effects.add(film(item, "second", SplitOptions.DEFAULTS) + " after " + e.getMessage());
          }
        }));

    assertThat(effects)
        .containsExactly(
            0,
            2,
            0,
            1,
            2,
            "[0, 1, 2] after gather 'first': 1 of 3 parts failed; part 1 (rejected): bad frame");
  }

  @Test
  void continuesAfterADeployAddsAGatherBeforeTheOneThatIsWaiting() {
    node.queue("jobs").drain(worker(item -> film(item, "old", SplitOptions.DEFAULTS)));

    node.crashAfterEachStep()
        .run(
            worker(item ->
                effects.add(
                    film(item, "new", SplitOptions.DEFAULTS)
                        + film(item, "old", SplitOptions.DEFAULTS))));

    assertThat(effects).containsExactly(0, 1, 2, 0, 1, 2, "[0, 1, 2][0, 1, 2]");
  }

  @Test
  void refusesAGatherWhoseNameKeepsChanging() {
    node.run(worker(item -> film(item, "film " + item.step(), SplitOptions.DEFAULTS)));

    assertThat(job.status().item().getError()).contains("changes in every attempt", "'film 3'");
  }

  @Test
  void cancelsTheParts() {
    Worker worker = worker(item -> film(item, "film", SplitOptions.DEFAULTS));
    node.queue("jobs").drain(worker);

    job.cancel();

    assertThat(node.run(worker)).isEmpty();
  }

  @Test
  void runsNoCompensationAfterACancel() {
    node.run(
        worker(item -> {
          job.cancel("stop");
          effects.add(item.cancelMessage().orElseThrow());
          item.once("release", () -> effects.add("release"));
        }));

    assertThat(effects).containsExactly("stop");
    assertThat(job.status().state()).isEqualTo(JobState.CANCELLED);
  }

  @Test
  void waitsAlthoughTheHandlerCatchesEverything() {
    List<Throwable> caught = new CopyOnWriteArrayList<>();

    node.run(
        worker(item -> {
          caught.add(catchThrowable(() -> item.waitFor("go", String.class)));
          caught.add(catchThrowable(() -> item.once("next", () -> effects.add("next"))));
          item.then(SEGMENT.item(new Input(1)));
        }));

    assertThat(caught).hasSize(2).hasOnlyElementsOfType(Error.class);
    assertThat(effects).isEmpty();
    assertThat(job.status().state()).isEqualTo(JobState.WAITING_FOR_SIGNAL);
  }

  @Test
  void storesARunningStepBeforeTheJobWaits() {
    Thread handler = Thread.currentThread();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    AtomicBoolean left = new AtomicBoolean();
    Item.Action slow =
        () -> {
          started.complete(true);
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> left.get() && handler.getState() == Thread.State.WAITING);
        };

    node.run(
        worker(item -> {
          Thread.startVirtualThread(
              new FutureTask<>(() -> {
                item.once("slow", slow);
                return true;
              }));
          started.join();
          left.set(true);
          item.waitFor("go", String.class);
        }));

    assertThat(
            node.client()
                .checkpoints(
                    QueueCheckpointsRequest.newBuilder()
                        .setQueueName("jobs")
                        .setId(job.id())
                        .build())
                .getItemsList())
        .map(Checkpoint::getName)
        .containsExactly("slow");
  }

  @Test
  void returnsTheFirstSignalAndReadsPlainTextAsAString() {
    node.client()
        .signal(
            QueueSignalRequest.newBuilder()
                .setQueueName("jobs")
                .setId(job.id())
                .setName("no")
                .setValue("too dear")
                .build());
    job.signal("yes", true);

    node.crashAfterEachStep()
        .run(
            worker(item -> {
              assertThat(item.waitForAny(List.of("a", "b".repeat(256)), Duration.ofDays(1)))
                  .isEmpty();
              item.pause("years", Duration.ofDays(1000));
              effects.add(item.waitForAny(List.of("yes", "no")).value(String.class));
            }));

    assertThat(effects).containsExactly("too dear");
  }

  @Test
  void returnsTheStoredFormInTheFirstAttemptAndRefusesARepeatedName() {
    Ending ending =
        FakeQueue.runItem(
            item -> {
              effects.add(item.once("a", Object.class, () -> new TreeMap<>(Map.of("number", 1))));
              item.once("a", () -> {});
            },
            "");

    assertThat(effects)
        .containsExactly(Map.of("number", 1))
        .doesNotHaveAnyElementsOfTypes(TreeMap.class);
    assertThat(ending.error()).contains("'a' is used twice");
  }

  @Test
  void rejectsTheJobIfAResultCannotBeStored() {
    List<Ending> endings =
        node.run(
            worker(item -> {
              try {
                item.once("large", String.class, () -> "x".repeat(1 << 20));
              } catch (Reject e) {
                effects.add("compensated");
              }
            }));

    assertThat(endings).map(Ending::kind).containsExactly(Ending.Kind.REJECTED);
    assertThat(effects).isEmpty();
  }

  @Test
  void runsNoStepInAQueueWithoutKeep() {
    Worker worker = worker(this::order);
    node.client().updateQueue("jobs", queue -> queue.setKeep("0s"));

    assertThat(node.run(worker)).hasSize(10).allMatch(ending -> ending.error().contains("keep"));
    assertThat(effects).isEmpty();
    assertThat(job.status().state()).isEqualTo(JobState.DEAD);
  }

  @Test
  void runsASagaInAPlainFakeQueue() {
    FakeQueue queue = new FakeQueue();
    Worker worker = Worker.builder(node.client(), "q").handle(Input.class, this::order).build();
    String id = queue.produce(NewItem.json(new Input(1))).id();

    queue.drain(worker);
    queue.signal(id, "approval", true);
    queue.drain(worker);
    queue.drain(worker);

    assertThat(effects).containsExactly("reserve", "charge", "survey");
    assertThat(queue.cancel(id, "")).isEqualTo("completed");
  }

  @Test
  void remembersAFailedGatherAfterAPlainSplit() {
    brokenSegment = 1;

    node.run(
        worker(item -> {
          try {
            film(item, "film", SplitOptions.DEFAULTS);
          } catch (Reject e) {
            if (item.step() == 1) {
              item.split(List.of(SEGMENT.item(new Input(9))));
            }
          }
        }));

    assertThat(effects).containsExactly(0, 2, 9);
  }

  @Test
  void storesNothingForAStepThatSwallowsAWait() {
    Worker worker =
        worker(item ->
            item.once(
                "outer",
                () -> {
                  if (catchThrowable(() -> item.waitFor("go", Boolean.class)) != null) {
                    throw new Reject("not approved");
                  }
                }));

    node.run(worker);
    job.signal("go", true);
    node.run(worker);

    assertThat(job.status().state()).isEqualTo(JobState.COMPLETED);
  }

  @Test
  void finishesOrRetriesAStepThatRunsBesideAWait() {
    node.run(
        worker(item -> {
          CompletableFuture<Boolean> started = new CompletableFuture<>();
          CompletableFuture<Boolean> waiting = new CompletableFuture<>();
          Item.Action ask =
              () -> {
                started.complete(true);
                waiting.join();
                item.save("phase", "asking");
                if (item.attempts() == 1) {
                  throw new IOException("the mail server is down");
                }
                effects.add("asked");
              };
          Thread.startVirtualThread(
              new FutureTask<>(() -> {
                item.once("ask", ask);
                return true;
              }));
          started.join();
          try {
            item.waitFor("answer", String.class);
          } finally {
            waiting.complete(true);
          }
        }));

    assertThat(effects).containsExactly("asked");
    assertThat(job.status().state()).isEqualTo(JobState.WAITING_FOR_SIGNAL);
  }

  @Test
  void letsAMiddlewareMakeTheHandlerAStep() {
    node.run(
        tasks
            .worker()
            .configure(worker -> worker.use((item, next) -> item.once("all", next::proceed)))
            .handleVoid(WORKFLOW, this::order)
            .build());

    assertThat(effects).containsExactly("reserve", "release 7");
  }
}
