package io.querator.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.NodeFeature;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.fault.SlowDisk;
import io.querator.fault.SmallDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsTest {
  private static Options of(String text) {
    List<String> arguments = text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    return Options.of(arguments, Path.of("/project"), 42);
  }

  private static final Path JAR = Path.of("/project/node/target/querator.jar");

  @Test
  void areAllFaultsOnThreeNodesByDefault() {
    assertThat(of(""))
        .isEqualTo(
            new Options(
                Storage.Own.POSTGRES,
                null,
                3,
                Duration.ofMinutes(5),
                42,
                FaultKind.all().stream()
                    .filter(kind -> !kind.needsNamespaces() && kind != FaultKind.MOVE_PARTITIONS)
                    .filter(kind -> !kind.needsReplicas() && !kind.isMistake())
                    .filter(kind -> kind != FaultKind.FILL_RAFT_DISK || SmallDisk.canMount())
                    .filter(kind -> kind != FaultKind.SLOW_DISK || SlowDisk.isAvailable())
                    .toList(),
                Path.of("/project/target/chaos/seed-42"),
                new Jars(JAR, JAR),
                false,
                100,
                6_000,
                OrderRoute.DIRECT,
                true,
                6_000,
                300,
                0,
                0,
                0,
                0));
  }

  @Test
  void areTakenFromTheCommandLine() {
    assertThat(of("--minutes 20 --seed 7 --nodes 5 --faults kill-node,move-clock --report /r"))
        .isEqualTo(
            new Options(
                Storage.Own.POSTGRES,
                null,
                5,
                Duration.ofMinutes(20),
                7,
                List.of(FaultKind.KILL_NODE, FaultKind.MOVE_CLOCK),
                Path.of("/r"),
                new Jars(JAR, JAR),
                false,
                100,
                24_000,
                OrderRoute.DIRECT,
                true,
                24_000,
                1_200,
                0,
                0,
                0,
                0));
    assertThat(of("--namespaces --second mysql").faults())
        .isEqualTo(
            FaultKind.all().stream()
                .filter(kind -> !kind.needsReplicas() && !kind.isMistake())
                .filter(kind -> kind != FaultKind.FILL_RAFT_DISK || SmallDisk.canMount())
                .filter(kind -> kind != FaultKind.SLOW_DISK || SlowDisk.isAvailable())
                .filter(kind -> kind != FaultKind.HANG_SERVICE)
                .toList());
    assertThat(of("--second mysql").second()).isEqualTo(Storage.Own.MYSQL);
    assertThat(of("--faults unplug-node --namespaces").namespaces()).isTrue();
    assertThat(of("--faults none").faults()).isEmpty();
    assertThat(of("--upgrade-from /old.jar").jars()).isEqualTo(new Jars(Path.of("/old.jar"), JAR));
  }

  @Test
  void pushWebhooksOnlyWhereNodesReachTheRun() {
    assertThat(of("--quick").webhooks()).isZero();
    assertThat(of("--namespaces").webhooks()).isZero();
    assertThat(of("--quick --webhooks 7").webhooks()).isEqualTo(7);
    assertThatThrownBy(() -> of("--webhooks 7 --replicated"))
        .hasMessageContaining("--webhooks cannot");
  }

  @Test
  void startWorkflowsUnlessTheRunIsQuickOrReplicated() {
    assertThat(of("--quick").workflows()).isZero();
    assertThat(of("--replicated").workflows()).isZero();
    assertThat(of("--upgrade-from /old.jar").workflows()).isPositive();
    assertThat(of("--quick --workflows 7").workflows()).isEqualTo(7);
    assertThatThrownBy(() -> of("--workflows 7 --replicated"))
        .hasMessageContaining("--workflows cannot");
    assertThatThrownBy(() -> of("--workflows -1")).hasMessage("--workflows must be 0 to 200000");
  }

  @Test
  void startJobsAndSagasOnRequest() {
    assertThat(of("--load 0 --jobs 7").jobs()).isEqualTo(7);
    assertThat(of("--load 0 --sagas 8").sagas()).isEqualTo(8);
    assertThat(of("--load 0 --deletions 9").deletions()).isEqualTo(9);
    assertThat(of("--load 0 --single-attempts 6").singleAttempts()).isEqualTo(6);
    assertThatThrownBy(() -> of("--jobs 7 --replicated")).hasMessageContaining("--jobs cannot");
    assertThatThrownBy(() -> of("--sagas -1")).hasMessage("--sagas must be 0 to 200000");
  }

  @Test
  void haveOnlyTheNamedWorkloadsWithoutLoad() {
    assertThat(of("--load 0 --workflows 7"))
        .extracting(Options::workflows, Options::orders, Options::webhooks, Options::sqs)
        .containsExactly(7, 0, 0, false);
    assertThatThrownBy(() -> of("--load 0")).hasMessageContaining("--load 0 needs");
    assertThatThrownBy(() -> of("--load 0 --orders 7 --sqs")).hasMessageContaining("with --sqs");
  }

  @Test
  void placeOrdersOnlyWhereTheRunOwnsTheDatabase() {
    assertThat(of("--quick").orders()).isZero();
    assertThat(of("--replicated").orders()).isZero();
    assertThat(of("--quick --orders 7").orders()).isEqualTo(7);
    assertThatThrownBy(() -> of("--orders 7 --replicated")).hasMessageContaining("--orders needs");
    assertThatThrownBy(() -> of("--orders -1")).hasMessage("--orders must be 0 to 2000000");
  }

  @Test
  void routeOrdersThroughPgpoolOrATopic() {
    assertThat(of("--load 0 --orders 7 --pgpool --faults none").features(false))
        .containsOnly(NodeFeature.PGPOOL_OUTBOX);
    assertThat(of("--load 0 --orders 7 --topic --faults none").features(false))
        .containsOnly(NodeFeature.OUTBOX, NodeFeature.PUSH);
    assertThatThrownBy(() -> of("--quick --pgpool")).hasMessageContaining("need --orders");
    assertThatThrownBy(() -> of("--topic --namespaces")).hasMessageContaining("--topic cannot");
  }

  @Test
  void addSqsClientsUnlessTheRunIsQuickOrReplicated() {
    assertThat(of("--no-sqs").sqs()).isFalse();
    assertThat(of("--quick").sqs()).isFalse();
    assertThat(of("--replicated").sqs()).isFalse();
    assertThat(of("--quick --sqs").sqs()).isTrue();
    assertThatThrownBy(() -> of("--sqs --replicated")).hasMessageContaining("--sqs cannot");
  }

  @Test
  void refusesToUpgradeFromWhatIsNeitherTheLastReleaseNorAJar() {
    assertThatThrownBy(() -> Options.of(List.of("--upgrade-from", "0.0.1"), Path.of(".."), 1))
        .isInstanceOf(UsageException.class)
        .hasMessageMatching("--upgrade-from needs [0-9.]+ or a jar, not '0.0.1'");
  }

  @Test
  void takeTheLengthFromTheLaterOfQuickAndMinutes() {
    assertThat(of("--quick --minutes 3").time()).isEqualTo(Duration.ofMinutes(3));
    assertThat(of("--minutes 3 --quick").time()).isEqualTo(Duration.ofMinutes(1));
  }

  @Test
  void leaveOutWhatADatabaseCannotStand() {
    assertThat(of("--storage mysql --quick").faults())
        .isEqualTo(of("--quick").faults())
        .contains(FaultKind.KILL_DATABASE);
    assertThat(of("--quick --storage mongodb-emulator").faults())
        .contains(FaultKind.LOSE_COMMITS)
        .doesNotContain(FaultKind.KILL_DATABASE);
    assertThat(of("--storage mysql://u:secret@db/").faults())
        .contains(FaultKind.CUT_DATABASE)
        .doesNotContain(FaultKind.KILL_DATABASE, FaultKind.STOP_DATABASE);
    assertThat(of("--storage mongodb://a,b,c/?replicaSet=rs").faults())
        .contains(FaultKind.KILL_NODE, FaultKind.SLOW_LINKS)
        .doesNotContain(FaultKind.CUT_DATABASE, FaultKind.LOSE_COMMITS, FaultKind.KILL_DATABASE);
    assertThat(of("--storage mysql://u:secret@db/").storage().text()).isEqualTo("mysql://db/");
  }

  @Test
  void addTheFaultsThatTheReplicasOfADatabaseHave() {
    assertThat(of("--replicated --storage mysql").faults())
        .containsAll(of("--storage mysql").faults())
        .contains(FaultKind.FAIL_OVER, FaultKind.CANCEL_WAITS, FaultKind.PROMOTE_LAGGING)
        .doesNotContain(FaultKind.STEP_DOWN, FaultKind.ROLL_BACK);
    assertThat(of("--storage mongodb --faults replicas,kill-node --replicated").faults())
        .containsExactly(
            FaultKind.FAIL_OVER,
            FaultKind.FREEZE_PRIMARY,
            FaultKind.STANDBY_AWAY,
            FaultKind.STEP_DOWN,
            FaultKind.ROLL_BACK,
            FaultKind.KILL_NODE);
    assertThat(of("--replicated --quick").faults())
        .isEqualTo(of("--replicated --faults replicas").faults());
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mysql", "mariadb", "mongodb"})
  void selectAllMistakesByOneName(String storage) {
    Options options = of("--faults mistakes --storage " + storage);

    assertThat(options.faults())
        .filteredOn(kind -> kind != FaultKind.BULK_IMPORT)
        .extracting(FaultKind::text)
        .containsExactly(
            "start-on-copy",
            "redirect-to-copy",
            "move-seed",
            "lock-table",
            "jump-clock",
            "rotate-password");
    assertThat(options.faults().contains(FaultKind.BULK_IMPORT))
        .isEqualTo(storage.equals("postgres"));
    assertThat(options.features(true))
        .contains(NodeFeature.MAINTENANCE, NodeFeature.SMALL_RAFT_FILES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--storage oracle",
        "--storage",
        "--storage http://localhost/",
        "--storage mongodb-emulator --faults stop-database",
        "--storage mongodb+srv://db.example.com --faults cut-database",
        "--replicated --storage mongodb-emulator",
        "--replicated --storage postgres://db/app",
        "--replicated --second mysql",
        "--replicated --namespaces",
        "--replicated --faults step-down",
        "--replicated --storage mongodb --faults promote-lagging",
        "--faults fail-over",
        "--faults replicas",
        "--faults mistakes --replicated",
        "--faults mistakes --storage postgres://db/app",
        "--faults mistakes --storage mongodb-emulator",
        "--faults mistakes --upgrade-from /old.jar",
        "--faults lock-table --second mysql",
        "--faults bulk-import --storage mysql",
        "--faults lock-table --load 0 --jobs 7",
        "--load 4",
        "--load 101",
        "--nodes 2",
        "--nodes 8",
        "--nodes",
        "--minutes 0",
        "--minutes 601",
        "--minutes x",
        "--faults kill-node,",
        "--faults unplug-node",
        "--faults hang-service --namespaces",
        "--single-attempts 7 --upgrade-from /old.jar",
        "--deletions 7 --upgrade-from /old.jar",
        "--orders 7 --topic --upgrade-from /old.jar",
        "--orders 7 --topic --subscribers 3",
        "--orders 7 --subscribers 11",
        "--orders 0 --subscribers 3",
        "--what"
      })
  void refuseWhatTheyDoNotKnow(String text) {
    assertThatThrownBy(() -> of(text)).isInstanceOf(UsageException.class);
  }

  @Test
  void areAllNamedByTheHelp() {
    assertThat(ChaosFlags.help())
        .contains(
            "--storage",
            "--replicated",
            "--load",
            "--quick",
            "--minutes",
            "--seed",
            "--nodes",
            "--faults",
            "--report",
            "--jar",
            "--namespaces")
        .contains(FaultKind.all().stream().map(FaultKind::text).toList());
  }
}
