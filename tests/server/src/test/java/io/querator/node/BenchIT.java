package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.cli.process.ChildNode;
import io.querator.storage.ReplicatedDatabase;
import io.querator.storage.ReplicatedMysql;
import io.querator.storage.ReplicatedPostgres;
import io.querator.storage.Replication;
import io.querator.storage.TestMysql;
import io.querator.storage.embedded.TestPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `querator bench` from the packaged jar.
///
/// The class runs alone, because its benchmarks use all processors, and each must complete items
/// within its three seconds.
@Execution(ExecutionMode.CONCURRENT)
@Tag("timed")
@Tag("long")
final class BenchIT {
  private static final Path JAR = NodeProcess.JAR;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String NODE_JVM = "--node-jvm=-XX:TieredStopAtLevel=1";
  private static final List<String> CALLS = List.of("produce", "lease", "complete");

  @TempDir private Path directory;
  private Path json;
  private Path temporary;
  private final List<Process> processes = new ArrayList<>();

  @BeforeEach
  void makeNames() {
    json = directory.resolve("figures.json");
    temporary = directory.resolve("temporary");
  }

  @AfterEach
  void endProcesses() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void measuresANodeOfItsOwnAndLeavesNothing() throws IOException, InterruptedException {
    Process bench =
        start(
            "--batch=1,10,100",
            "--seconds=3",
            "--warm-up=1",
            "--snapshot",
            NODE_JVM,
            "--directory=" + temporary);

    String output = output(bench);

    assertThat(bench.exitValue()).as(output).isZero();
    assertThat(output)
        .contains("fsync=on, synchronous_commit=on")
        .contains("batch 100: 3 of 3 s")
        .contains("items/commit");
    JsonNode measurements = stats();
    assertThat(measurements.findValuesAsText("batch")).containsExactly("1", "10", "100");
    for (JsonNode measurement : measurements) {
      assertPositive(measurement, "items_per_second", "requests_per_second", "commits_per_second");
      assertPositive(measurement, "items_per_commit", "wal_bytes_per_item");
      assertPositive(
          measurement,
          "database_cpu_seconds_per_million_items",
          "node_cpu_seconds_per_million_items",
          "bench_cpu_seconds_per_million_items");
      assertCalls(measurement);
    }
    assertThat(temporary).isEmptyDirectory();
  }

  /// The URL names the standby first.
  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mariadb"})
  void countsRepeatedCallsAndContinuesWhenTheDatabaseFailsOver(String kind)
      throws IOException, InterruptedException {
    try (ReplicatedDatabase database =
        kind.equals("postgres")
            ? ReplicatedPostgres.start(Replication.SYNCHRONOUS)
            : ReplicatedMysql.start(TestMysql.Kind.MARIADB, Replication.SYNCHRONOUS)) {
      String url =
          database.url(
              database.ports().reversed().stream().map(port -> "127.0.0.1:" + port).toList());
      Process bench =
          start(
              "--storage=" + url,
              "--batch=10",
              "--seconds=20",
              "--warm-up=0",
              NODE_JVM,
              "--node-settings=storages.0.commit-timeout=1s",
              "--directory=" + temporary);
      awaitLine(bench, " of 20 s");

      database.killPrimary();
      // A slow benchmark skips seconds, so this counts the lines instead of waiting for a number.
      for (int line = 0; line < 4; line++) {
        awaitLine(bench, " of 20 s");
      }
      database.promote();

      String output = output(bench);
      assertThat(bench.exitValue()).as(output).isZero();
      assertThat(output).contains("Answers with status 454");
      JsonNode measurement = stats().get(0);
      assertPositive(measurement, "repeated_calls", "items");
      assertThat(measurement.get("wal_bytes_per_item").isNull()).isTrue();
    }
  }

  @Test
  void leavesNothingWhenItIsKilled() throws IOException {
    Process bench =
        start(
            "--batch=10",
            "--seconds=600",
            NODE_JVM,
            "--directory=" + temporary,
            "--encoding=protobuf");
    awaitLine(bench, "items/s");
    List<ProcessHandle> children;
    try (Stream<ProcessHandle> all = bench.descendants()) {
      children = all.toList();
    }
    ProcessHandle database = database();

    bench.destroyForcibly();

    await().atMost(PATIENCE).until(() -> children.stream().noneMatch(BenchIT::runs));
    await().atMost(PATIENCE).until(() -> !runs(database));
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(temporary).isEmptyDirectory());
  }

  @Test
  void measuresANodeThatRuns() throws IOException, InterruptedException {
    Path home = Files.createDirectory(directory.resolve("node"));
    try (NodeProcess node = NodeProcess.start(home).awaitReady()) {
      Process bench =
          start(
              "--url=" + node.uri(),
              "--batch=7",
              "--seconds=3",
              "--warm-up=0",
              "--keyed",
              "--output=ndjson",
              "--encoding=protobuf",
              "--partitions=3");

      String output = output(bench);

      assertThat(bench.exitValue()).as(output).isZero();
      assertThat(output).contains("unknown, since the database is not asked", stats().toString());
      JsonNode measurement = stats().get(0);
      assertPositive(measurement, "items_per_second", "commits_per_second");
      assertThat(measurement.get("wal_bytes_per_item").isNull()).isTrue();
      assertCalls(measurement);
      assertThat(node.post("/v1/queues.list", "{}").body()).isEqualTo("{}");
      assertThat(node.signal("TERM").awaitEnd()).isZero();
    }
  }

  @Test
  void measuresOnePartOfAnItemsLife() throws IOException, InterruptedException {
    Path home = Files.createDirectory(directory.resolve("node"));
    try (NodeProcess node = NodeProcess.start(home).awaitReady()) {
      String url = "--url=" + node.uri();

      assertThat(timed(url, "--mode=produce", "--rate=500")).containsExactly("produce");
      assertThat(timed(url, "--mode=consume", "--depth=3000")).containsExactly("lease", "complete");
      assertThat(timed(url, "--mode=delivery", "--consume-url=" + node.uri()))
          .containsExactly("produce", "lease", "complete", "delivery");
      assertThat(timed(url, "--mode=cycle", "--depth=3000"))
          .containsExactly("produce", "lease", "complete");
      assertThat(timed(url, "--mode=cycle", "--leased=3000", "--retried"))
          .containsExactly("produce", "lease", "retry", "complete");
      assertThat(timed(url, "--next", "--retried", "--encoding=protobuf"))
          .containsExactly("produce", "next");
      assertThat(timed(url, "--next", "--mode=consume", "--depth=3000")).contains("next");
      assertThat(timed(url, "--mode=extend", "--leased=3000")).containsExactly("extend");
      assertThat(node.post("/v1/queues.list", "{}").body()).isEqualTo("{}");
      assertThat(node.signal("TERM").awaitEnd()).isZero();
    }
  }

  /// What a run of some seconds has timed: a machine may stand still for one.
  private Iterable<String> timed(String... arguments) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("--batch=10", "--seconds=3", "--warm-up=0"));
    all.addAll(List.of(arguments));
    Process bench = start(all.toArray(String[]::new));
    String output = output(bench);
    assertThat(bench.exitValue()).as(output).isZero();
    JsonNode measurement = stats().get(0);
    assertPositive(measurement, "items_per_second", "requests_per_second");
    return measurement.get("calls")::fieldNames;
  }

  @Test
  void saysThatNothingAnswers() throws IOException, InterruptedException {
    Process bench = start("--url=http://127.0.0.1:1");

    assertThat(output(bench)).contains("querator: ").contains("127.0.0.1:1");
    assertThat(bench.exitValue()).isEqualTo(1);
  }

  /// Whether it is neither gone nor a zombie, which has no program any more.
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private static void assertPositive(JsonNode measurement, String... names) {
    for (String name : names) {
      assertThat(measurement.get(name).doubleValue()).as(name).isPositive();
    }
  }

  private static void assertCalls(JsonNode measurement) {
    for (String call : CALLS) {
      JsonNode latency = measurement.get("calls").get(call);
      assertPositive(latency, "calls", "p50_ms", "p99_ms", "p999_ms", "max_ms");
    }
  }

  private JsonNode stats() throws IOException {
    return new ObjectMapper().readTree(json.toFile()).get("measurements");
  }

  private ProcessHandle database() throws IOException {
    try (Stream<Path> found = Files.list(temporary)) {
      Path home = found.findFirst().orElseThrow();
      return NodeProcess.database(home).orElseThrow();
    }
  }

  private Process start(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--json=" + json);
    return run(all.toArray(String[]::new));
  }

  private Process run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:TieredStopAtLevel=1");
    command.add(TestPrograms.option());
    command.addAll(ChildNode.cache(JAR));
    command.addAll(List.of("-jar", JAR.toString(), "bench"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    processes.add(process);
    return process;
  }

  private static String output(Process process) throws IOException, InterruptedException {
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    return output;
  }

  private static void awaitLine(Process process, String text) throws IOException {
    BufferedReader lines = process.inputReader();
    StringBuilder read = new StringBuilder();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      read.append(line).append('\n');
      if (line.contains(text)) {
        return;
      }
    }
    throw new AssertionError("ended without '" + text + "':\n" + read);
  }
}
