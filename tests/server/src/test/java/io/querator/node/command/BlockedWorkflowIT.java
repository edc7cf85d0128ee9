package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRetryItem;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.Schedule;
import io.querator.node.contract.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the commands say about a schedule whose run waits for a dead part two levels below it.
@Tag("long")
final class BlockedWorkflowIT {
  @AutoClose private final TestServer server = TestServer.onStorages(List.of("--storage=memory"));

  private String lease(String queue) {
    return server
        .client()
        .lease(
            QueueLeaseRequest.newBuilder()
                .setQueueName(queue)
                .setClientId("w")
                .setBatchSize(1)
                .build(),
            Duration.ofMinutes(1))
        .getItems(0)
        .getId();
  }

  private String split(String queue, String target) {
    String id = lease(queue);
    server
        .client()
        .split(
            QueueSplitRequest.newBuilder()
                .setQueueName(queue)
                .setId(id)
                .setRequireSuccess(true)
                .addParts(QueueProduceItem.newBuilder().setQueueName(target))
                .build());
    return id;
  }

  private List<String> notices() {
    return server
        .client()
        .explain(QueueExplainRequest.newBuilder().setQueueName("videos").build())
        .getFigures()
        .getNoticesList();
  }

  @Test
  void leadsFromTheScheduleToTheDeadPart(@TempDir Path home) {
    User user = User.of(server.uri(), home);
    List.of("videos", "scenes", "frames").forEach(queue -> user.ok("queues put " + queue));
    server
        .client()
        .putSchedule(
            Schedule.newBuilder()
                .setQueueName("videos")
                .setName("nightly")
                .setEvery("1s")
                .setItem(QueueProduceItem.newBuilder().setUtf8("film"))
                .build());
    String video = split("videos", "scenes");
    String scene = split("scenes", "frames");
    String frame = lease("frames");

    server
        .client()
        .retry(
            QueueRetryRequest.newBuilder()
                .setQueueName("frames")
                .addItems(
                    QueueRetryItem.newBuilder().setId(frame).setDead(true).setError("no audio"))
                .build());
    await().until(() -> notices().contains("schedule_blocked"));

    assertThat(user.run("check videos").with(1).out())
        .isEqualTo("CRITICAL videos: schedule is blocked, join is blocked (1 waiting for parts)\n");
    assertThat(user.run("check scenes --blocked-joins 0").with(1).out())
        .contains("blocked_joins is 1, above 0");
    assertThat(user.ok("top --once").out())
        .contains(
            "0 waiting, 0 leased, 0 delayed, 0 retrying, 2 waiting for parts, 1 dead",
            "A schedule of videos is blocked");
    assertThat(user.ok("queues -o table").out()).contains("FOR-PARTS").doesNotContain("SLEEPING");
    assertThat(user.ok("explain videos").out())
        .contains("Schedule 'nightly' cannot run again until item " + video)
        .doesNotContain("may begin", "scheduled");
    assertThat(user.ok("explain videos " + video).out())
        .contains("further parts that make no progress", scene);
    assertThat(user.ok("explain scenes " + scene).out())
        .contains("Part 0 of queue 'frames' is dead", "from 'frames-dead'", "no audio", frame);

    server.client().redrive(QueueRedriveRequest.newBuilder().setDeadQueue("frames-dead").build());
    lease("frames");
    await().until(() -> notices().isEmpty());
  }
}
