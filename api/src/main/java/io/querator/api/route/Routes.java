package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.api.CallHandler;
import io.querator.api.Forwarded;
import io.querator.api.ListHandler;
import io.querator.api.MovedException;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.route.Forwarding.Forward;
import io.querator.client.Call;
import io.querator.cluster.NodeId;
import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// The three routes that a call can take. Thread-safe.
///
/// * [#toOwner]: the request names a partition, and its owner executes the whole call.
/// * [#onPartitions]: the handler chooses partitions, and each owner executes a part of the call.
/// * [#onNodes]: the handler asks other nodes for what they know, and merges the answers.
public final class Routes {
  /// How long a forwarded call waits for its partition to be opened on this node.
  private static final Duration OPENING = Duration.ofSeconds(2);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final PartitionRouter router;
  private final ForwardedLeases leases;
  private final Forwarding forwarding;

  public Routes(
      QueueLookup queues,
      Deadlines deadlines,
      PartitionRouter router,
      ForwardedLeases leases,
      Forwarding forwarding) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.router = router;
    this.leases = leases;
    this.forwarding = forwarding;
  }

  /// Runs `handler` on the node that owns the partition. If there is no such queue or partition, it
  /// runs on this node, and reports that.
  public <Q extends Message, A extends Message> CallHandler<Q, A> toOwner(
      Call<Q, A> call, Address<Q> address, CallHandler<Q, A> handler) {
    return toOwner(call, address, handler, forwarding::forward);
  }

  /// Like [#toOwner(Call, Address, CallHandler)], for a call that has work to do around each
  /// attempt to forward it.
  ///
  /// @param send makes one attempt, as [ForwardedNext#send] does
  public <Q extends Message, A extends Message> CallHandler<Q, A> toOwner(
      Call<Q, A> call,
      Address<Q> address,
      CallHandler<Q, A> handler,
      BiFunction<NodeId, Forward<A>, A> send) {
    return (request, context) ->
        route(
            address,
            request,
            context,
            () -> handler.handle(request, context),
            (owner, slot) ->
                send.apply(
                    owner,
                    new Forward<>(
                        call, request, context, slot, address.timeout().apply(request), "")));
  }

  /// Like [#toOwner], for a call whose answer is a streamed list.
  ///
  /// @param element the default instance of the list's elements
  public <Q extends Message, E extends Message> ListHandler<Q, E> listToOwner(
      Call<Q, ?> call, Address<Q> address, E element, ListHandler<Q, E> handler) {
    return (request, context, elements) ->
        route(
            address,
            request,
            context,
            () -> {
              handler.handle(request, context, elements);
              return true;
            },
            (owner, slot) -> {
              Forward<?> forward =
                  new Forward<>(call, request, context, slot, address.timeout().apply(request), "");
              forwarding.forwardList(owner, forward, element, elements);
              return true;
            });
  }

  /// Declares the part of a call that the owner of one partition executes.
  ///
  /// @param queue reads the name of the queue from a request
  public <Q extends Message, A extends Message> PartitionCall<Q, A> onPartitions(
      Call<Q, A> call, Function<Q, String> queue, PartitionHandler<Q, A> handler) {
    return new PartitionCall<>(this, call, queue, handler);
  }

  /// Declares the part of a call that each node answers for itself.
  ///
  /// @param timeout how long to wait for a node
  public <Q extends Message, A extends Message> NodeCall<Q, A> onNodes(
      Call<Q, A> call, Duration timeout) {
    return new NodeCall<>(router, forwarding, call, timeout);
  }

  private <Q, T> T route(
      Address<Q> address,
      Q request,
      RequestContext context,
      Supplier<T> here,
      BiFunction<NodeId, PartitionSlot, T> there) {
    Forwarded forwarded = context.caller().forwarded();
    ServedQueue queue = queues.seek(address.queue().apply(request), forwarded == null);
    int index = address.partition().applyAsInt(request);
    PartitionSlot slot = queue == null ? null : queue.partition(index);
    if (forwarded != null) {
      if (slot == null || !slot.key().toString().equals(forwarded.partition())) {
        throw new MovedException(index);
      }
      checkOwnedHere(slot, context);
      return here.get();
    }
    if (queue == null || slot == null) {
      return here.get();
    }
    // The owner trusts this node, and does not check the permission again.
    context.access().check(queue.record().namespace(), queue.name());
    long deadline = deadlines.of(context, address.timeout().apply(request));
    return Refusals.value(
        index,
        router.onOwner(
            slot, deadline, () -> orMoved(here), owner -> orMoved(() -> there.apply(owner, slot))));
  }

  /// @throws MovedException if another node owns the partition
  void checkOwnedHere(PartitionSlot slot, RequestContext context) {
    if (!router.tryOnOwner(slot, deadlines.of(context, OPENING), () -> true, _ -> false)) {
      throw new MovedException(slot.index());
    }
  }

  /// Turns a [MovedException] into the outcome after which the router retries.
  static <T> Outcome<T> orMoved(Supplier<T> work) {
    try {
      return new Outcome.Done<>(work.get());
    } catch (MovedException e) {
      return new Outcome.NotExecuted<>(Outcome.Reason.MOVED);
    }
  }

  QueueLookup queues() {
    return queues;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  PartitionRouter router() {
    return router;
  }

  public ForwardedNext forwardedNext() {
    return new ForwardedNext(leases, forwarding, deadlines.clock());
  }

  Forwarding forwarding() {
    return forwarding;
  }
}
