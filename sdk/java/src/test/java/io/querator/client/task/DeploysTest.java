package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.querator.client.Call;
import io.querator.client.work.FakeNode;
import io.querator.client.work.SentryEvents;
import io.querator.client.work.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What a worker does and logs when the definitions of its tasks have changed.
final class DeploysTest {
  record Input(int number) {}

  private static final TaskQueue SHOP = TaskQueue.named("deployed").keep(Duration.ofHours(1));
  private static final Task<Input, Void> PURGE = SHOP.task("purge", Input.class);
  private static final Task<Input, Void> NIGHTLY = PURGE.cron("0 3 * * *", new Input(0));

  private final FakeNode node = new FakeNode();
  @AutoClose private final Tasks tasks = new Tasks(node.client());
  @AutoClose private final SentryEvents log = new SentryEvents(Level.WARN);

  private void deploy(Task<Input, Void> task) {
    tasks.worker().handleVoid(task, _ -> {}).build().close();
  }

  private List<String> warnings() {
    return log.messages().stream().filter(text -> text.contains("queue=deployed")).toList();
  }

  @Test
  void logsTheOldAndTheNewValueOfWhatItChanges() {
    deploy(NIGHTLY);
    deploy(NIGHTLY);
    assertThat(warnings()).isEmpty();

    deploy(
        SHOP.settings(queue -> queue.setMaxAttempts(3))
            .task("purge", Input.class)
            .cron("0 4 * * *", new Input(0)));

    assertThat(warnings())
        .satisfiesExactly(
            text -> assertThat(text).endsWith("setting=max_attempts old=\"10\" new=\"3\""),
            text -> assertThat(text).endsWith("setting=cron old=\"0 3 * * *\" new=\"0 4 * * *\""));
  }

  @Test
  void onlyWarnsAboutARemovedCronOrTask() {
    deploy(NIGHTLY);

    deploy(PURGE);
    deploy(SHOP.task("other", Input.class));

    assertThat(warnings()).hasSize(2).allMatch(text -> text.contains("it still runs"));
    assertThat(node.requests(Call.SCHEDULES_PUT)).hasSize(1);
  }

  @Test
  void retriesOnlyTheNamedExceptions() {
    List<Integer> attempts = new ArrayList<>();
    Worker worker =
        tasks
            .worker()
            .handleVoid(
                PURGE.retryOn(IOException.class),
                item -> {
                  attempts.add(item.attempts());
                  throw item.attempts() == 1
                      ? new IOException("down")
                      : new IllegalStateException("a bug");
                })
            .build();
    Job<Void> job = tasks.enqueue(PURGE, new Input(1));

    node.run(worker);

    assertThat(attempts).containsExactly(1, 2);
    assertThat(job.status().state()).isEqualTo(JobState.DEAD);
  }
}
