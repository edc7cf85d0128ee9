package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.task.Job;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a handle reports if the nodes cannot wait for the outbox.
@Tag("slow")
final class AliasHandlesTest {
  record Order() {}

  @AutoClose private final ScriptedNode node = new ScriptedNode();

  @AutoClose
  private final QueratorClient client =
      new QueratorClient(
          ClientSettings.builder(List.of(node.uri())).callTimeout(Duration.ofSeconds(5)).build());

  @AutoClose private final Tasks tasks = new Tasks(client);
  private final Job<Void> job =
      tasks.jobByAlias(TaskQueue.named("q").task("order", Order.class), "a");

  AliasHandlesTest() throws IOException {}

  @Test
  void reportsAHeldOutboxAlthoughTheLastAttemptTimesOut() {
    node.refuses(454, "the job may still be in an outbox").neverAnswers();

    assertThatThrownBy(job::cancel)
        .hasMessageContaining("outbox")
        .isInstanceOfSatisfying(QueratorException.class, e -> assertThat(e.code()).isEqualTo(454));
  }
}
