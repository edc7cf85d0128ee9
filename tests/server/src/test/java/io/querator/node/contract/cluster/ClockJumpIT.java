package io.querator.node.contract.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.GoDuration;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.node.NodeProcess;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import io.querator.storage.TestDirectories;
import io.querator.storage.TestMysql;
import io.querator.storage.mongo.TestMongo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes whose clocks jump forward, on real databases.
@Isolated("sets a system property that every starting node reads")
@Tag("long")
final class ClockJumpIT {
  private static final String OFFSET_FILE = "querator.clock-offset-file";
  private static final String FOLLOWED = "followed a forward jump of the clock";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration SLEEP = Duration.ofSeconds(10);

  enum Kind {
    EMBEDDED,
    MYSQL,
    MARIADB,
    MONGODB
  }

  /// The database's clock cannot be moved, so the node starts an hour behind it.
  @Test
  void followsAJumpOfAnHour() throws IOException {
    Path offset = TestDirectories.create("clock").resolve("offset");
    write(offset, Duration.ofHours(-1));
    try (TestServer server = startWith(offset)) {
      Instant skipped = Instant.now().minus(Duration.ofMinutes(30));
      TestQueue scheduled = server.queue();
      scheduled.produce(TestQueue.item("due").toBuilder().setEnqueueAt(Times.of(skipped)).build());
      CompletableFuture<QueueLeaseResponse> waiting = scheduled.leaseWaiting(1);
      TestQueue queue = server.queue(info -> info.setLeaseTimeout("10m"));
      queue.produce("leased");
      QueueLeaseItem leased = queue.leaseOne();
      APIKeyCreateRequest.Builder request =
          APIKeyCreateRequest.newBuilder()
              .setName("worker")
              .addPermissions("*")
              .setExpiresAt(Times.of(skipped));
      String key = "Bearer " + server.api().ok(Call.APIKEYS_CREATE, request).getKey();
      assertThat(server.api().json("/v1/access.me", "{}", "Authorization", key).status())
          .isEqualTo(200);
      TestQueue guarded = server.queue();
      guarded.produce(TestQueue.item("due").toBuilder().setEnqueueAt(Times.of(skipped)).build());
      CompletableFuture<Answer> waitingWithKey = leaseWith(key, server, guarded);

      write(offset, Duration.ZERO);

      assertThat(TestQueue.payloads(waiting.join())).containsExactly("due");
      assertThat(server.api().json("/v1/access.me", "{}", "Authorization", key).status())
          .isEqualTo(401);
      assertThat(waitingWithKey.join().status()).isEqualTo(401);
      assertReportsTheJump(server.api());
      assertUsesTheRightTime(server.queue());

      queue.produce(TestQueue.item("delayed").toBuilder().setDelay("30m").build());
      server.restart();

      assertThat(queue.isEmpty()).isTrue();
      assertThat(queue.complete(leased.getId()).status()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLeaseKeepsItsRemainingTimeThroughASuspendAndACrash(Kind kind) throws Exception {
    Path directory = NodeProcess.directoryWithDatabase();
    Path slept = directory.resolve("slept");
    write(slept, Duration.ZERO);
    String[] flags = storage(kind).toArray(String[]::new);
    String name = TestServer.freshName();
    QueueLeaseItem leased;
    try (NodeProcess node =
            NodeProcess.start(directory, List.of(), sleepFile(slept), flags).awaitReady();
        ApiClient api = new ApiClient(node::uri)) {
      TestQueue queue = TestQueue.create(api, name, info -> info.setLeaseTimeout("10m"));
      queue.produce("leased");
      leased = queue.leaseOne();

      sleep(node, slept);

      assertUsesTheRightTime(queue);
      node.signal("KILL").awaitEnd();
    }

    try (NodeProcess node = NodeProcess.start(directory, flags).awaitReady();
        ApiClient api = new ApiClient(node::uri)) {
      TestQueue queue = new TestQueue(api, name);
      Instant expected = Times.instant(leased.getLeaseDeadline()).plus(SLEEP);
      assertThat(Times.instant(queue.items().getFirst().getLeaseDeadline()))
          .isBetween(expected.minusSeconds(2), expected.plusSeconds(2));
      assertThat(queue.complete(leased.getId()).status()).isEqualTo(200);
      node.signal("TERM").awaitEnd();
    }
  }

  @Test
  void aPausedNodeReturnsToItsClusterWithTheRightTime() throws Exception {
    Path slept = TestDirectories.create("clock").resolve("slept");
    write(slept, Duration.ZERO);
    try (TestCluster cluster = new TestCluster()) {
      cluster.startOne("d", sleepFile(slept));
      cluster.awaitReady("d");
      TestQueue queue = cluster.queue(4);
      // The cluster's default of three seconds can run out before a busy machine completes an item.
      queue.update(info -> info.setLeaseTimeout("10m"));
      await().atMost(PATIENCE).until(() -> cluster.owners(queue).containsValue("d"));

      sleep(cluster.node("d"), slept);

      await()
          .atMost(PATIENCE.multipliedBy(2))
          .until(() -> cluster.owners(queue).containsValue("d"));
      cluster.awaitServing(queue, 4);
      for (int partition = 0; partition < 4; partition++) {
        queue.imported(partition, 1);
        assertLeasesAtTheRightTime(queue);
      }
      assertReportsTheJump(cluster.api("d"));
    }
  }

  private static CompletableFuture<Answer> leaseWith(
      String key, TestServer server, TestQueue queue) {
    String request =
        """
        {"queue_name": "%s", "client_id": "worker", "batch_size": 1, "request_timeout": "1m"}\
        """
            .formatted(queue.name());
    CompletableFuture<Answer> answer =
        CompletableFuture.supplyAsync(
            () -> server.api().json("/v1/queue.lease", request, "Authorization", key),
            Thread::startVirtualThread);
    queue.awaitWaiting(1);
    return answer;
  }

  private static void assertReportsTheJump(ApiClient node) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(node.get("/cluster").text())
                .contains("clock_jumped")
                .doesNotContain("clock_skew"));
  }

  private static void assertUsesTheRightTime(TestQueue queue) {
    queue.produce(Times.scheduled(TestQueue.item("soon"), Duration.ofMillis(300)));
    assertLeasesAtTheRightTime(queue);
  }

  private static void assertLeasesAtTheRightTime(TestQueue queue) {
    Duration timeout = GoDuration.parse(queue.info().getLeaseTimeout());
    Instant before = Instant.now();
    QueueLeaseResponse leased = queue.lease(1);
    assertThat(Times.leasedAt(leased.getItems(0), timeout))
        .isBetween(before.minusSeconds(2), Instant.now().plusSeconds(2));
    queue.complete(leased);
  }

  private static void sleep(NodeProcess node, Path slept) throws Exception {
    node.signal("STOP");
    Thread.sleep(SLEEP);
    write(slept, SLEEP);
    node.signal("CONT").awaitOutput(FOLLOWED);
  }

  private static Map<String, String> sleepFile(Path file) {
    return Map.of("JAVA_TOOL_OPTIONS", "-Dquerator.sleep-file=" + file);
  }

  private static TestServer startWith(Path offset) {
    System.setProperty(OFFSET_FILE, offset.toString());
    try {
      return TestServer.start("--access-mode=keys");
    } finally {
      System.clearProperty(OFFSET_FILE);
    }
  }

  private static void write(Path file, Duration time) throws IOException {
    Path next = Files.writeString(file.resolveSibling("next"), Long.toString(time.toMillis()));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static List<String> storage(Kind kind) {
    return switch (kind) {
      case EMBEDDED -> List.of();
      case MYSQL -> storage(TestMysql.database(TestMysql.Kind.MYSQL));
      case MARIADB -> storage(TestMysql.database(TestMysql.Kind.MARIADB));
      case MONGODB -> TestServer.storage(0, TestMongo.databaseUrl(), "", "");
    };
  }

  private static List<String> storage(TestMysql.Database database) {
    return TestServer.storage(0, database.url(), database.user(), database.password());
  }
}
