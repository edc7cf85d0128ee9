package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What producers and operators can do to a workflow that has begun.
final class HalfRunJobsTest extends WorkflowFixture {

  private Job<Void> enqueue(UnaryOperator<NewItem> options) {
    return tasks.enqueue(WORKFLOW.using(item -> item.uniqueKey("k")).using(options), new Input(1));
  }

  @Test
  void neitherReschedulesNorReplacesAJobThatWaitsInGather() {
    NewItem part = ECHO.using(item -> item.delay(DAY)).item(new Input(2));
    Worker worker = worker(item -> item.gather("parts", List.of(part), Integer.class, parts -> 1));
    Job<Void> first = enqueue(item -> item);
    node.runFor(Duration.ZERO, worker);

    assertThat(first.reschedule(Duration.ZERO)).isFalse();
    Job<Void> second = enqueue(item -> item);
    Job<Void> third = enqueue(NewItem::replace);
    node.run(worker);

    assertThat(List.of(first, second, third))
        .map(each -> each.status().phase())
        .containsExactly(JobPhase.COMPLETED, JobPhase.GONE, JobPhase.COMPLETED);
  }

  @ParameterizedTest
  @CsvSource({",SLEEPING", "false,GONE"})
  void protectsASleepingJobUnlessItsDuplicateOptsOut(@Nullable Boolean protect, JobPhase phase) {
    Job<Void> first = enqueue(item -> item);
    node.runFor(Duration.ZERO, worker(item -> item.pause("later", DAY)));

    enqueue(item -> (protect == null ? item : item.protectStarted(protect)).replace());

    assertThat(first.status().phase()).isEqualTo(phase);
  }

  @Test
  void sendsProtectStartedOnlyWithUniqueJobs() {
    enqueue(item -> item.uniqueKey("a").uniqueUntilDone());
    enqueue(item -> item.uniqueKey("b"));
    enqueue(item -> item.uniqueKey("c").replace());

    assertThat(node.queue("jobs").items())
        .map(item -> item.message().getProtectStarted())
        .containsExactly(false, true, true, true);
  }

  @Test
  void storesASignalForTheResumeOfADeadJob() {
    run(item -> {
      step(item, "reserve");
      throw new Reject("a bug");
    });

    assertThat(job.sendSignal("approval", 7)).isEqualTo(new Job.SignalOutcome(true, true));

    node.client().redrive(QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").build());
    run(item -> {
      step(item, "reserve");
      effects.add(item.waitFor("approval", Integer.class));
    });
    assertCompleted("reserve", 7);
  }

  @ParameterizedTest
  @CsvSource({"1h,DEAD", "720h,WAITING_FOR_PARTS"})
  void endsAJoinWhenItsPartExpiresInTheFake(String timeout, JobPhase phase) {
    node.client()
        .putQueue(
            QueuesPutRequest.newBuilder().setQueueName("parts").setExpireTimeout(timeout).build());
    List<NewItem> parts = List.of(NewItem.text("").queue("parts"));

    node.runFor(
        DAY.multipliedBy(40), worker(item -> item.gather("parts", parts, Integer.class, all -> 1)));

    assertThat(job.status().phase()).isEqualTo(phase);
  }

  @Test
  void endsADeduplicationPeriodInTheFake() {
    Job<Void> first = enqueue(item -> item.uniqueFor(DAY));
    assertThat(enqueue(item -> item.uniqueFor(DAY)).id()).isEqualTo(first.id());

    node.runFor(DAY);

    assertThat(enqueue(item -> item.uniqueFor(DAY)).id()).isNotEqualTo(first.id());
  }
}
