package io.querator.node.recorded;

import static org.awaitility.Awaitility.await;

import io.querator.node.NodeProcess;
import io.querator.node.contract.ApiClient;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node continues a recorded Raft log that was never compacted, is killed, and starts again. It
/// has a heap of 256 MiB.
@Tag("long")
final class RecordedRaftLogIT {
  private static final Release RELEASE = Release.V0_6_0;
  private static final TextDatabase.Kind KIND = TextDatabase.Kind.POSTGRES;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @ParameterizedTest(name = "compacted: {0}")
  @ValueSource(booleans = {false, true})
  void keepsTheTableThroughAKill(boolean compacted) throws IOException, InterruptedException {
    TextDatabase database = KIND.fresh();
    database.fill(Recording.read(RELEASE, KIND).rows());
    Path directory = TestDirectories.create("node");
    RecordedRaftLog log = RecordedRaftLog.restore(RELEASE, KIND, directory.resolve("data"));
    Path full = log.folder().resolve("ownership-1.log");

    try (NodeProcess node = start(directory, database);
        ApiClient api = new ApiClient(node::uri)) {
      if (compacted) {
        node.awaitReady();
        log.assertOpenedWhole(api);
        await().atMost(PATIENCE).until(() -> Files.notExists(full));
      } else {
        await().atMost(PATIENCE).until(() -> Files.exists(full.resolveSibling("ownership-2.log")));
      }
      node.signal("KILL").awaitEnd();
    }

    try (NodeProcess node = start(directory, database);
        ApiClient api = new ApiClient(node::uri)) {
      node.awaitReady();
      // Without a compaction, the other node was killed before it could join.
      RecordedRaftLog.assertTableKept(api, compacted ? 2 : 1);
    }
  }

  private static NodeProcess start(Path directory, TextDatabase database) throws IOException {
    String[] flags = RELEASE.flags(database).toArray(String[]::new);
    return NodeProcess.start(NodeProcess.JAR, directory, List.of(), Map.of(), flags);
  }
}
