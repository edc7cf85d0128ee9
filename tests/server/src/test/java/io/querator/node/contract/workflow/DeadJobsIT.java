package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.ChainCalls.Leased;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.JobNodes;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `rerun_step`, `cancel_parts` and the cause of a death through the API, on each kind of database.
@ExtendWith(JobNodes.class)
public class DeadJobsIT {
  private static final String ATTEMPTS = "querator:attempts:";

  @ParameterizedTest
  @EnumSource
  void aRejectedStepRunsAgain(JobNodes.Database database) {
    rerunsAStep(CheckpointCalls.on(database));
  }

  public static void rerunsAStep(CheckpointCalls calls) {
    String origin = calls.produce();
    Leased job = calls.lease();
    calls.step(job, "charge", "17");
    calls.step(
        job,
        ATTEMPTS + "invoice",
        "{\"count\":3,\"failure\":{\"status\":422},\"rejection\":\"no\"}");
    rejectStep(calls, job, "invoice", "no");
    calls.reject(job);
    calls.signal(origin, "approval", "true");

    calls.client().redrive(rerun(calls, origin, "invoice").setDryRun(true).build());
    assertThat(calls.list(origin)).as("after a dry run").hasSize(4);
    calls.redrive(_ -> rerun(calls, origin, "invoice"));

    Leased resumed = calls.lease();
    assertThat(calls.values(resumed))
        .containsExactly("17", "{\"count\":0,\"failure\":{\"status\":422}}", "true");
    assertThat(calls.step(resumed, "invoice", "sent").getCreated()).isTrue();
    calls.chains().complete(resumed, "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"inner", "outer", "querator:round:months/1/outer"})
  void nestedStepsOfALoopRunAgainTogether(String step) {
    CheckpointCalls calls = CheckpointCalls.on(JobNodes.Database.POSTGRES);
    String origin = calls.produce();
    Leased job = calls.lease();
    calls.enterRound(job, "querator:loop:months", 1, "0");
    for (String name : List.of("optional", "inner", "outer")) {
      calls.write(
          job,
          "querator:round:months/1/" + name,
          write ->
              write
                  .setLoop("querator:loop:months")
                  .setRound(1)
                  .setRejected(true)
                  .setValue(name.equals("optional") ? "skipped" : "no"));
    }
    calls.reject(job);

    calls.redrive(_ -> rerun(calls, origin, step));

    Leased resumed = calls.lease();
    assertThat(calls.list(origin))
        .filteredOn(Checkpoint::getRejected)
        .map(Checkpoint::getValue)
        .containsExactly("skipped");
    calls.enterRound(resumed, "querator:loop:months", 2, "1");
    assertThat(calls.values(resumed)).containsExactly("1");
  }

  @Test
  void aRefusedRerunChangesNothing() {
    CheckpointCalls calls = CheckpointCalls.on(JobNodes.Database.POSTGRES);
    String origin = calls.produce();
    Leased job = calls.lease();
    rejectStep(calls, job, "invoice", "no");
    calls.step(job, "refund", "17");
    rejectStep(calls, job, "mail", "bounced");
    calls.chains().split(job, "1s", ChainCalls.to(calls.chains().queue(), "letter"));
    calls.reject(calls.lease());
    List<Checkpoint> before = calls.list(origin);

    Map.of(
            "the later step 'refund' is stored", rerun(calls, origin, "invoice"),
            "it has sent parts since", rerun(calls, origin, "mail"),
            "has succeeded", rerun(calls, origin, "refund"),
            "no failed step 'typo'", rerun(calls, origin, "typo"),
            "'256' bytes", rerun(calls, origin, "x".repeat(257)),
            "exactly one id", rerun(calls, origin, "mail").clearIds(),
            "cannot be false", rerun(calls, origin, "mail").setResume(false),
            "does not match", rerun(calls, origin, "mail").setKind("other"),
            "cannot return to the queue",
                rerun(calls, origin, "mail").setTo(calls.chains().keeping()))
        .forEach((reason, request) ->
            assertThatThrownBy(() -> calls.client().redrive(request.build()))
                .hasMessageContainingAll("rerun_step is invalid", reason));

    assertThat(calls.list(origin)).isEqualTo(before);
    assertThat(calls.deadLetters()).hasSize(1);
  }

  @Test
  void aFinalHandlerForbidsARerun() {
    CheckpointCalls calls = withFinalHandler(JobNodes.Database.POSTGRES, put -> put);
    String origin =
        calls.chains().produce(calls.queue(), QueueProduceItem.newBuilder().setKind("order"));
    Leased job = calls.lease();
    rejectStep(calls, job, "invoice", "no");
    calls.reject(job);
    calls.chains().complete(calls.lease(), "");

    assertThatThrownBy(() -> calls.client().redrive(rerun(calls, origin, "invoice").build()))
        .hasMessageContaining("final failure handler");
    assertThat(calls.list(origin)).singleElement().matches(Checkpoint::getRejected);
  }

  @ParameterizedTest
  @EnumSource
  void thePartsOfADeadJobStopButThoseOfItsRestartRun(JobNodes.Database database) {
    cancelsParts(CheckpointCalls.on(database));
  }

  public static void cancelsParts(CheckpointCalls calls) {
    ChainCalls chains = calls.chains();
    String parts = chains.keeping();
    String origin = calls.produce();
    for (int run = 0; run < 2; run++) {
      chains.split(calls.lease(), "1s", ChainCalls.to(parts, "part"));
      chains.split(chains.lease(parts), "1h", ChainCalls.to(parts, "nested"));
      Leased nested = chains.lease(parts);
      chains.split(calls.lease(), "1s", ChainCalls.to(parts, "of a later split"));
      calls.reject(calls.lease());

      var cancel =
          QueueCancelRequest.newBuilder()
              .setQueueName(calls.queue())
              .addIds(origin)
              .setCancelParts(true);
      assertThat(calls.client().cancel(cancel.build()).getItems(0).getState()).isEqualTo("dead");

      assertThat(chains.change(parts, nested.item().getParent(), "").join().getStatus())
          .isEqualTo("cancelled");
      assertThat(chains.state(parts, nested.item().getOrigin()).getStatus())
          .isEqualTo("cancelling");
      for (int poll = 0; poll < 3; poll++) {
        assertThat(calls.client().cancel(cancel.build()).getPartsOpen()).isTrue();
      }
      chains.fail(nested, "interrupted", false);
      await().until(() -> !calls.client().cancel(cancel.build()).getPartsOpen());
      calls.redrive(request -> request.setResume(false));
    }
  }

  @ParameterizedTest
  @EnumSource
  void anExpiredLastLeaseIsTheCauseOfDeath(JobNodes.Database database) {
    for (boolean hasDeadQueue : List.of(true, false)) {
      CheckpointCalls calls =
          withFinalHandler(database, put -> hasDeadQueue ? put : put.setDeadQueue(""));
      String origin =
          calls.chains().produce(calls.queue(), QueueProduceItem.newBuilder().setKind("order"));
      calls.chains().fail(calls.lease(), "first", false);
      String last = calls.lease().item().getId();

      calls
          .client()
          .extend(
              QueueExtendRequest.newBuilder()
                  .setQueueName(calls.queue())
                  .addIds(last)
                  .setLeaseTimeout("1ms")
                  .setExact(true)
                  .build());

      assertThat(calls.lease().item().getFailedJob().getError())
          .startsWith("the lease ran out after ");
      assertThat(calls.chains().state(calls.queue(), origin).getItem().getError())
          .startsWith("the lease ran out after ");
      if (hasDeadQueue) {
        assertThat(calls.chains().lease(calls.queue() + "-dead").item().getError())
            .as("what redrives match")
            .endsWith("An earlier attempt failed with: first");
      }
    }
  }

  private static CheckpointCalls withFinalHandler(
      JobNodes.Database database, UnaryOperator<QueuesPutRequest.Builder> change) {
    ChainCalls chains = JobNodes.calls(database);
    return new CheckpointCalls(
        chains,
        chains.queue(put -> {
          put.addFailureHandlersBuilder().setKind("order").setFinal(true);
          return change.apply(put.setKeep("1h").setMaxAttempts(2));
        }));
  }

  private static void rejectStep(CheckpointCalls calls, Leased job, String step, String text) {
    calls.write(job, step, write -> write.setRejected(true).setValue(text));
  }

  private static QueueRedriveRequest.Builder rerun(
      CheckpointCalls calls, String origin, String step) {
    return QueueRedriveRequest.newBuilder()
        .setDeadQueue(calls.queue() + "-dead")
        .addIds(origin)
        .setRerunStep(step);
  }
}
