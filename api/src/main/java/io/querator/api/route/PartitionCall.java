package io.querator.api.route;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.querator.api.CallHandler;
import io.querator.api.Forwarded;
import io.querator.api.MovedException;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.route.Forwarding.Forward;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.cluster.NodeId;
import io.querator.queue.Outcome;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of a call that the owner of one partition executes. The call's handler uses this to run
/// the part wherever the partition is, and [#handle] answers the nodes that do the same.
public final class PartitionCall<Q extends Message, A extends Message>
    implements CallHandler<Q, A> {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Routes routes;
  private final Call<Q, A> call;
  private final Function<Q, String> queueName;
  private final PartitionHandler<Q, A> handler;

  /// Either the answer of a partition or its refusal.
  private record Result<A>(@Nullable A answer, @Nullable ReplyException refusal) {
    A get() {
      if (refusal != null) {
        throw refusal;
      }
      return requireNonNull(answer);
    }
  }

  PartitionCall(
      Routes routes,
      Call<Q, A> call,
      Function<Q, String> queueName,
      PartitionHandler<Q, A> handler) {
    this.routes = routes;
    this.call = call;
    this.queueName = queueName;
    this.handler = handler;
  }

  /// Returns the same call with another handler for a partition on this node, which can use what
  /// the caller already knows.
  public PartitionCall<Q, A> locallyWith(PartitionHandler<Q, A> local) {
    return new PartitionCall<>(routes, call, queueName, local);
  }

  /// Executes the part that another node has forwarded.
  @Override
  public A handle(Q request, RequestContext context) {
    Forwarded forwarded = requireNonNull(context.caller().forwarded(), "only nodes ask for a part");
    ServedQueue queue = routes.queues().seek(queueName.apply(request), false);
    PartitionSlot slot = queue == null ? null : queue.partition(forwarded.partition());
    if (queue == null || slot == null) {
      throw new MovedException(0);
    }
    routes.checkOwnedHere(slot, context);
    context.access().about(queue.record().namespace(), queue.name());
    return handler.handle(queue, slot, request, context);
  }

  /// Executes the part in one partition.
  ///
  /// @throws ReplyException if the partition refuses or does not answer
  public A on(ServedQueue queue, PartitionSlot slot, Q request, RequestContext context) {
    return on(queue, slot, request, context, TIMEOUT);
  }

  /// @param timeout how long the whole call may take
  public A on(
      ServedQueue queue, PartitionSlot slot, Q request, RequestContext context, Duration timeout) {
    try {
      return Refusals.value(
          slot.index(),
          routes
              .router()
              .onOwner(
                  slot,
                  routes.deadlines().of(context, timeout),
                  () -> Routes.orMoved(() -> handler.handle(queue, slot, request, context)),
                  owner ->
                      Routes.orMoved(() -> forward(owner, slot, request, context, timeout, ""))));
    } catch (ReplyException e) {
      // A drained partition ends as those of a deleted queue do, but the call can be repeated.
      boolean isDrained =
          e.why().equals(Optional.of(RefusalCode.DELETED))
              && !queue.isClosed()
              && queue.partition(slot.key()) == null;
      throw isDrained ? new MovedException(slot.index()) : e;
    }
  }

  /// Sends the part to one node, without retrying if the partition has moved.
  ///
  /// @param trace the `traceparent` to store with the request's items, or empty
  public A forward(
      NodeId owner,
      PartitionSlot slot,
      Q request,
      RequestContext context,
      Duration timeout,
      String trace) {
    return routes
        .forwarding()
        .forward(owner, new Forward<>(call, request, context, slot, timeout, trace));
  }

  /// Executes a part that changes nothing in all partitions of the queue.
  ///
  /// @throws ReplyException the refusal of the first partition that does not answer
  public List<A> readEach(ServedQueue queue, Q request, RequestContext context) {
    return onEach(queue, request, context).stream().map(Result::get).toList();
  }

  /// Executes a part that changes something in all partitions of the queue.
  ///
  /// @throws ReplyException if a partition fails. The outcome is unknown unless all of them refused
  public void changeEach(ServedQueue queue, Q request, RequestContext context) {
    List<Result<A>> results = onEach(queue, request, context);
    List<ReplyException> refusals =
        results.stream().flatMap(result -> Stream.ofNullable(result.refusal())).toList();
    if (refusals.size() == results.size()) {
      throw refusals.stream()
          .filter(ReplyException::mayHaveRun)
          .findFirst()
          .orElse(refusals.getFirst());
    }
    if (!refusals.isEmpty()) {
      throw Refusals.storageAway(io.querator.client.Outcome.UNKNOWN);
    }
  }

  private List<Result<A>> onEach(ServedQueue queue, Q request, RequestContext context) {
    return routes
        .router()
        .onEachPartition(
            queue.partitions(),
            routes.deadlines().of(context, TIMEOUT),
            slot -> attempt(() -> handler.handle(queue, slot, request, context)),
            (owner, slot) -> attempt(() -> forward(owner, slot, request, context, TIMEOUT, "")))
        .stream()
        .map(placed ->
            placed.outcome() instanceof Outcome.Done<Result<A>>(var result)
                ? result
                : new Result<A>(null, new MovedException(placed.partition())))
        .toList();
  }

  private Outcome<Result<A>> attempt(Supplier<A> part) {
    try {
      return Routes.orMoved(() -> new Result<>(part.get(), null));
    } catch (ReplyException e) {
      return new Outcome.Done<>(new Result<>(null, e));
    }
  }
}
