package io.querator.service.health;

import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.finding.Finding;
import io.querator.service.finding.Findings;
import io.querator.service.ownership.ClusterAssignment;
import io.querator.service.ownership.OtherClusters;
import io.querator.service.ownership.TooOldNodes;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.StorageTrouble;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Watches this node's partitions and storages, and combines its [Findings] with those of the other
/// nodes. Any thread may call [#all], [#loads] and [#seeds], and the rest runs on the
/// [ServiceThread].
///
/// Everything is collected in the background, so that `doctor`, metrics and lease requests get
/// their answer from memory, even while a database or a node hangs. The regular question to each
/// node also shows whether the partitions that it owns can be reached.
public final class ClusterFindings {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// A partition is reported when it has failed for longer than a failover normally takes.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final ServiceThread thread;
  private final Storages storages;
  private final Queues queues;
  private final Findings findings;
  private final StorageTroubles troubles;
  private final ClusterMember member;
  private final ClusterAssignment assignment;
  private final int partitionsMax;
  private final PeerFindings peers;
  private final MissingSeeds missingSeeds = new MissingSeeds();
  private final Overloads overloads = new Overloads();

  /// Since when each partition has failed every check, by [System#nanoTime].
  private Map<PartitionSlot, Long> failingSince = Map.of();

  private volatile List<Finding> partitions = List.of();
  private volatile Predicate<NodeId> failsCheck = _ -> false;

  /// A finding with the node that has made it.
  public record Reported(NodeId node, Finding finding) {
    /// Whether the finding says that calls to a partition fail.
    public boolean isUnservedPartition() {
      return PartitionCheck.KINDS.contains(finding.kind());
    }
  }

  private record PartitionName(String queue, int index) {
    PartitionName(Finding finding) {
      this(finding.queue(), finding.partition());
    }
  }

  public ClusterFindings(
      ServiceThread thread,
      Storages storages,
      Queues queues,
      Findings findings,
      StorageTroubles troubles,
      ClusterMember member,
      ClusterAssignment assignment,
      HealthPeers nodes,
      int partitionsMax) {
    this.thread = thread;
    this.storages = storages;
    this.queues = queues;
    this.findings = findings;
    this.troubles = troubles;
    this.member = member;
    this.assignment = assignment;
    this.partitionsMax = partitionsMax;
    peers = new PeerFindings(nodes::others, nodes::report, thread::runInBackground);
  }

  public void begin() {
    findings.add(this::outages);
    findings.add(() -> partitions);
    findings.add(this::replacedProcesses);
    // A node that has not joined knows no owners, and would report partitions that are served.
    member.whenAdmitted().thenRun(() -> thread.runOnBeat(INTERVAL, this::check));
  }

  /// Returns what this node tells the other nodes about itself.
  public NodeReport ownReport() {
    return new NodeReport(
        findings.current(), assignment.load().orElse(null), NodeReport.Seed.of(member));
  }

  private List<Finding> replacedProcesses() {
    return member.replacedProcesses().stream().map(DuplicateNodes::finding).toList();
  }

  /// Returns the findings of all nodes, the critical ones first. Those of other nodes are a few
  /// seconds old. If several nodes report an unserved partition, only the best explanation is kept.
  public List<Reported> all() {
    List<Reported> all = new ArrayList<>();
    // Every node sees the same members, so findings about them are not sent to other nodes.
    Stream.of(
            findings.current(),
            missingSeeds.findings(),
            TooOldNodes.findings(member),
            SharedMachine.findings(seeds().seeds(), seedReports()))
        .flatMap(List::stream)
        .forEach(one -> all.add(new Reported(member.node(), one)));
    peers
        .byNode()
        .forEach(
            (node, report) -> report.findings().forEach(one -> all.add(new Reported(node, one))));
    all.addAll(overloads.findings());
    return merged(all);
  }

  /// Returns the load of each node. Those of other nodes are a few seconds old.
  public NodeLoads loads() {
    Map<NodeId, NodeLoad> loads = new HashMap<>();
    peers.byNode().forEach((node, report) -> loads.compute(node, (_, _) -> report.load()));
    assignment.load().ifPresent(own -> loads.put(member.node(), own));
    return new NodeLoads(loads, key -> assignment.find(key).map(NodeLoads.Place::of));
  }

  /// Sets how to tell that a node is running, but stays out of the cluster because it fails a
  /// check. Any thread may call this.
  ///
  /// @param condition answers from memory
  public void nodeFailsCheckIf(Predicate<NodeId> condition) {
    failsCheck = condition;
  }

  /// Returns the current state of the seed nodes.
  public SeedStatus seeds() {
    NodeId leader = member.leader().orElse(null);
    if (leader == null) {
      return SeedStatus.leaderless(
          member.seeds(), node -> node.equals(member.node()) || peers.answers(node));
    }
    Set<NodeId> members =
        member.view().members().stream().map(Member::id).collect(Collectors.toSet());
    return SeedStatus.ledBy(leader, member.seeds(), members, seedReports(), peers::isUnreachable);
  }

  /// Whether this node's last questions to a member have all failed. Without a leader, nobody
  /// removes such a member from the ownership table.
  public boolean isUnreachable(NodeId node) {
    return peers.isUnreachable(node);
  }

  private Map<NodeId, NodeReport.Seed> seedReports() {
    Map<NodeId, NodeReport.Seed> seeds = new HashMap<>(peers.seeds());
    seeds.put(member.node(), NodeReport.Seed.of(member));
    return seeds;
  }

  static List<Reported> merged(List<Reported> all) {
    Set<PartitionName> explained = new HashSet<>();
    List<Reported> merged = new ArrayList<>(all);
    merged.sort(
        Comparator.comparing((Reported one) -> !one.finding().critical())
            .thenComparing(one -> PartitionCheck.KINDS.indexOf(one.finding().kind()))
            .thenComparing(one -> one.finding().queue())
            .thenComparing(one -> one.finding().partition())
            .thenComparing(one -> one.node().value()));
    merged.removeIf(
        one -> one.isUnservedPartition() && !explained.add(new PartitionName(one.finding())));
    return merged;
  }

  private List<Finding> outages() {
    return troubles.all().stream()
        .filter(trouble -> trouble.kind().equals(StorageTrouble.AWAY))
        .map(this::outage)
        .toList();
  }

  private Finding outage(StorageTrouble away) {
    String error =
        troubles.heartbeats().failures().getOrDefault(away.storage(), "it does not answer");
    return Finding.critical(
            "storage_unavailable", "The database cannot be used: " + error, Remedies.of(error))
        .inStorage(away.storage())
        .lasting(away.amount());
  }

  private void check() {
    thread.runOnBeat(INTERVAL, this::check);
    PartitionCheck check =
        new PartitionCheck(member, peers, storages.all(), outages(), otherClusters());
    Set<PartitionName> reportedElsewhere = reportedElsewhere();
    Map<PartitionSlot, Long> stillFailing = new HashMap<>();
    List<Finding> found = new ArrayList<>();
    long now = System.nanoTime();
    for (ServedQueue queue : queues.all()) {
      for (PartitionSlot slot : queue.partitions()) {
        boolean reported =
            reportedElsewhere.contains(new PartitionName(slot.queue(), slot.index()));
        Finding finding = check.of(slot);
        if (finding != null) {
          long since = failingSince.getOrDefault(slot, now);
          stillFailing.put(slot, since);
          if (now - since >= GRACE.toNanos()) {
            found.add(about(slot, finding).lasting(Duration.ofNanos(now - since)));
            reported = true;
          }
        }
        slot.reportFailing(reported);
      }
    }
    failingSince = stillFailing;
    partitions = found;
    missingSeeds.see(seeds(), failsCheck, now);
    overloads.see(loads(), partitionsMax, now);
    peers.refresh();
  }

  /// Returns what this node and the others report about other clusters.
  private List<Finding> otherClusters() {
    return Stream.concat(
            Stream.of(findings.current()),
            peers.byNode().values().stream().map(NodeReport::findings))
        .flatMap(List::stream)
        .filter(finding -> finding.kind().equals(OtherClusters.KIND))
        .toList();
  }

  private static Finding about(PartitionSlot slot, Finding finding) {
    return finding.inStorage(slot.record().storage()).inPartition(slot.queue(), slot.index());
  }

  private Set<PartitionName> reportedElsewhere() {
    return peers.byNode().values().stream()
        .flatMap(report -> report.findings().stream())
        .filter(finding -> PartitionCheck.KINDS.contains(finding.kind()))
        .map(PartitionName::new)
        .collect(Collectors.toSet());
  }
}
