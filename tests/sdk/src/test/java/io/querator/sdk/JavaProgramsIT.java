package io.querator.sdk;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.work.Codec;
import io.querator.client.work.LocalNode;
import io.querator.client.work.Worker;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Programs that use the Java client, each in its own JVM. They run one at a time, because each
/// starts a compiler.
@Execution(ExecutionMode.SAME_THREAD)
final class JavaProgramsIT {
  private static final Path PROGRAMS = Path.of("src/test/programs");

  @TempDir private static Path directory;
  @AutoClose private static LocalNode node;
  @AutoClose private static QueratorClient client;

  @BeforeAll
  static void startNode() throws Exception {
    node = LocalNode.start(Nodes.server(directory));
    client = QueratorClient.to(node.uri());
  }

  private static TestQueue queue(Duration lease) {
    return new TestQueue(client, List.of(node.uri()), lease, 1);
  }

  private static File log(String name) throws Exception {
    return Files.createTempFile(Nodes.logs(), name, ".log").toFile();
  }

  private static Process start(File log, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(Nodes.java());
    command.addAll(List.of("-cp", Sdk.classPath()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start();
  }

  private static int awaitEnd(Process process) throws InterruptedException {
    try {
      assertThat(process.waitFor(Patience.LIMIT)).as("has ended").isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  /// A program whose handler ends only after its main thread has.
  static final class OnVirtualThreads {
    private OnVirtualThreads() {}

    static void main(String[] arguments) {
      Thread main = Thread.currentThread();
      Worker.builder(QueratorClient.to(URI.create(arguments[0])), arguments[1])
          .threads(Thread.ofVirtual().factory())
          .handle(Codec.text(), _ -> main.join())
          .maxItems(1)
          .build()
          .start();
    }
  }

  @Test
  void aWorkerOnVirtualThreadsKeepsAJvmWithoutJacksonAlive() throws Exception {
    TestQueue queue = queue(Duration.ofMinutes(1));
    queue.produce("only", "text");
    String withoutJackson =
        Stream.of(Sdk.classPath().split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("jackson"))
            .collect(joining(File.pathSeparator));

    // The last class path on a command line wins.
    Process program =
        start(
            log("java-virtual"),
            "-cp",
            withoutJackson,
            OnVirtualThreads.class.getName(),
            node.uri().toString(),
            queue.name());

    assertThat(awaitEnd(program)).isZero();
    queue.awaitEmpty();
  }

  @Test
  void theGuideRuns() throws Exception {
    String guide = Files.readString(Path.of("../../docs/guides/java.md"));
    String program = guide.split("```java\n", -1)[1].split("```", -1)[0];
    Path source =
        Files.writeString(
            directory.resolve("Shop.java"),
            program.replace("http://localhost:2319", node.uri().toString()));
    File log = log("java-guide");

    int status = awaitEnd(start(log, source.toString()));

    assertThat(log).content().contains("Invoice[cents=1700]");
    assertThat(status).isZero();
  }

  @Test
  void theReadmeRuns() throws Exception {
    TestQueue queue = queue(Duration.ofMinutes(1));
    TestQueue dead = queue.deadAfter(3);
    queue.produce("other", "{\"order\": 17}");
    String readme = Files.readString(Path.of("../../sdk/java/README.md"));
    String program = readme.split("```java\n", -1)[1].split("```", -1)[0];
    Path source =
        Files.writeString(
            Files.createTempDirectory(directory, "readme").resolve("Mails.java"),
            program
                .replace("http://localhost:2319", node.uri().toString())
                .replace("email-queue", queue.name()));
    File log = log("java-readme");

    Process mails = start(log, source.toString());
    try {
      await()
          .untilAsserted(
              () -> assertThat(log).content().contains("mail to ada@example.com", "order"));
    } finally {
      mails.destroy();
      assertThat(awaitEnd(mails)).isZero();
    }

    queue.awaitEmpty();
    assertThat(log).content().doesNotContain("mail to null");
    assertThat(dead.items()).as("the payload with an unknown field is given back").isEmpty();
  }

  @Tag("long")
  @Test
  void aWorkerDrainsSeveralQueuesAtAHostWithAnUnderscore() throws Exception {
    TestQueue first = queue(Duration.ofMinutes(1));
    TestQueue second = queue(Duration.ofMinutes(1));
    TestQueue dead = first.deadAfter(3);
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 queue_node\n");
    File log = log("java-pipeline");

    Process pipeline =
        start(
            log,
            "-Djdk.net.hosts.file=" + hosts,
            PROGRAMS.resolve("Pipeline.java").toString(),
            "http://queue_node:" + node.uri().getPort(),
            first.name(),
            second.name());

    awaitEnd(pipeline);
    assertThat(log).content().contains("completed 400, retried 1, sum 19900, at most 4 at once");
    assertThat(client.queueInfo(QueuesInfoRequest.newBuilder().setQueueName(first.name()).build()))
        .matches(info -> info.getLeaseTimeout().equals("5m0s"))
        .matches(info -> info.getDeadQueue().equals(dead.name()) && info.getMaxAttempts() == 3);
  }

  @Tag("long")
  @Test
  void anItemThatCrashesItsWorkerDoesNotTakeOthersWithIt() throws Exception {
    TestQueue queue = queue(Duration.ofSeconds(5));
    TestQueue dead = queue.deadAfter(2);
    IntStream.range(0, 10).forEach(i -> queue.produce("item-" + i, Integer.toString(i)));
    String source = PROGRAMS.resolve("Crashing.java").toString();
    List<Integer> statuses = new ArrayList<>();

    while (statuses.size() < 3 && !statuses.contains(0)) {
      statuses.add(awaitEnd(start(log("java-crash"), source, node.uri().toString(), queue.name())));
    }

    assertThat(statuses).containsExactly(9, 9, 0);
    assertThat(dead.items()).map(StorageItem::getReference).containsExactly("item-0");
  }
}
