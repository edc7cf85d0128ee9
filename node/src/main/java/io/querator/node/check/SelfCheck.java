package io.querator.node.check;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.ControlPlane;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.Queues;
import io.querator.service.finding.Finding;
import io.querator.service.health.ClusterFindings;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.HangDetector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Checks every second that this node can serve its partitions: its service thread runs, and the
/// other nodes can call it. A heartbeat proves only that one thread can call out. Serving needs no
/// disk, so a disk that is full or slow only causes a warning.
///
/// A node that fails the check *withdraws* for as long as another node is fit to take over. It
/// loses its partitions and the leadership, and is not ready. If no node is fit, all keep serving
/// what they can.
///
/// One thread runs the check, and another makes the calls that can wait for a silent seed node. Any
/// thread may read the result.
public final class SelfCheck implements AutoCloseable {
  /// What to do while the seed lists of the nodes differ.
  public static final String SEEDS_REMEDY =
      "Give all nodes the same cluster.seeds, and restart those that had another list, one at a time. If a restarted node finds no Raft leader, restart the next node without waiting for it.";

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Added to the heartbeat timeout before a node counts as isolated, to allow for an election.
  private static final Duration ELECTION = Duration.ofSeconds(2);

  /// How many checks in a row must find a hang before the node asks to be restarted.
  private static final int HUNG_CHECKS_MAX = Integer.getInteger("querator.hung-checks", 300);

  private static final String HUNG = "node_hung";
  private static final int FRAMES_MAX = 8;
  private static final Logger log = LoggerFactory.getLogger(SelfCheck.class);

  /// @param failures the parts of the self-check that fail
  /// @param notices problems that are no reason to withdraw
  /// @param successors the nodes that are fit to take over, if there are failures
  private record Result(List<Finding> failures, List<Finding> notices, Set<NodeId> successors) {
    boolean withdrawn() {
      return !successors.isEmpty();
    }

    List<Finding> all() {
      return Stream.concat(failures.stream(), notices.stream()).toList();
    }
  }

  private final ClusterChecks checks;
  private final ClusterMember member;
  private final Queues queues;
  private final HangDetector serviceThread;
  private final ClusterFindings clusterFindings;
  private final Path data;
  private final NodeId node;
  private final Duration isolatedAfter;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Result result = new Result(List.of(), List.of(), Set.of());
  private final AtomicInteger hungChecks = new AtomicInteger();
  private volatile Optional<Finding> addressFinding = Optional.empty();

  /// @param data the node's folder
  /// @param lease the heartbeat timeout
  public SelfCheck(
      ClusterChecks checks,
      ClusterMember member,
      Queues queues,
      HangDetector serviceThread,
      ClusterFindings clusterFindings,
      Path data,
      Duration lease) {
    this.checks = checks;
    this.member = member;
    this.queues = queues;
    this.serviceThread = serviceThread;
    this.clusterFindings = clusterFindings;
    this.data = data.toAbsolutePath();
    node = member.node();
    isolatedAfter = lease.plus(ELECTION);
  }

  /// Call this when the node joins the cluster.
  public void start() {
    checks.canTakeOverIf(
        () -> result.failures().isEmpty() && !member.view().draining().contains(node));
    clusterFindings.nodeFailsCheckIf(
        one -> one.equals(node) ? result.withdrawn() : checks.reportsFailure(one));
    ControlPlane.start("self-check", () -> repeat(this::check));
    ControlPlane.start(
        "address-check", () -> repeat(() -> addressFinding = checks.recheckAddress()));
  }

  private void repeat(Runnable step) {
    try {
      while (!closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          step.run();
        } catch (RuntimeException e) {
          log.atError().setCause(e).log("failed to run the self-check");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void check() {
    Result before = result;
    Optional<Finding> unreachable = addressFinding;
    List<Finding> failures =
        present(
            Stream.of(
                serviceThread.check().map(this::hung), unreachable.filter(Finding::critical)));
    List<Finding> notices =
        present(
            Stream.of(
                isolation(),
                unreachable.filter(one -> !one.critical()),
                member.logFailure().map(this::unwritable),
                member.slowSync().map(this::slow),
                otherSeedLists()));
    Map<NodeId, Boolean> fit =
        failures.isEmpty() && before.failures().isEmpty() ? Map.of() : checks.report(failures);
    Set<NodeId> successors = failures.isEmpty() ? Set.of() : successors(fit, before);
    result = new Result(failures, notices, successors);
    member.withdrawFor(successors);
    boolean hangs = failures.stream().anyMatch(one -> one.kind().equals(HUNG));
    hungChecks.updateAndGet(count -> hangs ? Math.min(count + 1, HUNG_CHECKS_MAX) : 0);
    logChanges(before, result);
  }

  /// A round without any answer changes nothing.
  private static Set<NodeId> successors(Map<NodeId, Boolean> fit, Result before) {
    return fit.isEmpty()
        ? before.successors()
        : fit.keySet().stream().filter(fit::get).collect(Collectors.toUnmodifiableSet());
  }

  private static List<Finding> present(Stream<Optional<Finding>> findings) {
    return findings.flatMap(Optional::stream).toList();
  }

  private Finding hung(List<StackTraceElement> stack) {
    if (result.failures().stream().noneMatch(one -> one.kind().equals(HUNG))) {
      log.atError()
          .addKeyValue("stack", stack.stream().limit(FRAMES_MAX).toList())
          .log("the service thread hangs");
    }
    return Finding.critical(
        HUNG,
        "The service thread of node %s hangs, so the node cannot follow changes.".formatted(node),
        "Restart node %s, and report the line \"the service thread hangs\" from its log as a bug."
            .formatted(node));
  }

  private Finding unwritable(String error) {
    return Finding.warning(
        "raft_log_unwritable",
        "Node %s cannot write its Raft log in %s: %s".formatted(node, data, error),
        "Free some space on that disk, or repair it. The node then votes again by itself.");
  }

  private Finding slow(Duration sync) {
    return Finding.warning(
        "raft_disk_slow",
        "Node %s takes %d ms to sync the disk of %s, so its vote would be too late for an election."
            .formatted(node, sync.toMillis(), data),
        "Move that folder to a faster, local disk, or stop the other programs that write to the disk.");
  }

  private boolean hasLeader() {
    return member.silence().compareTo(isolatedAfter) < 0;
  }

  /// Such a node can answer only few calls. While no node has a leader, those that still serve
  /// partitions stay ready.
  private Optional<Finding> isolation() {
    if (hasLeader()) {
      return Optional.empty();
    }
    List<PartitionSlot> slots =
        queues.all().stream().flatMap(queue -> queue.partitions().stream()).toList();
    return slots.isEmpty() || slots.stream().anyMatch(PartitionSlot::isServedHere)
        ? Optional.empty()
        : Optional.of(
            Finding.critical(
                "node_isolated",
                "Node %s reaches no Raft leader, and has no partitions.".formatted(node),
                member.otherSeedLists().isEmpty()
                    ? "Check the network between the nodes, and that most seed nodes are running."
                    : SEEDS_REMEDY));
  }

  private Optional<Finding> otherSeedLists() {
    List<NodeId> others = member.otherSeedLists();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                "seeds_differ",
                "Node %s has other names in cluster.seeds than %s, so they do not vote together."
                    .formatted(
                        node, String.join(", ", others.stream().map(NodeId::value).toList())),
                SEEDS_REMEDY));
  }

  private static void logChanges(Result before, Result now) {
    List<String> known = before.all().stream().map(Finding::kind).toList();
    for (Finding finding : now.all()) {
      if (!known.contains(finding.kind())) {
        log.atLevel(finding.critical() ? Level.ERROR : Level.WARN)
            .addKeyValue("kind", finding.kind())
            .addKeyValue("cause", finding.cause())
            .addKeyValue("remedy", finding.remedy())
            .log("the self-check has found a problem");
      }
    }
    if (now.withdrawn() && !before.withdrawn()) {
      log.atWarn().log("giving up all partitions and the leadership until the self-check passes");
    }
    if (now.all().isEmpty() && !known.isEmpty()) {
      log.atInfo().log("the self-check passes again");
    }
  }

  public List<Finding> findings() {
    return result.all();
  }

  /// Returns the finding because of which clients should not be sent to this node. Without a
  /// leader, a withdrawn node keeps its partitions, and so it stays ready.
  public Optional<Finding> unready() {
    Result now = result;
    return (now.withdrawn() && hasLeader() ? now.failures() : now.notices())
        .stream().filter(Finding::critical).findFirst();
  }

  /// Returns the reason why this process should be restarted: it has hung for minutes, and a fit
  /// node has taken over. Otherwise a restart could end the last node that still serves.
  public Optional<String> needsRestart() {
    boolean takenOver = result.withdrawn() && hasLeader() && !member.isAdmitted();
    return takenOver && hungChecks.get() == HUNG_CHECKS_MAX ? Optional.of(HUNG) : Optional.empty();
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
