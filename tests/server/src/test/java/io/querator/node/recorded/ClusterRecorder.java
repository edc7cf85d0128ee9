package io.querator.node.recorded;

import static org.awaitility.Awaitility.await;

import io.querator.node.contract.TestCluster;
import io.querator.node.contract.TestQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Makes a [RecordedCluster] with the jar of a release. No build runs it: `record.sh` does.
final class ClusterRecorder {
  /// Puts swaps, several files and a snapshot into a short log. Early releases ignore them.
  private static final String OPTIONS =
      "-Dquerator.swap-millis=3000 -Dquerator.raft-file-bytes=16384";

  /// Atomix compacts a file no sooner than ten seconds after the log has moved on.
  private static final Duration COMPACTION = Duration.ofSeconds(25);

  @Test
  void records() throws IOException, InterruptedException {
    Path jar = Path.of(System.getProperty("querator.jar"));
    TextDatabase database = TextDatabase.Kind.POSTGRES.fresh();
    database.watch();
    try (TestCluster cluster =
        TestCluster.stopped(jar, Map.of("JAVA_TOOL_OPTIONS", OPTIONS), database.flags())) {
      cluster.startAll();
      TestQueue queue =
          TestQueue.create(
              cluster.api(),
              RecordedCluster.QUEUE,
              info ->
                  info.setRequestedPartitions(RecordedCluster.PARTITIONS)
                      .setExpireTimeout("876000h"));
      cluster.awaitSpread(queue, RecordedCluster.PARTITIONS);
      RecordedCluster.PAYLOADS.forEach(queue::produce);
      // Compaction runs on a timer, and the recording needs the snapshot that it writes.
      Thread.sleep(COMPACTION);
      cluster.stop("b", "TERM");
      cluster.start("b");
      cluster.awaitSpread(queue, RecordedCluster.PARTITIONS);

      // A failover at the end of the log shows whether a reader has got that far.
      cluster.stop("c", "KILL");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              cluster.owners(queue).values().stream().filter(one -> !one.equals("c")).count()
                  == RecordedCluster.PARTITIONS);
      List<String> history = RecordedCluster.history(cluster.page("a"));
      // The table keeps listing these two nodes.
      cluster.killAll();

      new RecordedCluster(System.getProperty("querator.release")).write(cluster, database, history);
    }
  }
}
