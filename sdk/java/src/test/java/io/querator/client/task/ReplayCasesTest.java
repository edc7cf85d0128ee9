package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.work.FakeNode;
import io.querator.client.work.NewItem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs the cases of `tests/replay.json`, which all SDKs share.
final class ReplayCasesTest {
  private static final JsonNode FILE =
      JsonMapper.shared().readTree(Path.of("../../tests/replay.json"));

  @AutoClose private final FakeNode node = new FakeNode();
  private final QueratorClient client = node.client();
  private final ReplayCase interpreter = new ReplayCase();

  static Stream<Arguments> cases() {
    return FILE.get("cases")
        .valueStream()
        .flatMap(one ->
            Stream.of(false, true)
                .filter(crashes ->
                    !crashes || (one.path("crashes").asBoolean(true) && !one.has("max_attempts")))
                .map(crashes -> Arguments.of(one.get("name").asString(), crashes, one)));
  }

  @ParameterizedTest(name = "{0}, crashes: {1}")
  @MethodSource("cases")
  void hasTheExpectedEffects(String name, boolean crashes, JsonNode given) {
    if (crashes) {
      node.crashAfterEachStep();
    }
    TaskQueue queue = queue(given);
    client.putQueue(queue.declaration());
    NewItem item = NewItem.json(given.has("payload") ? given.get("payload") : Map.of("total", "5"));
    Job<Void> job =
        Job.withId(client, "jobs", node.queue("jobs").produce(item.kind("case")).id(), Void.class);
    JsonNode program = JsonMapper.shared().missingNode();
    for (JsonNode stage : given.get("stages")) {
      program = stage.has("program") ? stage.get("program") : program;
      int before = interpreter.effects.size();
      if (stage.has("signal")) {
        job.signal(stage.get("signal").asString(), true);
      }
      if (stage.has("resume")) {
        client.redrive(
            QueueRedriveRequest.newBuilder().setDeadQueue("jobs-dead").setResume(true).build());
      }

      run(queue, stage, program);

      assertThat(interpreter.effects.stream().skip(before).toList())
          .as("%s: %s", name, stage)
          .isEqualTo(stage.get("effects").valueStream().map(JsonNode::asString).toList());
      checkJob(job, stage);
    }
  }

  private static TaskQueue queue(JsonNode given) {
    JsonNode shared = FILE.get("queue");
    return TaskQueue.named("jobs")
        .settings(queue ->
            queue
                .setMaxAttempts(
                    given.path("max_attempts").asInt(shared.get("max_attempts").asInt()))
                .setRetryDelay(shared.get("retry_delay").asString())
                .setRetryDelayMax(shared.get("retry_delay_max").asString())
                .setExpireTimeout(shared.get("expire_timeout").asString())
                .setKeep(shared.get("keep").asString()));
  }

  private void run(TaskQueue queue, JsonNode stage, JsonNode program) {
    try (Tasks tasks = new Tasks(client)) {
      Task<?, Void> task = queue.task("case", ReplayCase.type(stage.path("arguments")));
      node.runFor(
          Duration.ofSeconds(stage.path("seconds").asInt(100)),
          tasks.worker().handleVoid(task, item -> interpreter.run(program, item)).build());
    }
  }

  private void checkJob(Job<?> job, JsonNode stage) {
    StorageItem item = job.status().item();
    String state =
        switch (item.getPhase()) {
          case "waiting_for_signal" -> "waiting";
          case "waiting", "delayed" -> "given_back";
          default -> item.getPhase();
        };
    assertThat(state).as("%s: %s", stage, item.getError()).isEqualTo(stage.get("state").asString());
    stage.path("error").forEach(text -> assertThat(item.getError()).contains(text.asString()));
    if (stage.has("unreadable")) {
      assertThat(stored(job, "querator:unreadable").get("reason").asString())
          .contains(stage.get("unreadable").asString());
    }
    stage.path("records").forEachEntry((name, expected) -> checkKeys(stored(job, name), expected));
  }

  private static void checkKeys(JsonNode found, JsonNode expected) {
    if (expected.isObject()) {
      expected.forEachEntry((key, value) -> checkKeys(found.path(key), value));
    } else {
      assertThat(found.isMissingNode() ? "null" : found.toString()).isEqualTo(expected.toString());
    }
  }

  private JsonNode stored(Job<?> job, String name) {
    return JsonMapper.shared()
        .readTree(
            client
                .checkpoints(
                    QueueCheckpointsRequest.newBuilder()
                        .setQueueName("jobs")
                        .setId(job.id())
                        .build())
                .getItemsList()
                .stream()
                .filter(one -> one.getName().equals(name))
                .map(Checkpoint::getValue)
                .findFirst()
                .orElse("null"));
  }
}
