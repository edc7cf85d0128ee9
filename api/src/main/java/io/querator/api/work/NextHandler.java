package io.querator.api.work;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.api.route.Address;
import io.querator.api.route.ForwardedNext;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.lease.LeaseWait;
import io.querator.service.lease.NextResult;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Handles `queue.next`, which completes or retries items and leases the next ones.
///
/// The partition of the finished items does both in one turn, on whichever node owns it. If it has
/// no more items, or gives way to partitions with older items, the call continues as an ordinary
/// lease request on the node that received it.
final class NextHandler implements CallHandler<QueueNextRequest, QueueLeaseResponse> {
  /// How long a call without a timeout waits for the other partitions.
  private static final Duration LOOK = Duration.ofMillis(20);

  /// How long such a call may take if it only leases, and a partition is slow to deliver its items.
  private static final Duration SLOW_DELIVERY_MAX = Duration.ofSeconds(5);

  /// How long a request waits for items while it holds memory that other calls may need.
  private static final Duration LARGE_WAIT_MAX = Duration.ofSeconds(1);

  static final Address<QueueNextRequest> ADDRESS =
      Address.of(
          QueueNextRequest::getQueueName,
          QueueNextRequest::getPartition,
          Limits.WORKER_TIMEOUT_DEFAULT);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final Routes routes;
  private final RefusedIds refusedIds;
  private final RetryItems retries;
  private final LeaseHandler leases;
  private final FollowUps followUps;
  private final ClusterStats clusterStats;
  private final ForwardedNext forwarded;

  NextHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      RefusedIds refusedIds,
      RetryItems retries,
      LeaseHandler leases,
      FollowUps followUps,
      ClusterStats clusterStats) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.routes = routes;
    this.refusedIds = refusedIds;
    this.retries = retries;
    this.leases = leases;
    this.followUps = followUps;
    this.clusterStats = clusterStats;
    forwarded = routes.forwardedNext();
  }

  @Override
  public QueueLeaseResponse handle(QueueNextRequest request, RequestContext context) {
    ServedQueue queue = check(request, context);
    followUps.authorizeDone(queue.name(), request.getDoneList(), context);
    QueueLeaseResponse got = endItems(queue, request, context);
    return got.getItemsCount() > 0 ? got : wait(queue, request, context, got, context.listed() > 0);
  }

  /// Returns the ids of the items that the call completes or retries.
  static List<String> ids(QueueNextRequest request) {
    List<String> completed = FollowUps.ids(request.getIdsList(), request.getDoneList());
    return request.getFailedCount() == 0
        ? completed
        : Stream.concat(completed.stream(), RetryItems.ids(request.getFailedList()).stream())
            .toList();
  }

  /// The part that the owner of the partition executes. It does not wait for items.
  QueueLeaseResponse part(QueueNextRequest request, RequestContext context) {
    return endItems(check(request, context), request, context);
  }

  private QueueLeaseResponse endItems(
      ServedQueue queue, QueueNextRequest request, RequestContext context) {
    context.disconnect().watch();
    if (context.listed() == 0) {
      return QueueLeaseResponse.newBuilder().setQueueName(queue.name()).build();
    }
    return routes
        .toOwner(
            Call.QUEUE_NEXT,
            ADDRESS,
            this::inOneTurn,
            (owner, call) -> forwarded.send(queue, owner, call))
        .handle(request, context);
  }

  private ServedQueue check(QueueNextRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    context.access().check(Permission.QUEUE_LEASE, queue.record().namespace(), queue.name());
    QueueLookup.partition(queue, request.getPartition());
    timeout(request);
    LeaseHandler.checkNotTopic(queue);
    LeaseHandler.checkClientId(request.getClientId());
    LeaseHandler.checkBatchSize(request.getBatchSize());
    Batches.checkAtMostMax("ids", "max_next_batch_size", context.listed());
    return queue;
  }

  private static Duration timeout(QueueNextRequest request) {
    Duration timeout = RequestTimeout.parse(request.getRequestTimeout());
    if (timeout.isZero()) {
      return LOOK;
    }
    RequestTimeout.checkAtMostMax(timeout);
    RequestTimeout.checkAboveMin(timeout);
    return timeout;
  }

  /// Continues as a lease request. If the call has already completed or retried items, a failure to
  /// lease is not reported as an error, because those changes have been committed.
  private QueueLeaseResponse wait(
      ServedQueue queue,
      QueueNextRequest request,
      RequestContext context,
      QueueLeaseResponse ended,
      boolean ends) {
    Waiter waiter = context.waiter(request.getClientId(), request.getBatchSize(), null);
    LeaseWait wait = leaseWait(queue, request, context);
    try {
      return leases.lease(queue, waiter, wait, context).toBuilder()
          .addAllLost(ended.getLostList())
          .addAllCancelled(ended.getCancelledList())
          .build();
    } catch (ReplyException e) {
      ReplyException refusal = ends ? e : leases.explain(queue, e, wait.deadline());
      if (ends || refusal.why().equals(Optional.of(RefusalCode.NO_ITEMS))) {
        return ended;
      }
      throw refusal;
    }
  }

  private LeaseWait leaseWait(ServedQueue queue, QueueNextRequest request, RequestContext context) {
    long until = deadlines.of(context, timeout(request));
    context.releaseBody();
    if (context.memory().isLarge()) {
      until = Math.min(until, deadlines.of(context, LARGE_WAIT_MAX));
    }
    // The answer to a completion must not wait for a slow partition or node.
    if (context.listed() > 0 || !RequestTimeout.parse(request.getRequestTimeout()).isZero()) {
      return LeaseWait.until(until);
    }
    long deadline = Micros.of(deadlines.clock().instant().plus(SLOW_DELIVERY_MAX));
    return new LeaseWait(until, deadline, () -> clusterStats.supply(queue).deliverable());
  }

  /// The completion would win, and so delete an item that has failed.
  private static void checkOneOutcomeEach(List<ItemId> completed, List<ItemId> failed) {
    Set<ItemId> done = failed.isEmpty() ? Set.of() : Set.copyOf(completed);
    for (ItemId id : failed) {
      if (done.contains(id)) {
        throw Refusals.invalid(
            "failed is invalid; '%s' is also in ids or done, which must list only the items to complete"
                .formatted(id));
      }
    }
  }

  /// Completes and retries the request's items, and leases the partition's next items in the same
  /// turn. Does not wait for new items.
  private QueueLeaseResponse inOneTurn(QueueNextRequest request, RequestContext context) {
    ForwardedNext.Received received = forwarded.receive(context);
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    long deadline = deadlines.of(context, Limits.WORKER_TIMEOUT_DEFAULT);
    var ids = new RefusedIds.Request(queue, slot, "completed", deadline);
    List<ItemId> completed =
        refusedIds.parse(ids, FollowUps.ids(request.getIdsList(), request.getDoneList()));
    List<ItemId> failed = refusedIds.parse(ids, RetryItems.ids(request.getFailedList()));
    List<RetryItem> retried = retries.of(request.getFailedList(), failed);
    var completions = followUps.completions(queue, request.getDoneList(), completed, context);
    checkOneOutcomeEach(completed, failed);
    Waiter waiter = context.waiter(request.getClientId(), request.getBatchSize(), null);
    boolean waits = !RequestTimeout.parse(request.getRequestTimeout()).isZero();
    return switch (queue.next(
        slot, new Next(completed, retried, waiter, completions), waits, deadline)) {
      case NextResult.Refused(var lease) -> throw LeaseHandler.refusal(lease);
      case NextResult.Executed(var outcome, var lease) -> {
        if (lease instanceof LeaseAnswer.Leased leased) {
          context.giveBackIfUnanswered(queue, GiveBack.of(leased));
        }
        List<ItemId> lost = Refusals.value(slot.index(), outcome);
        List<String> cancelled = RefusedIds.cancelled(ids, lost); // This may block.
        QueueLeaseResponse.Builder answer =
            QueueLeaseResponse.newBuilder().setQueueName(queue.name()).setPartition(slot.index());
        if (received.grant(queue, lease) instanceof LeaseAnswer.Leased leased) {
          var items = leases.messages().unlessRunOut(queue, waiter, leased);
          if (items.isPresent()) {
            answer = items.get().toBuilder();
            received.describe(leased, answer);
          }
        }
        yield answer
            .addAllCancelled(cancelled)
            .addAllLost(lost.stream().map(ItemId::toString).distinct().toList())
            .build();
      }
    };
  }
}
