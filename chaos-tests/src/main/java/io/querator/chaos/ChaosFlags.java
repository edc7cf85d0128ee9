package io.querator.chaos;

import static java.util.Objects.requireNonNullElse;

import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.cli.shell.Arguments;
import io.querator.fault.SlowDisk;
import io.querator.fault.SmallDisk;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options of `querator chaos`. [Options] checks their ranges and combinations.
@Command(
    customSynopsis = {
      "./querator chaos [-o table|json|ndjson] [options]",
      "       ./querator chaos [-o table|json|ndjson] check FILE",
      "       ./querator chaos [-o table|json|ndjson] gaps FILE...",
      "       ./querator chaos [-o table|json|ndjson] overload [options]"
    },
    description = {
      "Starts a cluster with its own database, injects faults while clients work, and checks "
          + "what the clients recorded. Afterwards, only the report is left on disk."
    },
    footer = {
      "",
      "'check' checks a recorded history again. 'gaps' reports how long partitions were "
          + "unavailable in several histories. 'overload' tests the memory limits, and has its own "
          + "--help. The exit status is 1 if a rule is violated, 3 if the run itself failed, and 4 "
          + "if the run is inconclusive, because something was late while the machine was starved."
    })
final class ChaosFlags {
  /// The faults that reveal the most in a run of one minute.
  private static final List<FaultKind> QUICK_FAULTS =
      List.of(
          FaultKind.KILL_NODE,
          FaultKind.KILL_LEADER,
          FaultKind.PAUSE_NODE,
          FaultKind.STOP_NODE,
          FaultKind.ISOLATE_NODE,
          FaultKind.CUT_DATABASE,
          FaultKind.KILL_DATABASE,
          FaultKind.LOSE_COMMITS);

  private static final int ORDERS_PER_SECOND = 20;
  private static final int WEBHOOKS_PER_SECOND = 20;

  private Duration time = Duration.ofMinutes(5);
  private boolean quick;

  @Option(
      names = "--storage",
      paramLabel = "WHICH",
      description =
          "postgres (the default); mysql or mariadb (Linux on amd64); mongodb, if mongod is on "
              + "the PATH or QUERATOR_TEST_MONGOD names it; mongodb-emulator, which is not durable "
              + "and so skips kill-database and stop-database; or the URL of your own database, whose"
              + " server is never stopped. The test's queues stay in that database, in querator_chaos"
              + " unless a MySQL, MariaDB or MongoDB URL names another database")
  private String storageText = "postgres";

  @Option(
      names = "--second",
      paramLabel = "WHICH",
      description = "a second database that also holds partitions, for the fault move-partitions")
  private @Nullable String secondText;

  @Option(
      names = "--replicated",
      description =
          "start the database with replicas, and add their faults: a synchronous standby for "
              + "postgres, mysql and mariadb, or a replica set of three for mongodb. For mysql, "
              + "QUERATOR_TEST_MYSQLD must name an installed mysqld. QUERATOR_TEST_POSTGRES_BIN may "
              + "name the bin folder of another PostgreSQL")
  private boolean replicated;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "determines the faults and the clients' actions; default: random")
  private @Nullable Long givenSeed;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "the number of nodes, 3 to 7; default 3")
  private int nodes = 3;

  @Option(
      names = "--faults",
      paramLabel = "a,b",
      description =
          "only these faults; 'replicas' means all faults of replicas, 'mistakes' all mistakes "
              + "of operators, and 'none' no faults; default: all possible faults except the mistakes")
  private @Nullable String faults;

  @Option(
      names = "--load",
      paramLabel = "PERCENT",
      description =
          "the share of the full rate at which clients add items, 5 to 100; default 100. "
              + "With 0, the run has only the --orders, --webhooks, --workflows, --jobs, "
              + "--sagas, --deletions and --single-attempts that you ask for")
  private int load = 100;

  @Option(
      names = "--orders",
      paramLabel = "N",
      description =
          "how many orders an application commits or rolls back, each with a job in the outbox, 0 to "
              + "2000000; default 20 a second. The default is 0 with --quick, and where orders are not "
              + "possible: with --replicated, mongodb-emulator or a URL")
  private @Nullable Integer orders;

  @Option(
      names = "--pgpool",
      description =
          "keep the orders and their outbox in a separate PostgreSQL behind Pgpool-II, which sends "
              + "reads to a lagging standby; needs pgpool on the PATH")
  private boolean pgpool;

  @Option(
      names = "--topic",
      description =
          "send the jobs of orders to a topic with four pushed subscribers, instead of a queue "
              + "with workers")
  private boolean topic;

  @Option(
      names = "--subscribers",
      paramLabel = "N",
      description =
          "send the jobs of orders to a topic that copies them to N queues with workers, 0 to 10; "
              + "default 0")
  private int subscribers;

  @Option(
      names = "--sqs",
      negatable = true,
      description =
          "add SQS clients, which use the AWS SDK. This is the default, except with --quick or "
              + "--replicated")
  private @Nullable Boolean sqs;

  @Option(
      names = "--webhooks",
      paramLabel = "N",
      description =
          "how many items the cluster pushes to a web server of the run, 0 to 1000000; default 20 a second. The default is 0 with --quick, --replicated or --namespaces")
  private @Nullable Integer webhooks;

  @Option(
      names = "--workflows",
      paramLabel = "N",
      description =
          "how many reports, pipelines, joins, sagas and events clients start, while worker "
              + "processes are killed, 0 to 200000; default 1 a second. The default is 0 with "
              + "--quick or --replicated")
  private @Nullable Integer workflows;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description =
          "how many jobs clients start, and then cancel, retry, split or redrive, 0 to 200000; "
              + "default 0")
  private int jobs;

  @Option(
      names = "--sagas",
      paramLabel = "N",
      description =
          "how many sagas with checkpoints and approvals clients start, while worker processes "
              + "are killed, 0 to 200000; default 0")
  private int sagas;

  @Option(
      names = "--deletions",
      paramLabel = "N",
      description =
          "how often an operator deletes a queue without force and creates it again, while items "
              + "arrive. In between, it draws from the other changing calls. 0 to 200000; default 0")
  private int deletions;

  @Option(
      names = "--single-attempts",
      paramLabel = "N",
      description =
          "how many items with max_attempts 1 clients produce, whose workers wait for paused "
              + "nodes, 0 to 200000; default 0")
  private int singleAttempts;

  @Option(
      names = "--report",
      paramLabel = "DIR",
      description = "where to write the history and the report; default target/chaos/...")
  private @Nullable Path report;

  @Option(names = "--jar", paramLabel = "FILE", description = "the packaged node")
  private @Nullable Path jar;

  @Option(
      names = "--upgrade-from",
      paramLabel = "RELEASE",
      description =
          "what each node runs until it is first stopped: the version of the last release, or the "
              + "path of a packaged node")
  private @Nullable String older;

  @Option(
      names = "--namespaces",
      description =
          "run each node in its own network namespace, where packets can be dropped; adds the "
              + "faults unplug-node and power-off-node (Linux, as root)")
  private boolean namespaces;

  // These two are methods so that the later one on the command line decides the length of the run.

  @Option(names = "--quick", description = "run for one minute, with the most revealing faults")
  void setQuick(boolean given) {
    quick = given;
    if (given) {
      time = Duration.ofMinutes(1);
    }
  }

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "the length of the run, 1 to 600; default 5")
  void setMinutes(int minutes) {
    time = Duration.ofMinutes(minutes);
  }

  static String help() {
    return Arguments.help(new ChaosFlags())
        + FaultKind.all().stream()
            .map(FaultKind::text)
            .collect(Collectors.joining("\n  ", "\nFaults:\n  ", "\n"));
  }

  /// @param root the folder of the project
  /// @param anySeed the seed to use without `--seed`
  Options options(Path root, long anySeed) {
    Storage plain = Storage.of(storageText);
    Storage storage = replicated ? Storage.Replicated.of(plain) : plain;
    Storage second = secondText == null ? null : Storage.of(secondText);
    long seed = requireNonNullElse(givenSeed, anySeed);
    Path current = requireNonNullElse(jar, root.resolve("node/target/querator.jar"));
    Jars jars = new Jars(older == null ? current : olderJar(root, older), current);
    boolean everything = !quick && load != 0;
    boolean placesOrders = everything && Options.fitsOrders(storage);
    boolean pushes = everything && Options.fitsWebhooks(storage, namespaces);
    boolean newFeatures = everything && Options.fitsNewFeatures(storage);
    return new Options(
        storage,
        second,
        nodes,
        time,
        seed,
        faults == null ? defaultFaults(storage, second) : faults(faults, storage),
        requireNonNullElse(report, root.resolve("target/chaos/seed-" + seed)),
        jars,
        namespaces,
        load,
        requireNonNullElse(orders, placesOrders ? (int) time.toSeconds() * ORDERS_PER_SECOND : 0),
        new OrderRoute(pgpool, topic, subscribers),
        requireNonNullElse(sqs, newFeatures),
        requireNonNullElse(webhooks, pushes ? (int) time.toSeconds() * WEBHOOKS_PER_SECOND : 0),
        requireNonNullElse(workflows, newFeatures ? (int) time.toSeconds() : 0),
        jobs,
        sagas,
        deletions,
        singleAttempts);
  }

  private static Path olderJar(Path root, String name) {
    if (name.endsWith(".jar") || Files.isRegularFile(Path.of(name))) {
      return Path.of(name);
    }
    try {
      LastRelease release = LastRelease.of(root);
      if (!name.equals(release.version())) {
        throw new UsageException(
            "--upgrade-from needs %s or a jar, not '%s'".formatted(release.version(), name));
      }
      return release.jar();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while building " + name, e);
    }
  }

  private List<FaultKind> defaultFaults(Storage storage, @Nullable Storage second) {
    List<FaultKind> quickFaults = replicated ? replicaFaults(storage) : QUICK_FAULTS;
    return (quick ? quickFaults : FaultKind.all())
        .stream()
            .filter(kind -> !kind.isMistake())
            .filter(kind -> namespaces || !kind.needsNamespaces())
            .filter(kind -> Options.fits(kind, storage, second))
            .filter(kind -> Options.fitsNodes(kind, namespaces))
            .filter(kind -> kind != FaultKind.FILL_RAFT_DISK || SmallDisk.canMount())
            .filter(kind -> kind != FaultKind.SLOW_DISK || SlowDisk.isAvailable())
            .toList();
  }

  private static List<FaultKind> replicaFaults(Storage storage) {
    if (!(storage instanceof Storage.Replicated replicas)) {
      throw new UsageException("--faults replicas needs --replicated");
    }
    return FaultKind.all().stream().filter(kind -> kind.fitsReplicas(replicas.isSql())).toList();
  }

  private static List<FaultKind> faults(String text, Storage storage) {
    if (text.equals("none")) {
      return List.of();
    }
    List<FaultKind> kinds = new ArrayList<>();
    for (String name : text.split(",", -1)) {
      if (name.equals("replicas")) {
        kinds.addAll(replicaFaults(storage));
      } else if (name.equals("mistakes")) {
        FaultKind.all().stream()
            .filter(FaultKind::isMistake)
            .filter(kind -> kind != FaultKind.BULK_IMPORT || Options.fits(kind, storage, null))
            .forEach(kinds::add);
      } else {
        kinds.add(
            FaultKind.of(name)
                .orElseThrow(() -> new UsageException("unknown fault '" + name + "'")));
      }
    }
    return kinds;
  }
}
