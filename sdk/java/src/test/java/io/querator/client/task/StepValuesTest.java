package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.message.Checkpoint;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class StepValuesTest extends WorkflowFixture {
  record Children(List<Job<Input>> jobs) {}

  record Purge(int number, boolean dryRun) {}

  record Untyped(Map<String, Object> values) {}

  record Shipment(Comparable<String> label) {}

  @Test
  void returnsJobHandles() {
    run(item -> {
      Job<?> one = item.once("one", Job.class, () -> tasks.enqueue(ECHO, new Input(1)));
      Children more =
          item.once(
              "more",
              Children.class,
              () -> new Children(tasks.enqueueAll(ECHO, List.of(new Input(2)))));
      item.pause("wait", DAY);
      effects.add(one.result(Duration.ZERO));
      effects.add(more.jobs().getFirst().result(Duration.ZERO));
    });

    assertCompleted(new Input(1), new Input(2));
  }

  @Test
  void neverCompensatesAStepWhoseValueDoesNotFit() {
    run(item -> {
      try {
        item.once(
            "ship",
            Shipment.class,
            () -> {
              effects.add("ship");
              return new Shipment("a");
            });
      } catch (Throwable e) {
        step(item, "refund");
      }
    });

    assertRejected("the step 'ship' has run, but its value does not fit", "ship");
    assertThat(checkpoints()).map(Checkpoint::getName).containsExactly("ship");
  }

  @Test
  void refusesATypeThatCannotBeReadBeforeTheStepRuns() {
    run(item ->
        item.once(
            "x",
            Runnable.class,
            () -> {
              effects.add("x");
              return () -> {};
            }));

    assertRejected("no JSON can be read as java.lang.Runnable");
  }

  private void rawStep(Item<Input> item) throws Exception {
    effects.add(item.once("x", Map.class, () -> Map.of(1, effects.add("x"))));
  }

  @Test
  void refusesARawTypeBeforeTheStepRuns() {
    run(this::rawStep);

    assertRejected("the raw type java.util.Map");
  }

  @Test
  void admitsOnlyBooleansForABooleanFallback() {
    job.signal("approval", "False");

    run(item -> effects.add(item.waitFor("approval", Object.class, DAY, false)));

    assertRejected("cannot decode the signal 'approval'");
  }

  @Test
  void leavesAnUnknownArgumentToANewerWorker() {
    job.cancel();
    Task<Purge, Void> newer = QUEUE.task("workflow", Purge.class);
    tasks.enqueue(newer, new Purge(7, true));

    assertThat(run(item -> effects.add(item.payload())))
        .map(Ending::kind)
        .containsExactly(Ending.Kind.RELEASED);
    node.run(tasks.worker().handleVoid(newer, item -> effects.add(item.payload())).build());

    assertThat(effects).containsExactly(new Purge(7, true));
  }

  @Test
  void refusesAnArgumentThatWouldArriveAsAnotherType() {
    Task<Untyped, Void> task = QUEUE.task("untyped", Untyped.class);

    tasks.enqueue(task, new Untyped(Map.of("plain", List.of(1, "a", Map.of("b", true)))));

    assertThatThrownBy(() -> tasks.enqueue(task, new Untyped(Map.of("at", List.of(Instant.EPOCH)))))
        .hasMessageContainingAll("payload.values[at][0]", "java.time.Instant");
    assertThatThrownBy(() -> tasks.enqueue(task, new Untyped(Map.of("names", Map.of(1, "a")))))
        .hasMessageContaining("its key would change");
  }

  @Test
  void rejectsAResultThatCannotBeStoredUnlessNobodyCanReadIt() {
    Worker worker = worker(item -> item.setResult("x".repeat(70_000)));

    assertThat(node.run(worker)).hasSize(1);
    assertRejected("the result cannot be stored");

    node.client().updateQueue("jobs", queue -> queue.setKeep("0s"));
    tasks.enqueue(WORKFLOW, new Input(1));
    assertThat(node.run(worker)).map(Ending::kind).containsExactly(Ending.Kind.COMPLETED);
  }

  @Test
  void givesStepsTheirOwnAllowanceAndStartsNoneInAFullJob() {
    IntStream.range(0, 256).forEach(n -> job.signal("flood " + n, "x".repeat(65_534)));

    run(item -> {
      for (int n = 0; n < 16; n++) {
        item.once("large " + n, String.class, () -> "x".repeat((1 << 20) - 2));
      }
      step(item, "charge");
    });

    assertRejected("the step 'charge' cannot start, because the job's checkpoints are full");
  }
}
