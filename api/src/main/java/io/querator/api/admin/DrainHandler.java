package io.querator.api.admin;

import io.querator.api.CallHandler;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import io.querator.client.Text;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.Reply;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.member.ClusterMember;
import java.util.function.Predicate;

/// Handles `cluster.drain` and `cluster.undrain`.
public record DrainHandler(ClusterMember member, Predicate<NodeId> unreachable, boolean draining)
    implements CallHandler<ClusterNodeRequest, Reply> {
  @Override
  public Reply handle(ClusterNodeRequest request, RequestContext context) {
    context.access().checkSystem();
    String name = request.getNode();
    if (Text.isBlank(name)) {
      throw Refusals.invalid("node is invalid; node cannot be empty");
    }
    if (!isThere(member, name)) {
      throw Refusals.invalid("node does not exist; no such node named '" + name + "'");
    }
    if (draining
        && !request.getForce()
        && isLastActive(new NodeId(name), member.view(), unreachable)) {
      throw Refusals.invalidField(
          "last active node; start or undrain a node other than '%s' first, or use force"
              .formatted(name),
          "force",
          "No other node is active. No node would be ready, /health would fail, and new queues"
              + " would not be served until a node is undrained.");
    }
    if (!member.drain(new NodeId(name), draining)) {
      throw ReplyException.retry(
          RefusalCode.NO_LEADER, "cluster has no leader; try again later", Outcome.UNKNOWN);
    }
    return Refusals.DONE;
  }

  /// An unreachable node stays a member until its membership lease ends, but serves nothing.
  static boolean isLastActive(NodeId node, OwnershipView view, Predicate<NodeId> unreachable) {
    return !view.draining().contains(node)
        && view.members().stream()
            .map(Member::id)
            .allMatch(
                one -> one.equals(node) || view.draining().contains(one) || unreachable.test(one));
  }

  private static boolean isThere(ClusterMember member, String name) {
    return member.view().members().stream().anyMatch(one -> one.id().value().equals(name));
  }
}
