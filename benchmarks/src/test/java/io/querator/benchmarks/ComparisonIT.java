package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.querator.benchmarks.sides.FlowWork;
import io.querator.storage.embedded.TestPrograms;
import io.querator.storage.mongo.TestMongoServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Short ones, with what every machine has.
@Tag("measurement")
final class ComparisonIT {
  static final Path JAR = Path.of("../node/target/querator.jar").toAbsolutePath().normalize();

  private static final List<String> QUERATOR =
      List.of(
          "Querator json",
          "Querator protobuf",
          "Querator next",
          "Java client, single calls",
          "Java client, gathering");

  @TempDir private Path directory;

  @BeforeAll
  static void providePrograms() {
    TestPrograms.provide();
  }

  private Options options(Storage storage, Kind... kinds) {
    return options(storage, List.of(kinds), null);
  }

  private Options options(Storage storage, List<Kind> kinds, @Nullable FlowWork flow) {
    return new Options(
        List.of(10),
        1,
        100,
        2,
        Duration.ZERO,
        Duration.ZERO,
        Duration.ofSeconds(1),
        storage,
        kinds,
        null,
        directory,
        JAR,
        false,
        flow,
        false);
  }

  @Test
  void measuresOrderAndSharesBesideSql() throws Exception {
    for (boolean ordered : List.of(true, false)) {
      Result result =
          Comparison.of(
              options(Storage.POSTGRES, List.of(), new FlowWork(ordered, 10_000)), _ -> {});

      assertThat(result.rounds())
          .allMatch(round -> round.measured().items() > 0)
          .extracting(Round::side)
          .containsExactly("Querator", "SQL");
    }
  }

  @Test
  void measuresJobsWithAWorkerInItsOwnProcess() throws Exception {
    String line = "--jobs --sides db-scheduler --rounds 1 --warm-up 0 --seconds 2";
    List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
    arguments.addAll(List.of("--jar=" + JAR, "--directory=" + directory));

    Result result = Comparison.of(Options.parse(arguments), _ -> {});

    assertThat(result.rounds())
        .extracting(Round::side)
        .containsExactly("Querator", "Querator, prefetch", "Querator, Spring", "db-scheduler");
    assertMeasured(result);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void measuresAllSidesAndLeavesNothing() throws Exception {
    Kind[] kinds = {Kind.RAW, Kind.SKIP_LOCKED_LEASE, Kind.DB_SCHEDULER};
    Result result = Comparison.of(options(Storage.POSTGRES, kinds), _ -> {});

    List<String> sides = new ArrayList<>(QUERATOR);
    sides.add("raw JDBC");
    if (!result.text().contains("this machine has no pgbench")) {
      sides.add("SKIP LOCKED, leased");
    }
    sides.add("db-scheduler");
    assertThat(result.rounds()).extracting(Round::side).containsExactlyElementsOf(sides);
    assertMeasured(result);
    assertThat(result.text()).contains("fsync=on").contains("db-scheduler: version 16.");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void measuresMariadbAgainstItsOwnLimit() throws Exception {
    Assumptions.assumeTrue(
        System.getProperty("os.arch").equals("amd64"), "there is no MariaDB for tests here");

    Result result = Comparison.of(options(Storage.MARIADB, Kind.RAW, Kind.DB_SCHEDULER), _ -> {});

    List<String> sides = new ArrayList<>(QUERATOR);
    sides.add("raw JDBC");
    assertThat(result.rounds()).extracting(Round::side).containsExactlyElementsOf(sides);
    assertMeasured(result);
    assertThat(result.text())
        .contains("innodb_flush_log_at_trx_commit=1")
        .contains("db-scheduler: left out, it is compared on PostgreSQL alone");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void measuresOnMongo() throws Exception {
    assumeTrue(TestMongoServer.program().isPresent(), TestMongoServer.MISSING);

    Result result = Comparison.of(options(Storage.MONGODB, Kind.RAW), _ -> {});

    assertThat(result.rounds())
        .extracting(Round::side)
        .containsExactly(
            "Java client, single calls", "Java client, gathering", "raw MongoDB driver");
    assertMeasured(result);
    assertThat(directory).isEmptyDirectory();
  }

  private static void assertMeasured(Result result) {
    assertThat(result.rounds())
        .allSatisfy(round -> {
          assertThat(round.measured().items()).isPositive();
          assertThat(round.measured().store()).isPositive();
        });
  }
}
