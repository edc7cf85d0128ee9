package io.querator.client.work;

import static io.querator.client.work.RecordedWorkflows.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import io.querator.client.work.RecordedWorkflows.Recording;
import io.querator.client.work.RecordedWorkflows.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// Jobs that the SDK of 0.8.0 has begun, in each of its modes, end with today's SDK.
final class RecordedCheckpointsTest {
  private static final Path RECORDINGS =
      Path.of("src/test/resources/io/querator/client/recorded-0.8.0.jsonl");

  @AutoClose private final FakeNode node = new FakeNode();
  private final RecordedWorkflows workflows = new RecordedWorkflows(false);

  /// Returns a job that has the recorded checkpoints, and all signals that it waits for.
  private Job<Void> restore(String workflow, String mode) throws IOException {
    Recording recording =
        Files.readAllLines(RECORDINGS).stream()
            .map(line -> JsonMapper.shared().readValue(line, Recording.class))
            .filter(one -> one.workflow().equals(workflow) && one.mode().equals(mode))
            .findAny()
            .orElseThrow();
    Job<Void> job =
        Job.withId(node.client(), QUEUE, RecordedWorkflows.produce(node, workflow), Void.class);
    run(item -> {
      recording.checkpoints().forEach(one -> item.attempt().store.write(request(one)));
      throw new Reject("restored");
    });
    node.client()
        .redrive(
            QueueRedriveRequest.newBuilder().setDeadQueue(QUEUE + "-dead").setResume(true).build());
    job.signal("paid", true);
    job.signal("go", true);
    return job;
  }

  private static QueueCheckpointRequest request(Stored one) {
    return QueueCheckpointRequest.newBuilder()
        .setName(one.name())
        .setValue(one.value())
        .setRejected(one.rejected())
        .setLoop(one.loop())
        .setRound(one.round())
        .build();
  }

  private void run(Handler<String> handler) {
    node.run(Worker.builder(node.client(), QUEUE).handle(String.class, handler).build());
  }

  /// In the mode "0.6", no fallback has followed the card's error. In `withdrawn`, the released SDK
  /// has itself erased the error, so that the card is tried again.
  @ParameterizedTest
  @CsvSource({
    "waited, none, ship",
    "waited, strict, ship",
    "waited, 0.6, card ship",
    "retried, none, pack ship",
    "retried, strict, pack ship",
    "retried, 0.6, card pack ship",
    "withdrawn, none, card ship",
    "withdrawn, strict, card ship",
    "again, none, ship",
    "again, strict, ship",
    "round, none, ship",
    "round, strict, ship",
    "round, 0.6, card ship",
    "nested, none, ship",
    "nested, strict, ship",
    "nested, 0.6, card ship",
    "rejected, none, ship",
    "rejected, strict, ship",
    "rejected, 0.6, ship",
    "counted, none, card ship",
    "counted, strict, card ship",
    "counted, 0.6, card ship",
    "raw, none, ship"
  })
  void runsOnlyTheRemainingSteps(String workflow, String mode, String steps) throws IOException {
    Job<Void> job = restore(workflow, mode);

    run(workflows::run);

    assertThat(workflows.effects).containsExactly(steps.split(" ", -1));
    assertThat(job.status().state()).isEqualTo(JobState.COMPLETED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "strict"})
  void throwsACopyOfEachCaughtError(String mode) throws IOException {
    restore("copies", mode);

    run(workflows::run);

    List<String> expected = new ArrayList<>();
    RecordedWorkflows.errors()
        .forEach(error -> expected.add(RecordedWorkflows.details(error).replace("lost", "null")));
    expected.add("ship");
    assertThat(workflows.effects).isEqualTo(expected);
  }

  @Test
  void rejectsAJobWhoseHandlerNoLongerCatchesTheStoredError() throws IOException {
    Job<Void> job = restore("retried", "none");

    run(item -> item.once("card", () -> workflows.effects.add("card")));

    assertThat(workflows.effects).isEmpty();
    assertThat(job.status().item().getDeadReason()).isEqualTo("rejected");
    assertThat(job.status().item().getError()).contains("'card' cannot run again", "declined");
  }
}
