package io.querator.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.node.command.User.Running;
import io.querator.node.contract.TestReceiver;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestPostgres;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts a node with the manual's flags for a staging copy.
final class HoldIT {
  private final TestPostgres.Database database = TestPostgres.database();
  @AutoClose private final TestReceiver receiver = new TestReceiver();

  @Test
  void holdsPushSchedulesAndOutboxesUntilARestartWithoutTheSetting(@TempDir Path home)
      throws Exception {
    execute(OutboxDdl.POSTGRES.text(OutboxName.parse(OutboxName.DEFAULT)));
    try (TestServer held = start(printedFlags())) {
      User user = User.of(held.uri(), home);
      List.of("hooks", "reports", "mails", "plain").forEach(name -> held.queue(info -> info, name));
      user.ok("push put hooks --to", receiver.url("/hook"));
      user.ok("produce hooks paid");
      user.ok(
          "api schedules.put", "{\"queue_name\":\"reports\",\"name\":\"tick\",\"every\":\"1s\"}");
      execute("INSERT INTO querator_outbox (queue) VALUES ('mails')");

      await()
          .during(Duration.ofSeconds(2))
          .atMost(User.PATIENCE)
          .untilAsserted(() -> assertThat(hasRun(user)).containsOnly(false));
      showsTheHold(user);
    }

    try (TestServer released = start(Stream.of("--storage", database.jdbcUrl()))) {
      User user = User.of(released.uri(), home);

      await()
          .atMost(User.PATIENCE)
          .untilAsserted(() -> assertThat(hasRun(user)).containsOnly(true));
      assertThat(receiver.bodies()).containsExactly("paid");
      assertThat(user.run("doctor").out()).contains("outbox").doesNotContain("on hold");
    }
  }

  @Test
  @Tag("long")
  void actsOnNoEarlierJobOfAnAliasWhileTheOutboxIsHeld(@TempDir Path home) throws Exception {
    execute(OutboxDdl.POSTGRES.text(OutboxName.parse(OutboxName.DEFAULT)));
    try (TestServer held = start(printedFlags())) {
      User user = User.of(held.uri(), home);
      user.ok("queues put mails --keep 1h");
      user.ok("produce mails earlier --alias job");
      execute(
          "INSERT INTO querator_outbox (queue, options) VALUES ('mails', '{\"alias\": \"job\"}')");

      try (Running explain = user.start("explain mails --timeout 8s --alias job");
          Running signal = user.start("signal mails --timeout 8s --alias job go");
          Running waiting = user.start("wait mails --timeout 8s --alias job");
          Running cancel = user.start("cancel mails --timeout 8s --alias job")) {
        for (Running command : List.of(explain, signal, waiting, cancel)) {
          assertThat(command.end().with(5).err()).contains("may still be in an outbox");
        }
      }

      String id = user.ok("items mails --alias job -o json").each("id").getFirst();
      assertThat(user.ok("checkpoints mails -o json", id).each("name")).isEmpty();
      assertThat(user.ok("cancel mails", id).out()).contains("cancelled");
    }
  }

  /// Returns whether push delivery, the schedule and the outbox have done anything.
  private List<Boolean> hasRun(User user) {
    return List.of(
        !receiver.received().isEmpty(),
        !user.items("reports", "id").isEmpty(),
        !user.items("mails", "id").isEmpty());
  }

  private static void showsTheHold(User user) {
    String item = "hooks " + user.items("hooks", "id").getFirst();
    for (String subject : List.of("hooks", item, "reports", "mails")) {
      assertThat(user.ok("explain -o json " + subject).each("code"))
          .as(subject)
          .containsOnlyOnce("on_hold")
          .doesNotContain("not_pushed", "outbox_stalled");
    }
    assertThat(user.ok("explain plain -o json").each("code")).doesNotContain("on_hold");
    assertThat(user.ok("doctor").out())
        .contains("schedules and outboxes are on hold", "default: on hold");
  }

  private Stream<String> printedFlags() throws IOException {
    return Files.readAllLines(Path.of("../../docs/operations/backup.md")).stream()
        .filter(line -> line.startsWith("./querator ") && line.contains("staging"))
        .flatMap(line -> Stream.of(line.split(" ")).skip(1))
        .map(word -> word.contains("postgres://") ? database.jdbcUrl() : word);
  }

  private TestServer start(Stream<String> flags) {
    Stream<String> common =
        Stream.of(
            TestReceiver.ALLOW,
            "--storages-0-user=" + database.user(),
            "--storages-0-password=" + database.password(),
            "--outbox=" + database.jdbcUrl(),
            "--outboxes-0-user=" + database.user(),
            "--outboxes-0-password=" + database.password(),
            "--outboxes-0-queues=mails");
    return TestServer.onStorages(Stream.concat(flags, common).toList());
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.connect()) {
      Query.of(sql).execute(connection);
    }
  }
}
