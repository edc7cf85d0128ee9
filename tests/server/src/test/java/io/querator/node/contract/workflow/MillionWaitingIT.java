package io.querator.node.contract.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueReloadRequest;
import io.querator.node.contract.ChainCalls;
import io.querator.node.contract.CheckpointCalls;
import io.querator.node.contract.TestServer;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures a node's heap with a million jobs that each have a checkpoint and wait for a signal.
///
/// One job is created through the API. SQL then copies its row and its checkpoint records before
/// the node loads the partition again. `CheckpointsTest` checks that a job which starts to wait
/// leaves the cache.
@Tag("soak")
class MillionWaitingIT {
  private static final String COPY =
      """
      INSERT INTO %1$s
      SELECT position + n, placed_at, created_at, expire_at, due_at + n * interval '1 ms', attempts, 0, '',
        kind, reference, encoding, payload, convert_to(replace(replace(convert_from(extra, 'UTF8'),
          '%2$s', lpad(n::text, 27, '0')), position::text, (position + n)::text), 'UTF8')
      FROM (SELECT * FROM %1$s ORDER BY position LIMIT 1) job, generate_series(%3$d, %4$d) AS n;

      INSERT INTO querator.state
      SELECT partition, kind, replace(key, '%2$s', lpad(n::text, 27, '0')),
        decode(replace(encode(value, 'escape'), '%2$s', lpad(n::text, 27, '0')), 'escape')
      FROM querator.state, generate_series(%3$d, %4$d) AS n WHERE key LIKE '%2$s%%'
      """;

  @Test
  void theHeapDoesNotGrowWithTheJobs() {
    try (TestServer server = TestServer.start()) {
      ChainCalls chains = new ChainCalls(server.client());
      String queue = chains.queue(request -> request.setKeep("1h").setDeadQueue(""));
      CheckpointCalls before = new CheckpointCalls(chains, queue);
      String origin = before.produce();
      ChainCalls.Leased job = before.lease();
      before.step(job, "reserve", "17");
      before.waitFor(job, "72h", "approval");

      server.restart(() -> copy(server, origin, 1, 20_000));
      long few = heapWith(20_000, server, queue);
      server.awaitWarmUp();
      // A reload avoids a second restart, after which this JVM would still have a stopped node's
      // buffers.
      copy(server, origin, 20_000, 1_000_000);
      assertThat(
              server
                  .api()
                  .send(Call.QUEUE_RELOAD, QueueReloadRequest.newBuilder().setQueueName(queue))
                  .ok())
          .isTrue();
      long many = heapWith(1_000_000, server, queue);

      assertThat(many - few).as("the growth of the heap in bytes").isLessThan(8_000_000);
      CheckpointCalls after = new CheckpointCalls(new ChainCalls(server.client()), queue);
      after.signal(origin, "approval", "yes");
      assertThat(after.values(after.lease())).containsExactly("17", "yes");
    }
  }

  private static long heapWith(int jobs, TestServer server, String queue) {
    try (QueratorClient client = server.client()) {
      await()
          .atMost(CheckpointCalls.PATIENCE)
          .until(
              () -> new ChainCalls(client).figures(queue), counts -> counts.getScheduled() == jobs);
    }
    System.gc();
    long bytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    System.out.printf("heap with %d waiting jobs: %.1f MB%n", jobs, bytes / 1e6);
    return bytes;
  }

  private static void copy(TestServer server, String origin, int existing, int wanted) {
    try (Connection connection = server.database().connect();
        Statement statement = connection.createStatement();
        ResultSet table =
            statement.executeQuery(
                "SELECT schemaname || '.' || tablename FROM pg_tables WHERE tablename LIKE 'q\\_%'")) {
      assertThat(table.next()).isTrue();
      statement.execute(COPY.formatted(table.getString(1), origin, existing, wanted - 1));
    } catch (SQLException e) {
      throw new IllegalStateException("cannot fill the tables", e);
    }
  }
}
