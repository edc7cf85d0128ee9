package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.Call;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a real worker logs about its steps.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class StepsInWorkerTest {
  record Account(String name) {}

  @AutoClose private final SteppedNode node = new SteppedNode();

  StepsInWorkerTest() throws IOException {}

  private String errorOf(Handler<String> handler) throws Exception {
    QueueLeaseResponse.Builder fresh = SteppedNode.items("1h", "a").toBuilder();
    fresh.getItemsBuilder(0).setHasCheckpoints(false);
    try (Worker _ =
        Worker.builder(node.client(), "q")
            .handle(Codec.text(), handler)
            .maxRuntime(Duration.ofMinutes(1))
            .maxItems(1)
            .build()
            .start()) {
      node.take(Call.QUEUE_LEASE).answer(fresh.build());
      return node.take(Call.QUEUE_RETRY).succeed().getItems(0).getError();
    }
  }

  @Test
  void logsThatAStepHasRunTooLong() throws Exception {
    Handler<String> slow =
        item -> item.once("slow", () -> item.attempt().cancel(Cancellation.MAX_RUNTIME));

    assertThat(logOf(() -> errorOf(slow))).contains("raise maxRuntime", "step=\"slow\"");
  }

  @Test
  void advisesNoCleanupUnlessTheJobIsCancelled() throws Exception {
    Handler<String> late =
        item -> {
          item.attempt().cancel(Cancellation.MAX_RUNTIME);
          item.once("next", () -> {});
        };

    assertThat(logOf(() -> errorOf(late))).contains("a retry resumes").doesNotContain("clean up");
  }

  @Test
  void logsTheNameOfAFailedStepThatHasNoAttempts() throws Exception {
    var task = TaskQueue.named("q").keep(Duration.ofDays(1)).task("signup", Account.class);
    Handler<Account> signup =
        item -> item.once("bill", Integer.class, () -> 1 / (item.attempts() - 1));
    try (FakeNode fake = new FakeNode();
        Tasks tasks = new Tasks(fake.client())) {
      tasks.enqueue(task, new Account("ada"));

      assertThat(logOf(() -> fake.run(tasks.worker().handleVoid(task, signup).build())))
          .contains("error of a step", "step=\"bill\"");
    }
  }

  private static String logOf(Item.Action action) throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StreamHandler capture = new StreamHandler(log, new SimpleFormatter());
    Logger logger = Logger.getLogger(Worker.class.getPackageName());
    logger.addHandler(capture);
    try {
      action.run();
    } finally {
      logger.removeHandler(capture);
      capture.close();
    }
    return log.toString(UTF_8);
  }
}
