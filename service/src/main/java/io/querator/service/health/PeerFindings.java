package io.querator.service.health;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds what the other nodes last reported, and which of them could not be asked. Thread-safe.
final class PeerFindings {
  /// A busy node can miss a single question.
  private static final int FAILURES_UNTIL_UNREACHABLE = 2;

  private final Supplier<List<NodeId>> members;
  private final Function<NodeId, NodeReport> question;
  private final Executor background;
  private final Map<NodeId, NodeReport> reports = new ConcurrentHashMap<>();
  private final Map<NodeId, String> errors = new ConcurrentHashMap<>();
  private final Map<NodeId, NodeReport.Seed> seeds = new ConcurrentHashMap<>();
  private final Map<NodeId, Integer> failuresInARow = new ConcurrentHashMap<>();
  private final Set<NodeId> beingAsked = ConcurrentHashMap.newKeySet();

  /// @param members returns the other members
  /// @param question asks a node for its report, or throws a [PeerException]
  PeerFindings(
      Supplier<List<NodeId>> members, Function<NodeId, NodeReport> question, Executor background) {
    this.members = members;
    this.question = question;
    this.background = background;
  }

  /// Asks each node that is not being asked already. Does not block.
  void refresh() {
    List<NodeId> others = members.get();
    reports.keySet().retainAll(others);
    errors.keySet().retainAll(others);
    seeds.keySet().retainAll(others);
    failuresInARow.keySet().retainAll(others);
    for (NodeId node : others) {
      if (beingAsked.add(node)) {
        background.execute(() -> ask(node));
      }
    }
  }

  private void ask(NodeId node) {
    try {
      NodeReport report = question.apply(node);
      reports.put(node, report);
      seeds.compute(node, (_, _) -> report.seed());
      errors.remove(node);
      failuresInARow.remove(node);
    } catch (PeerException e) {
      reports.remove(node);
      errors.put(node, String.valueOf(e.getMessage()));
      failuresInARow.merge(node, 1, Integer::sum);
    } finally {
      beingAsked.remove(node);
    }
  }

  Map<NodeId, NodeReport> byNode() {
    return Map.copyOf(reports);
  }

  /// Returns what each node last said about its vote, even if later questions have failed.
  Map<NodeId, NodeReport.Seed> seeds() {
    return Map.copyOf(seeds);
  }

  /// Whether the last few questions to a node have all failed.
  boolean isUnreachable(NodeId node) {
    return failuresInARow.getOrDefault(node, 0) >= FAILURES_UNTIL_UNREACHABLE;
  }

  /// Whether a node is a member that has answered the last message.
  boolean answers(NodeId node) {
    return reports.containsKey(node);
  }

  /// Returns why the last message to a node failed, or null if it did not.
  @Nullable String error(NodeId node) {
    return errors.get(node);
  }
}
