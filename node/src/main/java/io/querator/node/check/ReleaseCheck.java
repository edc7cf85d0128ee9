package io.querator.node.check;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import io.querator.service.ownership.TooOldNodes;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node from joining while the cluster has nodes that are too old for it. One thread
/// calls [#run], and any thread may read the result.
///
/// The node waits instead of exiting, because after a stop of the whole cluster, the Raft log lists
/// the old nodes until their heartbeats time out.
final class ReleaseCheck {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final String REMEDY =
      "A rolling upgrade spans one release. Either stop all of the old nodes, after which this node starts by itself, or run the old version here again and upgrade one release at a time.";

  private static final Logger log = LoggerFactory.getLogger(ReleaseCheck.class);

  private final NodeId node;
  private final CompletableFuture<Boolean> passed = new CompletableFuture<>();
  private volatile @Nullable Finding finding;
  private volatile boolean closed;

  ReleaseCheck(NodeId node) {
    this.node = node;
  }

  /// Asks until no node is too old, or [#close] is called.
  ///
  /// @param tooOld see [io.querator.cluster.member.ClusterMember#findTooOld]
  void run(Supplier<Optional<List<NodeId>>> tooOld) {
    while (!closed) {
      List<NodeId> nodes = tooOld.get().orElse(null);
      finding = nodes == null || nodes.isEmpty() ? null : report(nodes);
      if (nodes != null && nodes.isEmpty()) {
        passed.complete(true);
        return;
      }
      Sleep.forDuration(PAUSE);
    }
  }

  private Finding report(List<NodeId> nodes) {
    String cause =
        "Node %s does not join the cluster, because these nodes are more than one release older: %s."
            .formatted(node, nodes.stream().map(NodeId::value).collect(Collectors.joining(", ")));
    if (finding == null) {
      log.atWarn()
          .addKeyValue("cause", cause)
          .addKeyValue("remedy", REMEDY)
          .log("waiting until the nodes that are too old have stopped");
    }
    return Finding.critical(TooOldNodes.KIND, cause, REMEDY);
  }

  CompletableFuture<?> whenPassed() {
    return passed;
  }

  Optional<Finding> failure() {
    return Optional.ofNullable(finding);
  }

  void close() {
    closed = true;
  }
}
