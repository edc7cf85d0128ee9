package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cli.process.ChildNode;
import io.querator.node.contract.ApiClient;
import io.querator.storage.CutProxy;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Makes the files that [RecordedDatabasesIT] reads. No build runs it: `record.sh` does.
final class DatabaseRecorder {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Release release =
      Release.valueOf("V" + System.getProperty("querator.release").replace('.', '_'));

  @ParameterizedTest
  @EnumSource
  void records(TextDatabase.Kind kind) throws IOException, InterruptedException {
    TextDatabase database = kind.fresh();
    database.watch();
    if (release.hasChainsAndConnectors()) {
      database.createOutbox(outboxDdl(kind));
      database.blockOutbox();
    }
    Path data = TestDirectories.create("recorded");
    CutProxy proxy = CutProxy.before(String.join(" ", database.flags()));
    ChildNode node = start(database, proxy, data);
    List<Exchange> exchanges;
    try (proxy;
        ApiClient api = new ApiClient(node::uri)) {
      node.awaitReady(PATIENCE);
      if (release.hasFlowControl()) {
        new FeatureQueues(api).fill();
      }
      if (release.hasChainsAndConnectors()) {
        new ChainQueues(api).fill();
        new ConnectorQueues(api).fill();
        new OpenOutboxBatch(api, database).fill();
      }
      if (release.hasJobs()) {
        new JobQueues(api).fill();
      }
      if (release.hasLoopsAndMarkers()) {
        new WorkflowQueues(api).fill(release, node.uri());
      }
      if (release.hasRepairs()) {
        new RepairQueues(api).fill(release, node.uri());
      }
      if (release.hasEvents()) {
        new EventQueues(api).fill();
        new OpenTransfer(api).createQueues();
      }
      if (release.hasOpenDeadLetter()) {
        new OpenDeadLetter(api).createQueues();
      }
      exchanges = EarlierQueues.fill(api);
      if (release.hasFullRaftLog(kind)) {
        // Only time without calls gives the log its idle ticks.
        Thread.sleep(RecordedRaftLog.IDLE);
      }
      if (release.hasEvents()) {
        new OpenTransfer(api).fill(proxy, database);
        exchanges.removeIf(OpenTransfer::changes);
      } else if (release.hasOpenDeadLetter()) {
        new OpenDeadLetter(api).fill(proxy, database);
        exchanges.removeIf(OpenDeadLetter::changes);
      } else {
        node.stop(PATIENCE);
      }
    } finally {
      node.kill();
    }
    assertThat(OpenTransfer.isInBothQueues(database)).isEqualTo(release.hasEvents());
    assertThat(OpenDeadLetter.isInBothQueues(database)).isEqualTo(release.hasOpenDeadLetter());
    if (release.hasChainsAndConnectors()) {
      database.unblockOutbox();
    }
    new Recording(database.lines(), exchanges).write(release, kind);
    if (release.hasFullRaftLog(kind)) {
      RecordedRaftLog.write(release, kind, data);
    }
  }

  private String outboxDdl(TextDatabase.Kind kind) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process command =
        new ProcessBuilder(java, "-jar", release.jar().toString(), "outbox", "ddl", kind.file())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String ddl = command.inputReader().readAllAsString();
    assertThat(command.waitFor()).isZero();
    return ddl;
  }

  private ChildNode start(TextDatabase database, CutProxy proxy, Path directory)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>();
    settings.put(ChildNode.variable("data"), directory.toString());
    settings.put(ChildNode.variable("listen"), "127.0.0.1:0");
    for (String flag : release.flags(database)) {
      int equals = flag.indexOf('=');
      settings.put(
          ChildNode.variable(flag.substring("--".length(), equals)), flag.substring(equals + 1));
    }
    settings.computeIfPresent(ChildNode.variable("storages-0-url"), (_, url) -> proxy.through(url));
    return ChildNode.start(
        directory,
        List.of(),
        List.of("-jar", release.jar().toString()),
        List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"),
        settings,
        _ -> {});
  }
}
