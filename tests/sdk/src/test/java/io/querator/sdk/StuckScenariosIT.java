package io.querator.sdk;

import static io.querator.sdk.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cli.process.ChildNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Handlers that ignore their cancellation or exceed a limit, in workers without child processes.
@Order(2)
@ExtendWith(Nodes.Shared.class)
@Tag("long")
final class StuckScenariosIT {
  private final TestQueue queue;

  StuckScenariosIT(Nodes nodes) {
    queue = nodes.queue(Duration.ofMinutes(10), 1);
  }

  private static Job hanging(String name) {
    return Job.of(name, "linger", Job.FOR_EVER).always();
  }

  @Scenario
  void losesOneSlotForEachStuckJobAndIsDeadWithoutSlots(Sdk sdk) throws Exception {
    TestQueue dead = queue.deadAfter(3);
    int port = ChildNode.freePort();
    try (Driver worker = queue.with(sdk).limitedWorker(2, port)) {
      queue.produceInGroup("", hanging("stuck"), Job.of("next", "return"));

      assertThat(dead.lease().getFirst().getError())
          .contains("an earlier attempt of this job is still running");
      awaitLog(worker, "a handler is stuck");
      awaitLog(worker, "job failed");
      awaitLog(worker, "an earlier job of the group is still running");
      queue.produce(Job.of("healthy", "return"));
      worker.awaitLines("done healthy");
      assertThat(liveness(port)).isEqualTo(200);

      queue.produce(hanging("another"));

      await().until(() -> liveness(port) == 503);
      awaitLog(worker, "all handlers are stuck");
      assertThat(worker.names("start")).containsExactly("stuck", "healthy", "another");
    }
  }

  @Scenario
  void explainsAResultOrAStepThatIsNotStored(Sdk sdk) throws Exception {
    try (Driver worker = queue.with(sdk).limitedWorker(2, ChildNode.freePort())) {
      queue.produce(Job.of("unread", "oversized").always());
      awaitLog(worker, "is dropped");
      queue.awaitEmpty();

      Submitted slow = queue.keeping(100).submit(Job.scripted("slow", "slow:render"));

      awaitLog(worker, "a step ran past max");
      awaitLog(worker, "or divide the step");
      assertThat(slow.checkpointNames()).isEmpty();
    }
  }

  private static void awaitLog(Driver worker, String text) {
    await().until(worker::log, log -> log.contains(text));
  }

  private static int liveness(int port) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/health/live");
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }
}
