package io.querator.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.NodeProcess;
import io.querator.node.command.User.Ended;
import io.querator.node.command.User.Running;
import io.querator.node.contract.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands for cancelling, aliases, signals and checkpoints, on a node that wants keys.
@Tag("long")
final class JobCommandsIT {
  private static final String KEY = "qtr-admin-" + "k".repeat(43);
  private static final String UNKNOWN = "38j2WTwJsQKcKBGiDlBIgMHJnMb";

  @TempDir private static Path home;

  @AutoClose
  private static final TestServer server =
      TestServer.onStorages(List.of("--storage=memory", "--access-admin-key=" + KEY));

  private final User user = User.of(server.uri(), home).with("QUERATOR_API_KEY", KEY);

  private JsonNode api(String call, String queue, String fields) {
    return user.ok(
            "api", call, ("{'queue_name': '" + queue + "', " + fields + "}").replace('\'', '"'))
        .json();
  }

  /// Creates the queue with one job, whose alias is `job`, and returns the job's id.
  private String job(String queue) {
    user.ok("queues put --keep 1h --lease-timeout 1h", queue);
    return user.ok("produce --ids --alias job", queue, "x").out().strip();
  }

  /// Leases a job, and returns a user with the variables that its program would have.
  private User program(String queue) {
    JsonNode leased =
        api("queue.lease", queue, "'client_id': 'w', 'batch_size': 1, 'request_timeout': '1m'");
    return user.with("QUERATOR_ITEM_QUEUE", queue)
        .with("QUERATOR_ITEM_ID", leased.at("/items/0/id").asText())
        .with("QUERATOR_ITEM_RELEASES", Integer.toString(leased.at("/items/0/releases").asInt(0)));
  }

  @Test
  void refusesCheckpointsFromAProgramWhoseJobWasReleased() {
    String id = job("released");
    User former = program("released");
    api("queue.release", "released", "'ids': ['" + id + "']");
    User next = program("released");

    assertThat(former.run("checkpoint save epoch 1").with(1).err()).contains("leased");
    former.with("QUERATOR_ITEM_RELEASES", "one").run("checkpoint save epoch 1").with(2);
    next.ok("checkpoint save epoch 1");
  }

  @Test
  void cancelsAnyNumberOfJobsInAllPartitions() {
    user.ok("queues put many --partitions 4");
    List<String> ids =
        user.pipe("x\n".repeat(1001).getBytes(UTF_8), "produce many --ids").out().lines().toList();
    String cancel = "cancel many " + String.join(" ", ids);

    user.run(cancel, "typo").with(2);
    assertThat(user.items("many", "id")).hasSize(1001);

    assertThat(user.run(cancel, UNKNOWN).with(3).out())
        .hasLineCount(1002)
        .endsWith(UNKNOWN + "\tgone\n");
    assertThat(user.items("many", "id")).isEmpty();
    assertThat(user.run("retry many", ids.getFirst(), UNKNOWN).with(1).err())
        .contains(ids.getFirst(), UNKNOWN);
  }

  @Test
  void reportsTheQueuesInWhichTheKeyMayNotCancel() {
    String id = job("own");
    user.ok("queues put foreign");
    user.ok("work own -n 1 --split foreign -- echo part");
    String key =
        user.ok(
                "api apikeys.create",
                "{\"name\": \"own\", \"queues\": [\"own\"], \"permissions\": [\"queue.cancel\", \"queue.stats\"]}")
            .json()
            .path("key")
            .asText();
    User limited = user.with("QUERATOR_API_KEY", key);

    assertThat(limited.ok("parts own --open", id).err()).contains("queue.stats for foreign");
    assertThat(limited.run("cancel own", id).with(3).err()).contains("queue.cancel for foreign");
    limited.run("signal own", id, "go").with(4);
  }

  @Test
  void callsACancelledJobCancelled() {
    String id = job("running");
    try (Running worker =
        user.start("work running -n 1 -- sh -c", "echo started >&2; exec sleep 600")) {
      worker.awaitOutput("started");
      assertThat(user.ok("cancel running --alias job").out()).isEqualTo(id + "\tcancelling\n");
      assertThat(worker.end().with(0).err()).contains("0 released, 1 cancelled");
    }
    assertThat(user.run("wait running", id).with(1).err()).endsWith(" was cancelled\n");
    assertThat(user.ok("history running --state cancelled --alias job").out())
        .startsWith(id + "\tcancelled");
    assertThat(user.ok("history running --state dead").out()).isEmpty();

    String held = job("running");
    program("running");
    user.ok("cancel running", held);
    assertThat(user.ok("items running --state cancelling").out()).startsWith(held + "\tcancelling");
    assertThat(user.ok("export running").out()).isEmpty();
    assertThat(user.ok("export running --state cancelling").out()).contains(held);
  }

  @Test
  void warnsThatASortedListMayLackAnAlias() {
    job("sorted");

    assertThat(user.ok("items sorted --sort attempts --alias other --limit 1").err())
        .contains("may be missing");
    assertThat(user.ok("items sorted --sort attempts --alias job --limit 2").err()).isEmpty();
  }

  @Test
  void findsAJobByItsAliasOrOriginAfterItHasMoved() {
    user.ok("queues put moving --keep 1h --partitions 4");
    try (Running waiting = user.start("wait moving --alias job")) {
      String id = job("moving");
      user.ok("reschedule moving --alias job --delay 2h");
      assertThat(user.ok("explain moving --alias job").out()).contains("It is scheduled");
      String at = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 86_400).toString();
      assertThat(user.run("reschedule moving --at", at, id, UNKNOWN).with(3).err())
          .contains("has no item " + UNKNOWN);
      assertThat(user.ok("items moving --alias job -o json").each("enqueue_at"))
          .containsExactly(at);
      user.ok("retry moving --alias job");
      user.ok("work moving -n 1 --result -- printenv QUERATOR_ITEM_ALIAS");

      assertThat(waiting.end().with(0).out()).isEqualTo("job\n");
      assertThat(user.run("cancel moving", id).with(1).err())
          .contains("already ended as completed");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cancel empty JOB",
        "signal empty JOB go",
        "reschedule empty JOB --delay 1h",
        "repair empty JOB",
        "retry empty JOB",
        "parts empty JOB --open",
        "checkpoints empty JOB",
        "wait empty JOB --max-wait 0s"
      })
  void reportsAnUnknownJob(String command) {
    user.ok("queues put empty --keep 1h");

    assertThat(user.run(command.replace("JOB", UNKNOWN)).with(1).err()).contains(UNKNOWN);
    assertThat(user.run(command.replace("JOB", "--alias nobody")).with(1).err()).contains("nobody");
    user.run(command.replace("JOB", "--alias=")).with(2);
    user.run(command.replace(" JOB", "")).with(2);
  }

  @Test
  void printsAStackTraceOnlyOnRequest() {
    String id = job("traced");
    program("traced");
    String error = "Traceback (most recent call last):\\n  File billing.py\\nKeyError: vat";
    api(
        "queue.retry",
        "traced",
        "'items': [{'id': '%s', 'delay': '1h', 'error': '%s'}]".formatted(id, error));

    assertThat(user.ok("explain traced", id).out())
        .contains("KeyError: vat", "--trace")
        .doesNotContain("billing.py");
    assertThat(user.ok("explain --trace traced", id).out()).contains("billing.py");
    assertThat(user.ok("items traced --state retrying").out()).contains("KeyError: vat");
  }

  @Test
  void sendsASignalAndSaysIfItLost() {
    String id = job("orders");
    program("orders");
    api("queue.checkpoint", "orders", "'id': '" + id + "', 'name': 'late', 'timed_out': true");
    api("queue.split", "orders", "'id': '" + id + "', 'until': ['go']");
    assertThat(user.ok("items orders --state waiting_for_signal").out())
        .contains("\twaiting_for_signal\t");
    assertThat(user.ok("explain orders", id).out())
        .contains("`querator signal orders " + id + " go true`");

    user.ok("signal orders --alias job go");

    assertThat(user.ok("signal orders", id, "go", "true").err()).doesNotContain("warning");
    assertThat(user.run("signal orders", id, "typo", "False").with(2).err()).contains("JSON");
    assertThat(user.run("signal orders", id, "go", "false").with(1).err())
        .contains("with the value true");
    assertThat(user.run("signal orders", id, "late").with(1).err()).contains("too late");
    assertThat(user.ok("checkpoints orders", id).out()).contains("late\ttimed_out", "go\tsignal");
    User program = program("orders");
    assertThat(program.ok("checkpoint get go --signal").out()).isEqualTo("true\n");
    program.run("checkpoint get go").with(1);
  }

  @Test
  void storesTheOutcomeOfAStepOnce() {
    String id = job("steps");
    User program = program("steps");

    program.run("checkpoint once a -- sh -c", "exit 75").with(75);
    assertThat(program.ok("checkpoint once a -- echo", "x\ty").out()).isEqualTo("x\ty\n");
    assertThat(program.ok("checkpoint once a -- false").out()).isEqualTo("x\ty\n");
    program.run("checkpoint once b -- sh -c", "exit 65").with(65);
    program.run("checkpoint once b -- true").with(65);
    assertThat(program.run("checkpoint once c -- seq 100000").with(65).err()).contains("64 KiB");
    assertThat(program.ok("checkpoint get d --default 0").out()).isEqualTo("0\n");

    api("queue.split", "steps", "'id': '" + id + "', 'sleep': true, 'timeout': '1h'");
    program.run("checkpoint save d 1").with(1);
    user.run("checkpoint save d 1").with(2);
    assertThat(user.ok("items steps --state sleeping").out()).contains("\tsleeping\t");
  }

  @Test
  void rejectsTheJobIfKeepIsRemovedDuringItsFirstStep() {
    job("unkept");
    String authorization = "Authorization: Bearer " + KEY;
    String update = "{\"queue_name\": \"unkept\", \"keep\": \"0s\"}";
    String url = server.uri().resolve("/v1/queues.update").toString();

    Ended step =
        program("unkept")
            .run(
                "checkpoint once a -- curl -fsS -H Content-Type:application/json -H",
                authorization,
                "-d",
                update,
                url);

    assertThat(step.with(65).err()).contains("keeps nothing");
  }

  @Test
  void readsTheLargestValuesFromSeveralPages() {
    job("large");
    User program = program("large");
    String value = "é".repeat(32_768) + "\n";
    for (int i = 0; i < 18; i++) {
      program.pipe(value.getBytes(UTF_8), "checkpoint save", i, "-").with(0);
    }

    program.pipe((value + "x").getBytes(UTF_8), "checkpoint save 17 -").with(2);
    assertThat(program.ok("checkpoint get 17").out()).isEqualTo(value);
    assertThat(user.ok("checkpoints large --alias job").out()).hasLineCount(18);
  }

  @Test
  void letsAScriptContinueThroughTheWorkersContext() throws IOException {
    String id = job("training");
    api("queue.lease", "training", "'client_id': 'w', 'batch_size': 1, 'request_timeout': '1m'");
    api("queue.release", "training", "'ids': ['" + id + "']");
    user.ok(
        "context add lab --url",
        server.uri(),
        "--key-file",
        Files.writeString(home.resolve("key"), KEY));
    String script =
        """
        set -e
        export HOME="$1"
        unset XDG_CONFIG_HOME
        env | grep qtr-admin-kkk >/dev/null && exit 65
        if [ "$QUERATOR_ITEM_ATTEMPTS" = 1 ]; then
          "$2" -jar "$3" checkpoint save epoch 41
          exit 75
        fi
        "$2" -jar "$3" checkpoint get epoch
        """;
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");

    user.ok(
        "work training --context lab -e --retry-after 1ms --result -- sh -c",
        script,
        "sh",
        home,
        java,
        NodeProcess.JAR);

    assertThat(user.ok("wait training --alias job").out()).isEqualTo("41\n");
  }

  @Test
  void exportsJobsWithCheckpointsOnlyWhenItIsToldHow() {
    job("exported");
    user.ok("produce exported plain --delay 1h");
    user.ok("signal exported --alias job go");

    Ended refused = user.run("export exported").with(1);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("has checkpoints", "--skip-checkpointed");
    assertThat(user.ok("export exported --skip-checkpointed -o json").each("utf8"))
        .containsExactly("plain");
    user.ok("queues put imported --keep 1h");
    user.pipe(
            user.ok("export exported --without-checkpoints").out().getBytes(UTF_8),
            "import imported")
        .with(0);
    assertThat(user.items("imported", "alias")).containsExactly("", "job");

    user.run("work exported -n 1 -- sh -c", "exit 65").with(3);
    user.awaitOut("exit status 65", "items exported-dead");
    assertThat(user.run("export exported-dead").with(1).out()).isEmpty();
  }

  @Test
  void retryLeavesAJobThatWaitsForASignalAlone() {
    String id = job("approving");
    program("approving");
    api("queue.split", "approving", "'id': '" + id + "', 'until': ['go']");

    assertThat(user.run("retry approving --alias job").with(3).err())
        .contains("skipped 1 job waiting for a signal");
    assertThat(user.ok("items approving -o json").each("status"))
        .containsExactly("waiting_for_signal");
  }

  @Test
  void retryLeavesAJobThatWaitsForItsPartsAlone() {
    String id = job("joining");
    user.ok("queues put joined");
    user.ok("work joining -n 1 --split joined -- seq 2");

    assertThat(user.run("retry joining", id).with(3).err())
        .contains("skipped 1 job waiting for parts");
    assertThat(user.ok("items joining -o json").each("status"))
        .containsExactly("waiting_for_parts");
  }

  @Test
  void aTableShowsThePhaseAndTabSeparatedOutputKeepsTheState() {
    String id = job("phased");
    user.ok("produce phased other");
    user.ok("reschedule phased --delay 2h", id);

    assertThat(user.ok("items phased -o table").out()).contains("PHASE", " delayed ");
    assertThat(user.ok("items phased").out()).contains("\tscheduled\t");
    assertThat(user.ok("items phased --state delayed -o json").each("phase"))
        .containsExactly("delayed");
  }
}
