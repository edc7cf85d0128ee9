package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.api.CallHandler;
import io.querator.api.RequestContext;
import io.querator.client.Placement;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.member.ClusterMember;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.NextKey;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Adds a [Placement] to the successful answers of a cluster, and offers producers a [NextKey].
/// Thread-safe.
///
/// An API key may lack the permission to see node names and addresses, so a node is identified by
/// the last 16 digits of its random incarnation. Refusals have no placement.
public record Placements(
    Queues queues, ClusterMember member, PartitionRouter router, InstantSource calendar) {
  /// A request with this many items or bytes gains little from sharing a commit.
  private static final int LARGE_ITEMS = 100;

  private static final int LARGE_BYTES = 64 << 10;

  /// This many concurrent requests share commits even if they are spread over all partitions.
  private static final int MANY_REQUESTS = 32;

  /// Reports the owner of the partition that the request names.
  public <Q extends Message, A extends Message> CallHandler<Q, A> ofRequest(
      Address<Q> address, CallHandler<Q, A> handler) {
    return (request, context) -> {
      A answer = handler.handle(request, context);
      report(
          slot(address.queue().apply(request), address.partition().applyAsInt(request)), context);
      return answer;
    };
  }

  /// Reports the owner of the partition whose items were leased.
  public <Q extends Message> CallHandler<Q, QueueLeaseResponse> ofLease(
      CallHandler<Q, QueueLeaseResponse> handler) {
    return (request, context) -> {
      QueueLeaseResponse answer = handler.handle(request, context);
      report(
          answer.getItemsCount() == 0 ? null : slot(answer.getQueueName(), answer.getPartition()),
          context);
      return answer;
    };
  }

  /// Offers a key for the next request to a producer that uses idempotency keys.
  public CallHandler<QueueProduceRequest, Reply> ofProduce(
      CallHandler<QueueProduceRequest, Reply> handler) {
    return (request, context) -> {
      ServedQueue queue =
          request.getIdempotencyKey().isEmpty() ? null : queues.find(request.getQueueName());
      if (queue == null) {
        return handler.handle(request, context);
      }
      int othersBefore = queue.waiting().produces();
      Reply answer = handler.handle(request, context);
      int others = Math.max(othersBefore, queue.waiting().produces());
      offerKey(queue, gainsFromSharing(request, others), context);
      return answer;
    };
  }

  private void offerKey(ServedQueue queue, boolean sharing, RequestContext context) {
    List<Member> members = member.view().members();
    boolean alone = members.size() < 2;
    if (alone && queue.partitions().size() == 1) {
      return;
    }
    List<PartitionSlot> active =
        queue.partitions().stream().filter(PartitionSlot::isActive).toList();
    NextKey next =
        sharing
            ? NextKey.favoured(active, calendar.instant(), UUID::randomUUID)
            : NextKey.any(active, UUID::randomUUID);
    String owner = alone ? "" : owner(members, next.slot());
    context.offerNextKey((next.key() + " " + next.slot().index() + " " + owner).strip());
    // Name no owner, because HAProxy would send the connection's next completion there.
    report(null, context);
  }

  /// @param others the number of concurrent produce requests for the queue on this node
  private static boolean gainsFromSharing(QueueProduceRequest request, int others) {
    return others > 0
        && others < MANY_REQUESTS
        && request.getItemsCount() < LARGE_ITEMS
        && request.getSerializedSize() < LARGE_BYTES;
  }

  private @Nullable PartitionSlot slot(String queueName, int partition) {
    ServedQueue queue = queues.find(queueName);
    return queue == null ? null : queue.partition(partition);
  }

  private void report(@Nullable PartitionSlot slot, RequestContext context) {
    List<Member> members = member.view().members();
    if (members.size() < 2 || context.caller().forwarded() != null) {
      return;
    }
    String here = id(members, member.node());
    String owner = slot == null ? "" : owner(members, slot);
    context.reportPlacement(new Placement(here, owner));
  }

  private String owner(List<Member> members, PartitionSlot slot) {
    List<NodeId> owners =
        slot.isServedHere() ? List.of(member.node()) : router.ownersOf(List.of(slot));
    return owners.isEmpty() ? "" : id(members, owners.getFirst());
  }

  /// Returns an empty string if `node` is not a member.
  private static String id(List<Member> members, NodeId node) {
    for (Member member : members) {
      if (member.id().equals(node)) {
        return HexFormat.of().toHexDigits(member.incarnation().getLeastSignificantBits());
      }
    }
    return "";
  }
}
