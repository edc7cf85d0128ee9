package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.client.QueratorClient;
import io.querator.client.work.FakeQueue;
import io.querator.client.work.LocalNode;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What the Java client cannot test before there is a node.
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(Nodes.Shared.class)
final class JavaChecksIT {
  @Test
  void theJavaClientStartsALocalNodeOrSaysWhyNot(@TempDir Path directory) throws Exception {
    try (LocalNode node = LocalNode.start(Nodes.server(directory));
        QueratorClient client = QueratorClient.to(node.uri())) {
      TestQueue queue = new TestQueue(client, List.of(node.uri()), Duration.ofMinutes(1), 1);
      queue.produce(Job.of("a", "return"));

      assertThat(queue.lease()).hasSize(1);
    }
    assertThatThrownBy(() -> LocalNode.start("./absent"))
        .hasMessageContaining("set QUERATOR_COMMAND");
    assertThatThrownBy(() -> LocalNode.start("echo"))
        .hasMessageContaining("did not start:\n--storage memory");
  }

  @Test
  void theJavaFakeRefusesWhatANodeRefuses(Nodes nodes) {
    NewItem item = NewItem.text("");
    try (QueratorClient client = QueratorClient.to(nodes.uri("n1"));
        Producer real = Producer.to(client, nodes.queue(Duration.ofMinutes(1), 1).name())) {
      Producer fake = new FakeQueue();
      real.produce(item.idempotencyKey("used"));
      fake.produce(item.idempotencyKey("used"));

      for (NewItem invalid :
          List.of(
              item.header("X-Id", "1"),
              item.header("id", "x".repeat(4096)),
              item.kind("\0"),
              item.uniqueKey("k".repeat(501)),
              item.uniqueUntilDone(),
              item.group("g").maxDelay(Duration.ofSeconds(1)),
              item.idempotencyKey("k".repeat(257)),
              item.kind("other").idempotencyKey("used"))) {
        assertThatThrownBy(() -> fake.produce(invalid))
            .hasMessage(catchThrowable(() -> real.produce(invalid)).getMessage());
      }
    }
  }
}
