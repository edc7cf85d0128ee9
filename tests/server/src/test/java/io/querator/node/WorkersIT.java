package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.client.QueratorClient;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import io.querator.storage.CutProxy;
import io.querator.storage.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the workers of the manual, which people copy, against a node.
@Tag("long")
@ExtendWith(SharedServer.class)
final class WorkersIT {
  private static final Path MANUAL = Path.of("../../docs/guides/workers.md");
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String LOOP = "while True:\n    for item";

  /// Each has a replacement for the manual's job, which ends when there is a file of the job's
  /// name. The job sleeps between its checks for that file.
  private enum Language {
    PYTHON(
        "python3",
        "print(\"sent to\", item[\"json\"][\"to\"])",
        """
        print("begin", to := item["json"]["to"])
                    while not os.path.exists(to): time.sleep(0.05)\
        """),
    PHP(
        "php",
        "echo \"sent to {$job['to']}\\n\";",
        "echo \"begin {$job['to']}\\n\"; while (!file_exists($job['to'])) usleep(50000);"),
    BASH(
        "bash",
        "echo \"sent to $to\"",
        "echo \"begin $to\" && until [ -e \"$to\" ]; do sleep 0.05; done");

    private final String program;
    private final String job;
    private final String gatedJob;

    Language(String program, String job, String gatedJob) {
      this.program = program;
      this.job = job;
      this.gatedJob = gatedJob;
    }

    private List<String> blocks() throws IOException {
      return Pattern.compile("(?s)```" + name().toLowerCase(Locale.ROOT) + "\n(.*?)```")
          .matcher(Files.readString(MANUAL))
          .results()
          .map(block -> block.group(1))
          .toList();
    }

    private String smallest() throws IOException {
      return blocks().getFirst();
    }

    private String gated(String text) {
      return replace(text, job, gatedJob);
    }
  }

  private static TestServer node;
  private static QueratorClient client;

  private final String queue = "emails-" + UUID.randomUUID();
  private final List<Process> workers = new ArrayList<>();
  @TempDir private Path folder;

  @BeforeAll
  static void connect(TestServer shared) {
    node = shared;
    client = QueratorClient.to(node.uri());
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  @AfterEach
  void endWorkers() {
    for (Process worker : workers) {
      worker.descendants().forEach(ProcessHandle::destroyForcibly);
      worker.destroyForcibly();
    }
  }

  @Test
  void theFirstWorkerHasAtMostTwentyShortLines() throws IOException {
    assertThat(Language.PYTHON.smallest().lines())
        .hasSizeLessThanOrEqualTo(20)
        .allMatch(line -> line.length() <= 100);
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void retriesAFailureAndResendsACallWhoseResponseIsLost(Language language) throws Exception {
    createQueue("1m");
    produce(job("ann"), "not JSON", job("bö"));
    try (CutProxy proxy = CutProxy.before(node.uri().toString())) {
      proxy.arm(CutProxy.Fault.LOSE_ANSWER, "/v1/queue.complete");

      start(language, language.smallest(), urlThrough(proxy));
      proxy.awaitSeen();
      awaitOutput("sent to bö", 1);

      await().atMost(PATIENCE).until(() -> items().isEmpty());
      assertThat(output())
          .filteredOn(line -> line.startsWith("sent"))
          .containsExactly("sent to ann", "sent to bö");
      assertThat(client.listScheduled(listRequest()).getItemsList())
          .singleElement()
          .matches(item -> item.getAttempts() == 1 && !item.getError().isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void completesAJobThatHasOutlastedItsLease(Language language) throws Exception {
    createQueue("1s");
    produce(job("slow"));
    start(language, language.gated(language.smallest()), node.uri().toString());
    awaitOutput("begin slow", 1);
    await().atMost(PATIENCE).until(() -> items().stream().noneMatch(StorageItem::getIsLeased));

    open("slow");
    produce(job("next"));

    awaitOutput("begin next", 1);
    assertThat(output()).containsExactly("begin slow", "begin next");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void heartbeatsKeepTheLeaseOfALongJob() throws Exception {
    createQueue("8s");
    produce(job("long"));
    start(Language.PYTHON, withHeartbeats(), node.uri().toString());
    awaitOutput("begin long", 1);
    long first = deadline();

    await().atMost(PATIENCE).until(() -> deadline() > first + 8);

    assertThat(items()).extracting(StorageItem::getAttempts).containsExactly(1);
    open("long");
    await().atMost(PATIENCE).until(() -> items().isEmpty());
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aStopLetsTheCurrentJobFinishAndStartsNoOther() throws Exception {
    createQueue("1m");
    produce(job("current"), job("other"));
    Process worker = start(Language.PYTHON, withGracefulStop(), node.uri().toString());
    awaitOutput("begin current", 1);

    worker.destroy();
    open("current");

    assertExitsNormally(worker);
    assertThat(output()).containsExactly("begin current");
    assertThat(items()).extracting(StorageItem::getAttempts).containsExactly(0);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aResentReleaseUsesNoAttemptAndLeavesTheNextWorkerItsLease() throws Exception {
    createQueue("1m");
    produce(job("endless"));
    try (CutProxy proxy = CutProxy.before(node.uri().toString())) {
      proxy.arm(CutProxy.Fault.HOLD_ANSWER, "/v1/queue.release");
      Process stopped = start(Language.PYTHON, withGracefulStop(), urlThrough(proxy));
      awaitOutput("begin endless", 1);
      start(Language.PYTHON, withHeartbeats(), node.uri().toString());

      stopped.destroy();
      proxy.awaitSeen();
      awaitOutput("begin endless", 2);
      proxy.letGo();

      assertExitsNormally(stopped);
      assertThat(items())
          .singleElement()
          .matches(item -> item.getIsLeased() && item.getAttempts() == 1);
    }
  }

  /// The first worker with the loop of the second step, which sends a heartbeat every second.
  private static String withHeartbeats() throws IOException {
    List<String> blocks = Language.PYTHON.blocks();
    String text = blocks.getFirst().substring(0, blocks.getFirst().indexOf(LOOP)) + blocks.get(1);
    // The guide's pause between heartbeats would outlast the test's short lease.
    return Language.PYTHON.gated(replace(text, "sleep(20)", "sleep(1)"));
  }

  private static String withGracefulStop() throws IOException {
    String stop = Language.PYTHON.blocks().get(2);
    return replace(withHeartbeats(), LOOP, stop + LOOP.replace("True", "not stopping"));
  }

  private static String replace(String text, String part, String replacement) {
    assertThat(text).containsOnlyOnce(part);
    return text.replace(part, replacement);
  }

  private static String job(String to) {
    return "{\"to\": \"" + to + "\"}";
  }

  private static String urlThrough(CutProxy proxy) {
    return proxy.through(node.uri().resolve("/").toString()).replaceFirst("/$", "");
  }

  private static void assertExitsNormally(Process worker) throws InterruptedException {
    assertThat(worker.waitFor(PATIENCE)).isTrue();
    assertThat(worker.exitValue()).isZero();
  }

  private void createQueue(String leaseTimeout) {
    client.createQueue(
        QueueInfo.newBuilder()
            .setQueueName(queue)
            .setLeaseTimeout(leaseTimeout)
            .setExpireTimeout("720h")
            .setRetryDelay("100h")
            .setRetryDelayMax("100h")
            .setRequestedPartitions(1)
            .build());
  }

  private void produce(String... payloads) {
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(queue);
    for (String payload : payloads) {
      request.addItems(QueueProduceItem.newBuilder().setUtf8(payload));
    }
    client.produce(request.build());
  }

  private StorageItemsListRequest listRequest() {
    return StorageItemsListRequest.newBuilder().setQueueName(queue).build();
  }

  private List<StorageItem> items() {
    return client.listItems(listRequest()).getItemsList();
  }

  private long deadline() {
    return items().getFirst().getLeaseDeadline().getSeconds();
  }

  private void open(String name) throws IOException {
    Files.createFile(folder.resolve(name));
  }

  private Process start(Language language, String text, String url) throws IOException {
    List.of("curl", "jq", language.program).forEach(InstalledPrograms::assume);
    Path program = folder.resolve("worker-" + workers.size());
    Files.writeString(program, replace(text, "emails", queue));
    ProcessBuilder builder =
        new ProcessBuilder(language.program, program.toString())
            .directory(folder.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(folder.resolve("errors").toFile()))
            // Each worker has its own file, because a program may write a line in pieces.
            .redirectOutput(outputOf(workers.size()).toFile());
    builder.environment().put("QUERATOR_URL", url);
    builder.environment().put("PYTHONUNBUFFERED", "1");
    Process worker = builder.start();
    workers.add(worker);
    return worker;
  }

  private Path outputOf(int worker) {
    return folder.resolve("output-" + worker);
  }

  private List<String> output() throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < workers.size(); i++) {
      lines.addAll(Files.readAllLines(outputOf(i)));
    }
    return lines;
  }

  private void awaitOutput(String line, int times) {
    await().atMost(PATIENCE).until(() -> Collections.frequency(output(), line) == times);
  }
}
