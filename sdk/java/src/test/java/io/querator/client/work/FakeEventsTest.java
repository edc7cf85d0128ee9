package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.Call;
import io.querator.client.internal.base.Endings;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Batches, holds, `strict_order` and topics in the fakes.
final class FakeEventsTest {
  record Event(int number) {}

  private static final TaskQueue QUEUE = TaskQueue.named("events").keep(Duration.ofDays(7 * 365));
  private static final Task<Event, Void> EVENT = QUEUE.task("event", Event.class);

  @AutoClose private final FakeNode node = new FakeNode();
  @AutoClose private final Tasks tasks = new Tasks(node.client());
  private final List<Object> seen = new ArrayList<>();

  private Worker batches(int size, BatchHandler<Event> handler) {
    return tasks
        .worker()
        .handleBatch(EVENT, handler)
        .configure(worker -> worker.batches(size, Duration.ofMinutes(1)))
        .build();
  }

  private void record(List<Item<Event>> items) {
    seen.add(items.stream().map(item -> item.payload().number()).toList());
  }

  @Test
  void runsHalvesWithNewListsAndWithoutEarlierMarks() {
    List<Ending> endings =
        FakeQueue.runBatch(
            items -> {
              List<String> payloads = items.stream().map(Item::payload).toList();
              seen.add(String.join("", payloads));
              if (payloads.contains("c")) {
                items.forEach(item -> item.fail(new GiveBack()));
                items.clear();
                throw new Reject("bad");
              }
            },
            List.of("a", "b", "c", "d", "e"));

    assertThat(seen).containsExactly("abcde", "abc", "ab", "c", "de");
    assertThat(endings).map(Ending::error).containsExactly("", "", "bad", "", "");
    assertThat(endings).filteredOn(Endings.COMPLETED::equals).hasSize(4);
  }

  record Row(List<Integer> prices) {}

  private void multiply(List<Row> rows) {
    rows.forEach(row -> row.prices().replaceAll(price -> price * 100));
    if (rows.stream().anyMatch(row -> row.prices().contains(0))) {
      throw new Reject("bad");
    }
    rows.forEach(row -> seen.addAll(row.prices()));
  }

  private static List<Row> rows() {
    return Stream.of(5, 6, 0, 7).map(price -> new Row(Arrays.asList(price))).toList();
  }

  @Test
  void givesEachCallOfATaskItsPayloadsAsTheyWereSent() {
    Task<Row, Void> task = QUEUE.task("row", Row.class);
    tasks.enqueueAll(task, rows());

    node.run(
        tasks
            .worker()
            .handleBatch(task, items -> multiply(items.stream().map(Item::payload).toList()))
            .configure(worker -> worker.batches(4))
            .build());

    assertThat(seen).containsExactly(500, 600, 700);
  }

  @Test
  void runsEachHalfWithThePayloadsAsTheyWereGiven() {
    FakeQueue.runBatch(items -> multiply(items.stream().map(Item::payload).toList()), rows());

    assertThat(seen).containsExactly(500, 600, 700);
  }

  @Test
  void refusesToRunAgainWithAChangedPayloadThatItCannotCopy() {
    List<Ending> endings =
        FakeQueue.runBatch(
            items -> {
              items.getFirst().payload().add(2L);
              throw new Reject("bad");
            },
            List.of(new ArrayList<Object>(List.of(Duration.ZERO)), new ArrayList<Object>()));

    assertThat(endings.getFirst().error()).contains("runBatch cannot copy", "FakeQueue.drain");
    assertThat(endings.getLast().error()).isEqualTo("bad");
  }

  @Test
  void givesAHandlerUnchangedBytesWhenMiddlewareCallsItAgain() {
    FakeQueue queue = new FakeQueue();
    queue.produce(NewItem.text("a"));

    queue.drain(
        Worker.builder(node.client(), "fake")
            .use((_, next) -> {
              next.proceed();
              next.proceed();
            })
            .handle(Codec.bytes(), item -> seen.add((char) item.payload()[0]++))
            .build());

    assertThat(seen).containsExactly('a', 'a');
  }

  @Test
  void postponesTheHalvesThatHaveNotRunAndKeepsEarlierOutcomes() {
    List<Ending> endings =
        FakeQueue.runBatch(
            items -> {
              if (items.size() > 1) {
                throw new IOException("too many");
              }
              if (items.getFirst().payload() == 2) {
                throw new RetryLater("down");
              }
            },
            List.of(1, 2, 3, 4));

    assertThat(endings).map(Ending::error).containsExactly("", "down", "down", "down");
  }

  @Test
  void refusesWhatNeedsASingleItemHandler() {
    assertThat(
            FakeQueue.runBatch(items -> items.getFirst().save("a", 1), List.of(1))
                .getFirst()
                .error())
        .contains("a batch handler cannot use steps or waits");
    assertThat(
            FakeQueue.runBatch(items -> items.getFirst().setResult(1), List.of(1))
                .getFirst()
                .error())
        .contains("a batch handler cannot have results, follow-ups or parts");
    assertThat(FakeQueue.runItem(item -> item.fail(new GiveBack()), 1).error())
        .contains("fail is only for batch handlers");
    assertThatThrownBy(() -> tasks.worker().handleBatch(EVENT.maxAttempts(2), _ -> {}))
        .hasMessageContaining("use the queue's settings");
  }

  @Test
  void batchesTheDueJobsWithOneOfEachGroup() {
    tasks.enqueueAll(EVENT.using(job -> job.group("g")), List.of(new Event(1), new Event(2)));
    tasks.enqueueAll(EVENT, List.of(new Event(3), new Event(4), new Event(5)));

    node.run(batches(3, this::record));

    assertThat(seen).containsExactly(List.of(1, 3, 4), List.of(2, 5));
  }

  @Test
  void keepsJobsThatItCannotReadFromTheHandlerAndStoresNoCheckpoint() {
    Worker worker = batches(10, this::record);
    FakeQueue queue = node.queue("events");
    String newer = queue.produce(NewItem.json(Map.of("number", 1, "more", 2)).kind("event")).id();
    queue.produce(NewItem.text("{no JSON").kind("event"));
    queue.produce(NewItem.text("{}").kind("unknown"));
    tasks.enqueue(EVENT, new Event(4));

    assertThat(node.run(worker))
        .map(ending -> ending.kind().name())
        .containsExactly("RELEASED", "REJECTED", "COMPLETED", "RELEASED");
    assertThat(seen).containsExactly(List.of(4));
    assertThat(tasks.job(EVENT, newer).status().item().getHasCheckpoints()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler", "step", "step with attempts", "inner step", "thread", "loop"})
  void holdsTheQueueForAtMostAnHour(String place) {
    tasks.enqueueAll(EVENT, List.of(new Event(1), new Event(2)));
    StepOptions attempts = StepOptions.attempts(3);
    Handler<Event> handler =
        item -> {
          Item.Action call =
              () -> {
                seen.add(item.payload().number());
                if (seen.size() == 1) {
                  throw GiveBack.holding(Duration.ofHours(2));
                }
              };
          switch (place) {
            case "handler" -> call.run();
            case "step" -> item.once("call", call);
            case "step with attempts" -> item.once("call", attempts, call);
            case "inner step" -> item.once("outer", attempts, () -> item.once("call", call));
            case "thread" ->
                CompletableFuture.runAsync(() -> item.onceUnchecked("call", attempts, call)).join();
            default ->
                item.loop(
                    "rounds",
                    Integer.class,
                    0,
                    Integer.class,
                    (round, state) -> {
                      round.once("call", attempts, call);
                      return Loop.done(state);
                    });
          }
        };
    Worker worker = tasks.worker().handleVoid(EVENT.maxAttempts(1), handler).build();

    node.runFor(Duration.ofMinutes(59), worker);
    assertThat(seen).containsExactly(1);
    node.run(worker);
    assertThat(seen).containsExactly(1, 2, 1);
  }

  @Test
  void endsADrainAtAHold() {
    tasks.enqueueAll(EVENT, List.of(new Event(1), new Event(2)));
    Worker worker =
        batches(1, items -> items.getFirst().fail(GiveBack.holding(Duration.ofHours(1))));

    assertThat(node.queue("events").drain(worker)).hasSize(1);
    assertThat(node.queue("events").drain(worker)).hasSize(1);
  }

  @Test
  void blocksAGroupUnderStrictOrderUntilAFixIsDeployed() {
    Task<Event, Void> task =
        QUEUE
            .strictOrder()
            .settings(queue -> queue.setExpireTimeout("1h"))
            .task("event", Event.class);
    tasks.enqueue(task.using(job -> job.group("g")), new Event(1));
    tasks.enqueue(task.using(job -> job.group("g").priority(1)), new Event(2));
    tasks.enqueue(task.using(job -> job.group("h")), new Event(3));
    Handler<Event> fixed = item -> seen.add(item.payload().number());
    Handler<Event> broken =
        item -> {
          if (item.payload().number() == 1) {
            throw new Reject("bug");
          }
          fixed.handle(item);
        };
    Worker first =
        tasks
            .worker()
            .handleVoid(task, broken)
            .onFailureResumable(task, (_, _) -> seen.add("dead"))
            .build();

    assertThat(node.run(first)).hasSize(2);
    assertThat(node.runFor(Duration.ofHours(2), first)).hasSize(120);
    node.run(tasks.worker().handleVoid(task, fixed).build());

    assertThat(seen).containsExactly(3, 1, 2);
  }

  @Test
  void aPublisherCreatesAMissingTopicAsATopic() {
    tasks.enqueue(QUEUE.topic().task("event", Event.class), new Event(1));

    assertThat(node.requests(Call.QUEUES_PUT)).singleElement().matches(QueuesPutRequest::getTopic);
  }

  @Test
  void namesTheLongestDurationThatANodeAccepts() {
    assertThatThrownBy(() -> QUEUE.keep(Duration.ofDays(3651))).hasMessageContaining("3650 days");
    assertThatThrownBy(() -> EVENT.every(Duration.ofDays(366), new Event(1)))
        .hasMessageContaining("365 days");
  }

  @Test
  void warnsOnceOfARetryLoopThatCatchesAWait() {
    tasks.enqueue(EVENT, new Event(1));
    Handler<Event> retrying =
        item -> {
          for (int i = 0; i < 3; i++) {
            try {
              item.waitFor("approval", Boolean.class);
            } catch (Error e) {
              seen.add(i);
            }
          }
        };

    try (SentryEvents log = new SentryEvents(ch.qos.logback.classic.Level.WARN)) {
      node.run(tasks.worker().handleVoid(EVENT, retrying).build());

      assertThat(log.messages()).filteredOn(line -> line.contains("retry loop")).hasSize(1);
    }
  }
}
