package io.querator.service.ownership;

import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.finding.Finding;
import io.querator.service.thread.ServiceThread;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drains the nodes that have joined the cluster although they are more than one release older than
/// this node. An SQL database stops such a node at its start, but MongoDB has no schema version.
/// Thread-safe.
///
/// Every member does this, because the old node may have become the leader. A drained node owns no
/// partitions, and reports that it is not ready.
public final class TooOldNodes {
  public static final String KIND = "node_too_old";

  /// Much shorter than the time that a new member waits before it takes partitions from others.
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger log = LoggerFactory.getLogger(TooOldNodes.class);

  private final ServiceThread thread;
  private final ClusterMember member;

  public TooOldNodes(ServiceThread thread, ClusterMember member) {
    this.thread = thread;
    this.member = member;
  }

  /// A node that has not joined leaves the old nodes alone, because the cluster is still theirs.
  private static List<NodeId> find(ClusterMember member, OwnershipView view) {
    return member.isListedIn(view) ? member.tooOldIn(view) : List.of();
  }

  public static List<Finding> findings(ClusterMember member) {
    return find(member, member.view()).stream()
        .map(node ->
            Finding.critical(
                KIND,
                "Node %s is more than one release older than node %s, so it gets no partitions."
                    .formatted(node, member.node()),
                "Stop node %s, and start the new version in its place. Until it has stopped, no new node joins the cluster."
                    .formatted(node)))
        .toList();
  }

  public void begin() {
    thread.runOnBeat(INTERVAL, this::begin);
    OwnershipView view = member.view();
    // An outdated view could name a node that has been upgraded since.
    if (!member.isUnheard()) {
      find(member, view).stream()
          .filter(node -> !view.draining().contains(node))
          .forEach(node -> thread.runInBackground(() -> drain(node)));
    }
  }

  private void drain(NodeId node) {
    if (member.drain(node, true)) {
      log.atError()
          .addKeyValue("node", node)
          .log("drained a node that is more than one release older; stop it, and upgrade it");
    }
  }
}
