package io.querator.chaos;

import io.querator.chaos.cluster.Jars;
import io.querator.chaos.cluster.NodeFeature;
import io.querator.chaos.cluster.Storage;
import io.querator.chaos.fault.FaultKind;
import io.querator.chaos.outbox.OrderRoute;
import io.querator.chaos.workload.Mix;
import io.querator.cli.shell.Arguments;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The settings of one chaos run.
///
/// @param storage the database
/// @param second a second database that also gets partitions, or null
/// @param nodes 3 to 7
/// @param time for which faults are injected: 10 s to 10 h
/// @param faults the kinds of faults in the plan, which may be none
/// @param report the folder for the history and the report, which the run creates
/// @param namespaces whether each node has a network of its own
/// @param loadPercent of the full rate at which clients add items: 5 to 100, or 0 for a run without
///   the standard clients
/// @param orders how many orders an application places, with a job in the outbox for each; may be 0
/// @param route how the jobs of those orders travel
/// @param sqs whether the run has SQS clients
/// @param webhooks how many items the cluster pushes to a web server of the run; may be 0
/// @param workflows how many workflows clients start; may be 0
/// @param jobs how many jobs clients start, and then cancel or redrive; may be 0
/// @param sagas how many sagas with checkpoints clients start; may be 0
/// @param deletions how often an operator deletes and recreates a queue; 0 for no operator
/// @param singleAttempts how many items with `max_attempts` 1 clients produce; may be 0
public record Options(
    Storage storage,
    @Nullable Storage second,
    int nodes,
    Duration time,
    long seed,
    List<FaultKind> faults,
    Path report,
    Jars jars,
    boolean namespaces,
    int loadPercent,
    int orders,
    OrderRoute route,
    boolean sqs,
    int webhooks,
    int workflows,
    int jobs,
    int sagas,
    int deletions,
    int singleAttempts) {
  private static final int NODES_MIN = 3;
  private static final int NODES_MAX = 7;
  private static final int LOAD_MIN = 5;
  private static final int LOAD_MAX = 100;
  private static final int ORDERS_MAX = 2_000_000;
  private static final int SUBSCRIBERS_MAX = 10;
  private static final int WEBHOOKS_MAX = 1_000_000;
  private static final int WORKFLOWS_MAX = 200_000;
  private static final Duration TIME_MIN = Duration.ofSeconds(10);
  private static final Duration TIME_MAX = Duration.ofHours(10);

  public Options {
    faults = List.copyOf(faults);
    if (nodes < NODES_MIN || nodes > NODES_MAX) {
      throw new UsageException("--nodes must be " + NODES_MIN + " to " + NODES_MAX);
    }
    if (time.compareTo(TIME_MIN) < 0 || time.compareTo(TIME_MAX) > 0) {
      throw new UsageException("--minutes must be 1 to " + TIME_MAX.toMinutes());
    }
    if (loadPercent != 0 && (loadPercent < LOAD_MIN || loadPercent > LOAD_MAX)) {
      throw new UsageException("--load must be " + LOAD_MIN + " to " + LOAD_MAX + ", or 0");
    }
    if (loadPercent == 0
        && (sqs
            || IntStream.of(orders, webhooks, workflows, jobs, sagas, deletions, singleAttempts)
                .allMatch(n -> n == 0))) {
      throw new UsageException(
          "--load 0 needs --orders, --webhooks, --workflows, --jobs, --sagas, --deletions or --single-attempts, and cannot be combined with --sqs");
    }
    if (storage instanceof Storage.Replicated && (second != null || namespaces)) {
      throw new UsageException("--replicated cannot be combined with --second or --namespaces");
    }
    if (orders < 0 || orders > ORDERS_MAX) {
      throw new UsageException("--orders must be 0 to " + ORDERS_MAX);
    }
    if (orders > 0 && !fitsOrders(storage)) {
      throw new UsageException(
          "--orders needs --storage postgres, mysql, mariadb or mongodb, without --replicated");
    }
    if (orders == 0 && !route.equals(OrderRoute.DIRECT)) {
      throw new UsageException("--subscribers, --pgpool and --topic need --orders");
    }
    if (route.subscribers() < 0 || route.subscribers() > SUBSCRIBERS_MAX) {
      throw new UsageException("--subscribers must be 0 to " + SUBSCRIBERS_MAX);
    }
    if (route.topic() && route.subscribers() > 0) {
      throw new UsageException("--topic cannot be combined with --subscribers");
    }
    if (route.topic() && namespaces) {
      throw new UsageException("--topic cannot be combined with --namespaces");
    }
    if (sqs && !fitsNewFeatures(storage)) {
      throw new UsageException("--sqs cannot be combined with --replicated");
    }
    if (webhooks < 0 || webhooks > WEBHOOKS_MAX) {
      throw new UsageException("--webhooks must be 0 to " + WEBHOOKS_MAX);
    }
    if (webhooks > 0 && !fitsWebhooks(storage, namespaces)) {
      throw new UsageException("--webhooks cannot be combined with --replicated or --namespaces");
    }
    checkCount("--workflows", workflows, storage);
    checkCount("--jobs", jobs, storage);
    checkCount("--sagas", sagas, storage);
    checkCount("--deletions", deletions, storage);
    checkCount("--single-attempts", singleAttempts, storage);
    // Previous release: its nodes lose attempts, and by default delete queues that have items.
    if (jars.isMixed() && singleAttempts + deletions > 0) {
      throw new UsageException(
          "--single-attempts and --deletions cannot be combined with --upgrade-from");
    }
    // Previous release: the replay's `accept_reordering` is refused while one of its nodes runs.
    if (jars.isMixed() && route.topic()) {
      throw new UsageException("--topic cannot be combined with --upgrade-from");
    }
    for (FaultKind kind : faults) {
      if (kind.needsReplicas() && !(storage instanceof Storage.Replicated)) {
        throw new UsageException(kind.text() + " needs --replicated");
      }
      if (kind.needsNamespaces() && !namespaces) {
        throw new UsageException(kind.text() + " needs --namespaces");
      }
      if (kind == FaultKind.MOVE_PARTITIONS && second == null) {
        throw new UsageException(kind.text() + " needs --second");
      }
      if (kind.isMistake() && (second != null || jars.isMixed() || loadPercent == 0)) {
        throw new UsageException(
            kind.text() + " cannot be combined with --second, --upgrade-from or --load 0");
      }
      if (!fitsNodes(kind, namespaces)) {
        throw new UsageException(kind.text() + " cannot be combined with --namespaces");
      }
      if (!fits(kind, storage, second)) {
        throw new UsageException(kind.text() + " cannot be done to --storage " + storage.text());
      }
    }
  }

  private static void checkCount(String option, int count, Storage storage) {
    if (count < 0 || count > WORKFLOWS_MAX) {
      throw new UsageException(option + " must be 0 to " + WORKFLOWS_MAX);
    }
    if (count > 0 && !fitsNewFeatures(storage)) {
      throw new UsageException(option + " cannot be combined with --replicated");
    }
  }

  /// Returns the names of the databases, for display.
  String storages() {
    return second == null ? storage.text() : storage.text() + " and " + second.text();
  }

  Mix mix() {
    return new Mix(nodes, loadPercent, jars.isMixed(), storage instanceof Storage.Replicated);
  }

  static boolean fitsOrders(Storage storage) {
    return storage instanceof Storage.Own && storage.isStoppable();
  }

  /// Whether a run can have SQS clients, workflows, jobs, sagas, an operator and single attempts.
  /// Their rules do not allow for lost commits.
  static boolean fitsNewFeatures(Storage storage) {
    return !(storage instanceof Storage.Replicated);
  }

  /// In a namespace, a node cannot reach the run's loopback interface.
  static boolean fitsWebhooks(Storage storage, boolean namespaces) {
    return !(storage instanceof Storage.Replicated) && !namespaces;
  }

  /// In a namespace, the run cannot reach a debug port on the node's loopback interface.
  static boolean fitsNodes(FaultKind kind, boolean namespaces) {
    return kind != FaultKind.HANG_SERVICE || !namespaces;
  }

  /// @param realProcesses whether the nodes take JVM options
  Set<NodeFeature> features(boolean realProcesses) {
    Set<NodeFeature> features = new HashSet<>();
    if (realProcesses) {
      features.add(NodeFeature.SMALL_RAFT_FILES);
    }
    if (faults.contains(FaultKind.FILL_RAFT_DISK)) {
      features.add(NodeFeature.SMALL_DISKS);
    }
    if (faults.contains(FaultKind.SLOW_DISK)) {
      features.add(NodeFeature.SLOW_DISKS);
    }
    if (faults.contains(FaultKind.HANG_SERVICE)) {
      features.add(NodeFeature.DEBUG_PORTS);
    }
    if (orders > 0) {
      features.add(route.pgpool() ? NodeFeature.PGPOOL_OUTBOX : NodeFeature.OUTBOX);
    }
    if (webhooks > 0 || route.topic()) {
      features.add(NodeFeature.PUSH);
    }
    if (hasMistakes()) {
      features.add(NodeFeature.MAINTENANCE);
    }
    return features;
  }

  boolean hasMistakes() {
    return faults.stream().anyMatch(FaultKind::isMistake);
  }

  static boolean fits(FaultKind kind, Storage storage, @Nullable Storage second) {
    if (kind.needsReplicas()) {
      return storage instanceof Storage.Replicated replicas && kind.fitsReplicas(replicas.isSql());
    }
    if (kind == FaultKind.BULK_IMPORT) {
      return storage == Storage.Own.POSTGRES;
    }
    if (kind.isMistake()) {
      return storage instanceof Storage.Own && storage.isStoppable();
    }
    boolean stoppable = storage.isStoppable() && (second == null || second.isStoppable());
    return (stoppable || !kind.needsServer())
        && (storage.isBehindLinks() || !kind.needsDatabaseLinks())
        && (second != null || kind != FaultKind.MOVE_PARTITIONS);
  }

  /// @param root the folder of the project
  /// @throws UsageException if the arguments cannot be understood
  static Options of(List<String> arguments, Path root, long anySeed) {
    try {
      return Arguments.parse(new ChaosFlags(), arguments).options(root, anySeed);
    } catch (io.querator.cli.text.UsageException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }
}
