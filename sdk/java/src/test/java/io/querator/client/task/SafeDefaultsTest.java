package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.Handler;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Reject;
import io.querator.client.work.SentryEvents;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Obvious programs, which set no option, lose no work.
final class SafeDefaultsTest extends WorkflowFixture {
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Tolerant(int number) {}

  private static final NewItem EXTENDED = NewItem.json(Map.of("number", 7, "dryRun", true));

  private final FakeQueue queue = new FakeQueue();
  private final Worker.Builder plain = Worker.builder(node.client(), "fake");

  private List<Ending.Kind> drain() {
    return queue.drain(plain.build()).stream().map(Ending::kind).toList();
  }

  @Test
  void givesBackAnUnknownKind() {
    queue.produce(NewItem.text("").kind("newer"));
    plain.handle("known", String.class, effects::add);

    assertThat(drain()).containsExactly(Ending.Kind.RELEASED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givesBackAnUnknownFieldUnlessTheClassWelcomesIt(boolean batches) {
    queue.produceAll(
        List.of(EXTENDED.kind("a"), NewItem.json(new Input(1)).kind("a"), EXTENDED.kind("b")));
    if (batches) {
      plain
          .batches(10)
          .handleBatch("a", Input.class, all -> all.forEach(one -> effects.add(one.payload())))
          .handleBatch("b", Tolerant.class, all -> effects.add(all.getFirst().payload()));
    } else {
      plain
          .handle("a", Input.class, item -> effects.add(item.payload()))
          .handle("b", Tolerant.class, item -> effects.add(item.payload()));
    }

    assertThat(drain())
        .containsExactly(Ending.Kind.RELEASED, Ending.Kind.COMPLETED, Ending.Kind.COMPLETED);
    assertThat(effects).containsExactlyInAnyOrder(new Input(1), new Tolerant(7));
  }

  @Test
  void runsATaskWhoseClassWelcomesExtraFields() {
    job.cancel();
    node.queue("jobs").produce(EXTENDED.kind("open"));
    Task<Tolerant, Void> task = QUEUE.task("open", Tolerant.class);

    node.run(tasks.worker().handleVoid(task, item -> effects.add(item.payload())).build());

    assertThat(effects).containsExactly(new Tolerant(7));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void explainsThatADeadJobHasCaughtAStepsErrorInVain(boolean ownLimit) {
    Handler<Input> handler =
        item -> {
          try {
            item.once("card", failing("card", new IOException("declined" + "!".repeat(5_000))));
          } catch (IOException e) {
            step(item, "invoice");
          }
        };

    run(ownLimit ? Handler.withMaxAttempts(2, handler) : handler);

    assertThat(job.status().state()).isEqualTo(JobState.DEAD);
    assertThat(job.status().item().getError())
        .startsWith("java.io.IOException: declined")
        .contains("caught that of the step 'card'", "give that step attempts and catch Reject");
  }

  @Test
  void addsNoExplanationIfTheHandlerRejectsTheJobItself() {
    run(item -> {
      try {
        item.once("card", failing("card", new IOException()));
      } catch (IOException e) {
        throw new Reject("given up");
      }
    });

    assertThat(job.status().item().getError()).isEqualTo("given up");
  }

  private static CompletableFuture<String> sendAsync(Object anything) {
    return CompletableFuture.completedFuture(anything.toString());
  }

  @Test
  @SuppressWarnings({"FutureReturnValueIgnored", "ReturnValueIgnored", "CheckReturnValue"})
  void refusesAHandlerThatDropsUnfinishedWork() {
    for (ThrowingCallable registration :
        List.<ThrowingCallable>of(
            () -> plain.handle(Input.class, item -> sendAsync(item)),
            () -> plain.handle(Input.class, SafeDefaultsTest::sendAsync),
            () -> plain.handle(Input.class, item -> Stream.of(item).peek(effects::add)),
            () -> plain.handleBatch(Input.class, items -> sendAsync(items).thenRun(effects::clear)),
            () -> plain.use((item, _) -> sendAsync(item)),
            () -> Handler.withMaxAttempts(2, item -> sendAsync(item)),
            () -> Handler.retryingOn(List.of(), item -> sendAsync(item)),
            () -> FakeQueue.runItem(item -> sendAsync(item), ""),
            () -> tasks.worker().handleVoid(WORKFLOW, item -> sendAsync(item)),
            () -> tasks.worker().onFailureFinal(WORKFLOW, (failed, _) -> sendAsync(failed)))) {
      assertThatIllegalArgumentException()
          .isThrownBy(registration)
          .withMessageContainingAll("SafeDefaultsTest drops unfinished work", "join()");
    }
  }

  @Test
  void acceptsOrdinaryHandlers() {
    for (Handler<String> handler :
        List.<Handler<String>>of(
            _ -> {},
            effects::add,
            item -> effects.add(item),
            item -> sendAsync(item).join(),
            item -> {
              var _ = sendAsync(item);
            })) {
      assertThat(FakeQueue.runItem(handler, "").kind()).isEqualTo(Ending.Kind.COMPLETED);
    }
  }

  @Test
  void logsOnceThatItemsWhoseFuturesNobodyReadsAreNotStored() {
    try (SentryEvents log = new SentryEvents(Level.WARN)) {
      try (Producer producer = Producer.to(node.client(), "undeclared")) {
        var _ = producer.produceAsync(NewItem.text("a"));
        var _ = producer.produceAsync(NewItem.text("b"));
      }

      assertThat(log.messages()).filteredOn(text -> text.contains("queue=undeclared")).hasSize(1);
    }
  }
}
