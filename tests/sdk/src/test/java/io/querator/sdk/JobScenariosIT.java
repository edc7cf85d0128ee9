package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.Call;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.task.JobState;
import io.querator.client.work.NewItem;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Cancelling, checkpoints and tasks behave the same in every SDK.
@Order(2)
@ExtendWith(Nodes.Shared.class)
@Tag("long")
class JobScenariosIT {
  private static final Duration LEASE = Duration.ofSeconds(9);

  /// Neither an extension nor an expiry happens during a test.
  private static final Duration LONG_LEASE = Duration.ofHours(1);

  private final Nodes nodes;

  JobScenariosIT(Nodes nodes) {
    this.nodes = nodes;
  }

  @Scenario
  void cancelsAHandlerWhoseHeartbeatIsFarAwayAndContinuesItsGroup(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3).keeping(3);
    queue.submit(Job.of("never", "return")).handle().cancel();
    Submitted job = queue.submit(NewItem.json(Job.of("a", "sleep", Job.FOR_EVER)).group("g"));
    queue.submit(NewItem.json(Job.of("next", "return")).group("g"));

    try (Driver worker = queue.with(sdk).worker(10)) {
      worker.awaitLines("start a 1");
      assertThat(job.handle().cancel("page closed").state()).isEqualTo(JobState.CANCELLING);
      long cancelledAt = System.nanoTime();
      worker.awaitLines("cancelled a");
      System.out.printf(
          "%s: the handler learned of the cancel after %d ms%n",
          sdk, Duration.ofNanos(System.nanoTime() - cancelledAt).toMillis());
      worker.awaitLines("done next");

      assertThat(job.awaitState(JobState.CANCELLED).getError()).isEqualTo("page closed");
      assertThat(worker.lines())
          .containsExactly(
              "ready",
              "start a 1",
              "cancelled a",
              "message a page closed",
              "start next 1",
              "done next");
      assertThat(worker.log()).doesNotContain("delivered again");
    }
  }

  @Scenario
  void blocksTheGroupUntilACancelledHandlerHasReturned(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LEASE, 1).keeping(3);
    queue.groupBatch(10);
    // A child process is killed five seconds after the cancel.
    Duration cleanUp = sdk.hasProcesses() ? Duration.ofSeconds(2) : LEASE.plusSeconds(1);
    Submitted job = queue.submit(NewItem.json(Job.of("a", "linger", cleanUp)).group("g"));
    queue.submit(NewItem.json(Job.of("next", "return")).group("g"));

    try (Driver worker = queue.with(sdk).worker(10)) {
      worker.awaitLines("start a 1");
      job.handle().cancel();
      worker.awaitLines("done next");

      job.awaitState(JobState.CANCELLED);
      assertThat(worker.lines()).containsSubsequence("cancelled a", "lingered a", "start next 1");
      assertThat(worker.names("start")).containsExactly("a", "next");
    }
  }

  @Scenario
  void repeatsNoStepAfterACrashAndRestartsOnlyOnRequest(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 1).keeping(3);
    Submitted job = queue.submit(Job.scripted("a", "once:x", "count:n", "hang", "once:y", "die"));
    try (Driver killed = queue.with(sdk).worker(1)) {
      killed.awaitLines("ran a x", "got a n 1", "hanging a");
    }
    nodes
        .client()
        .extend(
            QueueExtendRequest.newBuilder()
                .setQueueName(queue.name())
                .addIds(job.id())
                .setLeaseTimeout("1s")
                .setExact(true)
                .build());
    job.awaitState(JobState.WAITING);
    QueueCheckpointRequest late =
        QueueCheckpointRequest.newBuilder()
            .setQueueName(queue.name())
            .setId(job.id())
            .setName("y")
            .setValue("0")
            .build();
    assertThatThrownBy(() -> nodes.client().checkpoint(late))
        .isInstanceOfSatisfying(
            QueratorException.class, e -> assertThat(e.details()).containsEntry("ids", job.id()));

    try (Driver worker = queue.with(sdk).worker(1)) {
      job.awaitState(JobState.DEAD);
      assertThat(worker.after("ran a")).containsExactly("y");

      job.redrive(QueueRedriveRequest.newBuilder().setResume(false));
      worker.awaitLines("hanging a");
      assertThat(worker.after("ran a")).containsExactly("y", "x");
      assertThat(worker.after("got a n")).containsExactly("2", "1");
    }
  }

  @Scenario
  void storesTheOutcomesOfSteps(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3).keeping(2);
    queue.submit(Job.scripted("retried", "both:x:y", "reject:r", "flaky:f"));
    queue.submit(Job.scripted("joined", "once:x", "gather:g:3", "pause:p:1000", "gather:h:2"));
    Submitted twice = queue.submit(Job.scripted("twice", "once:x", "once:x"));
    Submitted redriven = queue.submit(Job.scripted("redriven", "once:x", "reject:r", "die"));

    try (FaultyProxy proxy = new FaultyProxy(nodes.uri("n2"), Patience.LIMIT)) {
      proxy.loseAnswerOf(Call.QUEUE_CHECKPOINT);
      try (Driver worker = queue.with(sdk).through(proxy.uri()).worker(10)) {
        redriven.redrive(QueueRedriveRequest.newBuilder());
        worker.awaitLines("done retried", "done joined", "done redriven");
        twice.awaitState(JobState.DEAD);

        assertThat(proxy.hasLostAll()).isTrue();
        assertThat(worker.after("ran retried")).containsExactlyInAnyOrder("x", "y", "r", "f", "f");
        assertThat(worker.after("got retried x")).hasSize(2).containsOnly("{\"step\":\"x\"}");
        assertThat(worker.after("caught retried r")).hasSize(2).containsOnly("rejected r");
        assertThat(worker.after("ran joined")).containsExactly("x");
        assertThat(worker.after("got joined g")).containsOnly("6");
        assertThat(worker.after("got joined h")).containsExactly("3");
        assertThat(worker.after("start joined.3")).hasSize(1);
        assertThat(worker.after("ran twice")).containsExactly("x");
        assertThat(worker.after("ran redriven")).containsExactly("x", "r");
        assertThat(worker.after("caught redriven r")).hasSize(2);
      }
    }
  }

  /// The worker has one slot, so a job that occupied it while waiting would block all others.
  @Scenario
  void waitsForSignalsWithoutOccupyingTheWorker(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 3).keeping(2);
    Submitted sleeper =
        queue.submit(NewItem.json(Job.scripted("sleeper", "pause:p:3600000")).group("g"));
    queue.submit(NewItem.json(Job.of("behind", "return")).group("g"));
    queue.submit(Job.scripted("early", "once:go", "wait:go")).handle().signal("go", 7);
    Submitted late = queue.submit(Job.scripted("late", "wait:go:500", "wait:end", "fail"));
    Submitted any = queue.submit(Job.scripted("any", "any:yes:no", "wait:end"));
    Submitted swallower = queue.submit(Job.scripted("swallower", "swallow:go", "once:x"));

    try (Driver worker = queue.with(sdk).worker(1)) {
      worker.awaitLines("ran early go", "got early go 7", "got late go \"timeout\"");
      assertThat(late.handle().signal("go", true)).isFalse();
      late.handle().signal("end", true);

      any.awaitState(JobState.WAITING_FOR_SIGNAL);
      any.handle().signal("no", 1);
      worker.awaitLines("got any no 1");
      any.handle().signal("yes", 2);
      any.handle().signal("end", 3);

      swallower.awaitState(JobState.WAITING_FOR_SIGNAL);
      assertThat(worker.after("ran swallower")).isEmpty();
      swallower.handle().signal("go", true);

      worker.awaitLines("done late", "done any", "done swallower");
      assertThat(worker.after("got late go")).containsOnly("\"timeout\"");
      assertThat(worker.after("got any")).containsOnly("no 1", "end 3");
      assertThat(worker.after("start any")).as("a wait uses no attempt").containsOnly("1");

      sleeper.awaitState(JobState.SLEEPING);
      assertThat(worker.names("start")).doesNotContain("behind");
      assertThat(sleeper.handle().cancel().state()).isEqualTo(JobState.CANCELLED);
      worker.awaitLines("done behind");
    }
  }

  @Scenario
  void runsTheTasksOfOtherLanguagesAndGivesBackAnUnknownKind(Sdk sdk) throws Exception {
    TestQueue queue = nodes.queue(LONG_LEASE, 1).keeping(1);
    Submitted unknown = queue.submit(NewItem.json(Map.of()).kind("multiply"));

    try (Driver worker = queue.with(sdk).taskWorker()) {
      assertThat(unknown.awaitState(JobState.SCHEDULED).getAttempts()).isZero();
      for (Sdk other : Sdk.inOneProcess()) {
        if (other != sdk && other.isPresent()) {
          try (Driver producer = queue.with(other).taskProducer()) {
            producer.send("add 2 3");
            producer.send("cancel 4 5");
            producer.finish();
            assertThat(producer.lines()).containsExactly("sum 2 3 5", "revoked 4 5 not needed");
          }
        }
      }
      worker.stop();

      assertThat(worker.after("added")).isSubsetOf("2 3");
      assertThat(worker.log()).contains("multiply");
    }
  }
}
