package io.querator.node.contract.storage;

import static io.querator.node.contract.InProcessCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.node.contract.Answer;
import io.querator.node.contract.InProcessCluster;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Traffic;
import io.querator.storage.CutProxy;
import io.querator.storage.ReplicatedPostgres;
import io.querator.storage.Replication;
import io.querator.storage.sql.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the manual's planned switchover between two PostgreSQL servers, while clients are
/// working. The old primary keeps running, and the nodes' address follows late.
@Tag("long")
final class SwitchoverIT {
  private static final int PARTITIONS = 3;
  private static final int CALLS = 50;

  @Test
  void losesNothingAlthoughANodeStartsInTheMiddle() throws Exception {
    try (ReplicatedPostgres database = ReplicatedPostgres.start(Replication.ASYNCHRONOUS);
        CutProxy address = CutProxy.before(firstServer(database));
        InProcessCluster cluster = new InProcessCluster("a", "b", "c")) {
      List<String> flags =
          TestServer.storage(
              0,
              address.through(firstServer(database)),
              ReplicatedPostgres.USER,
              ReplicatedPostgres.PASSWORD);
      List.of("a", "b", "c").forEach(name -> cluster.start(name, flags));
      cluster.awaitStarted("a", "b", "c");
      cluster.stop("c");
      TestQueue queue = cluster.queue("a", PARTITIONS);
      TestQueue backlog = cluster.queue("a", 1);
      Traffic traffic =
          new Traffic(cluster.api("a"), queue, PARTITIONS, Duration.ofSeconds(2)).start(2);
      try {
        traffic.awaitMore(CALLS);
        backlog.produce("before");

        stopWrites(database);
        database.awaitStandby();
        database.promote();
        cluster.start("c", flags);
        await()
            .atMost(PATIENCE)
            .until(
                () -> cluster.api("c").get("/health").text(),
                health -> health.contains("as during a switchover"));
        Answer during =
            cluster
                .api("a")
                .send(Call.QUEUE_PRODUCE, backlog.produceRequest("during").setRequestTimeout("2s"));
        assertThat(during.status()).isEqualTo(454);

        address.redirect(database.ports().getLast());
        cluster.awaitStarted("c");
        cluster.awaitOwners("a", "b", "c");
        traffic.awaitEveryPartition();
        traffic.awaitMore(CALLS);
      } finally {
        traffic.stop();
      }

      traffic.assertNothingLost();
      assertThat(TestQueue.payloads(backlog.lease(1))).containsExactly("before");
    }
  }

  private static String firstServer(ReplicatedPostgres database) {
    return "jdbc:postgresql://127.0.0.1:%d/%s"
        .formatted(database.ports().getFirst(), ReplicatedPostgres.DATABASE);
  }

  private static void stopWrites(ReplicatedPostgres database) throws IOException, SQLException {
    String page = Files.readString(Path.of("../../docs/operations/backup.md"));
    String block = page.split("```sql", -1)[1].split("```", -1)[0];
    try (Connection connection = database.connect()) {
      for (String sql : block.strip().lines().toList()) {
        Query.of(sql).execute(connection);
      }
    }
  }
}
