package io.querator.sdk;

import io.querator.cli.process.ChildNode;
import io.querator.cli.process.CleanUp;
import io.querator.client.QueratorClient;
import io.querator.logs.ServerLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A node of its own, with its queues in memory, whose clock is wrong.
final class SkewedNode implements AutoCloseable {
  private final CleanUp cleanUp;
  private final ChildNode node;
  private final QueratorClient client;

  /// @param ahead negative: behind
  SkewedNode(Duration ahead) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("querator-sdk-");
    cleanUp = new CleanUp(directory);
    Path clock = Files.writeString(directory.resolve("clock"), Long.toString(ahead.toMillis()));
    List<String> jvm = new ArrayList<>(Nodes.JVM);
    jvm.add("-Dquerator.clock-offset-file=" + clock);
    jvm.add("-Djava.io.tmpdir=" + directory);
    Map<String, String> settings =
        Map.of(
            ChildNode.variable("storages.0.url"),
            "memory",
            ChildNode.variable("listen"),
            "127.0.0.1:0");
    node =
        ChildNode.start(
            directory,
            List.of(),
            List.of("-jar", Nodes.JAR.toString()),
            jvm,
            settings,
            ServerLogs.lines("skewed node"));
    cleanUp.watch(node.pid());
    node.awaitReady(Patience.LIMIT);
    client = QueratorClient.to(node.uri());
  }

  TestQueue queue(Duration lease) {
    return new TestQueue(client, List.of(node.uri()), lease, 1);
  }

  @Override
  public void close() throws IOException {
    client.close();
    cleanUp.close();
  }
}
