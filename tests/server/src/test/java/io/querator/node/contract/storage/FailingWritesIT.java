package io.querator.node.contract.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.node.contract.OutboxContract;
import io.querator.node.contract.SqlTestOutbox;
import io.querator.node.contract.TestOutbox.Row;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.storage.Epoch;
import io.querator.storage.TestPostgres;
import io.querator.storage.TestPostgres.Database;
import io.querator.storage.TestPostgresServer;
import io.querator.storage.TestWraparound;
import io.querator.storage.TestWraparound.Counter;
import io.querator.storage.outbox.OutboxName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node whose database can be read, but refuses some or all writes.
@Tag("long")
final class FailingWritesIT {
  /// Returns the first value of the result, or 0 if the statement has none.
  private static long execute(Database database, String sql) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return 0;
      }
      try (ResultSet row = statement.getResultSet()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }

  private static int produce(TestServer server, TestQueue queue, String payload) {
    var request = queue.produceRequest(payload).setRequestTimeout("5s");
    return server.api().send(Call.QUEUE_PRODUCE, request).status();
  }

  private static void awaitFinding(TestServer server, String... texts) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(server.api().get("/cluster").text()).contains(texts));
  }

  @Test
  void producersAndOutboxRowsWaitDuringAWraparound() throws Exception {
    try (TestPostgresServer postgres = TestPostgres.ownServer();
        SqlTestOutbox application = SqlTestOutbox.postgres(TestPostgres.database())) {
      application.create(OutboxName.DEFAULT);
      try (TestServer server =
          TestServer.on(postgres.database(), application.flags(0).toArray(String[]::new))) {
        TestQueue produced = server.queue();
        TestQueue fed = server.queue();
        produced.produce("before");
        fed.produce("before");

        try (TestWraparound wraparound = new TestWraparound(postgres)) {
          wraparound.age(Counter.TRANSACTIONS, TestWraparound.REFUSING_AGE);
          application.commit(Row.of(fed.name(), "row"));

          assertThat(produce(server, produced, "refused")).isEqualTo(454);
          OutboxContract.awaitHeld(server.api(), fed.name(), "failing", 1);
          assertThat(application.errors(fed.name())).containsExactly("");
          awaitFinding(server, "partition_failing", "avoid wraparound", "wraparound_near");
        }

        await().until(() -> produce(server, produced, "after") == 200);
        assertThat(OutboxContract.takePayloads(produced, 2)).containsExactly("before", "after");
        OutboxContract.awaitScan().until(() -> application.errors(fed.name()).isEmpty());
        assertThat(OutboxContract.takePayloads(fed, 2)).containsExactly("before", "row");
      }
    }
  }

  @Test
  void usedUpEpochsStopOnlyTheirOwnQueue() throws Exception {
    try (TestServer server = TestServer.start()) {
      server.awaitWarmUp();
      TestQueue usedUp = server.queue();
      long key = execute(server.database(), "SELECT partition FROM querator.fence");
      List<TestQueue> healthy = Stream.generate(server::queue).limit(7).toList();
      String sql = "UPDATE querator.fence SET epoch = %d WHERE partition = %d";
      execute(server.database(), sql.formatted(Epoch.MAX, key));

      server.restart();

      healthy.forEach(queue -> queue.produce("a"));
      assertThat(produce(server, usedUp, "refused")).isEqualTo(454);
      awaitFinding(server, "partition_failing", "has used up its epochs");
      var deletion = QueuesDeleteRequest.newBuilder().setQueueName(usedUp.name()).setForce(true);
      assertThat(server.api().send(Call.QUEUES_DELETE, deletion).status()).isEqualTo(200);
      server.queue(info -> info, usedUp.name()).produce("a");
    }
  }
}
