package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.client.work.SentryEvents;
import io.querator.client.work.StepOptions;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The modes before 0.6 keep their behaviour, and warn once of each difference.
final class EarlierModeWarningsTest extends WorkflowFixture {
  // A process warns once for each queue.
  private final TaskQueue queue = TaskQueue.named("warnings-" + UUID.randomUUID()).keep(DAY);
  private final Task<Input, Void> task = queue.task("order", Input.class).maxAttempts(1);

  private void assertCompletesWithWarning(String warning, Handler<Input> handler) {
    try (SentryEvents log = new SentryEvents(Level.WARN)) {
      List<Job<Void>> jobs = tasks.enqueueAll(task, List.of(new Input(1), new Input(2)));

      node.run(tasks.worker().handleVoid(task, handler).build());

      assertThat(jobs).allMatch(one -> one.status().state() == JobState.COMPLETED);
      assertThat(log.messages()).filteredOn(text -> text.contains(warning)).hasSize(1);
    }
  }

  private void decline(Item<?> item) {
    assertThatThrownBy(
            () -> item.once("card", StepOptions.attempts(3), failing("card", new Declined())))
        .isInstanceOf(Reject.class);
  }

  @Test
  void aCancelByAliasFindsNoJob() {
    assertCompletesWithWarning("in an outbox", _ -> tasks.jobByAlias(task, "missing").cancel());
  }

  @Test
  void aStepCatchesTheErrorOfAnInnerStep() {
    assertCompletesWithWarning(
        "the error of an inner step",
        item ->
            item.once(
                "pay",
                () ->
                    assertThatThrownBy(() -> item.once("card", failing("card", new Declined())))));
  }

  @Test
  void aStepDoesNotGetAllItsAttempts() {
    assertCompletesWithWarning("before its last attempt", this::decline);
  }

  @Test
  void aRejectionIsReadAsAValue() {
    assertCompletesWithWarning(
        "saved reads the text",
        item -> {
          decline(item);
          assertThat(item.saved("card", String.class)).isPresent();
        });
  }

  @Test
  void aRejectionOnAnotherThreadIsNotRead() {
    assertCompletesWithWarning("nobody has read", item -> fork(() -> decline(item)).get());
  }

  @Test
  void aHandleCancelsTheJobOfAnotherTask() {
    Job<Void> other =
        tasks.enqueue(
            queue.task("mail", Input.class).using(item -> item.alias("ada").delay(DAY)),
            new Input(0));

    assertCompletesWithWarning("its own aliases", _ -> tasks.jobByAlias(task, "ada").cancel());

    assertThat(other.status().state()).isEqualTo(JobState.CANCELLED);
  }
}
