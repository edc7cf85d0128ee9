package io.querator.api.work;

import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.CallHandler;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.RefusedIds;
import io.querator.api.field.RequestTimeout;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Address;
import io.querator.api.route.Placements;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.service.NodeService;
import java.time.InstantSource;
import java.util.function.BiConsumer;

/// Registers the calls of producers and consumers.
public final class WorkCalls {
  private static final Address<QueueCompleteRequest> COMPLETE =
      new Address<>(
          QueueCompleteRequest::getQueueName,
          QueueCompleteRequest::getPartition,
          request -> RequestTimeout.orDefault(request.getRequestTimeout(), Deadlines.DEFAULT));
  private static final Address<QueueRetryRequest> RETRY =
      Address.of(
          QueueRetryRequest::getQueueName, QueueRetryRequest::getPartition, Limits.RETRY_TIMEOUT);
  private static final Address<QueueExtendRequest> EXTEND =
      new Address<>(
          QueueExtendRequest::getQueueName,
          QueueExtendRequest::getPartition,
          request ->
              RequestTimeout.orDefault(request.getRequestTimeout(), Limits.WORKER_TIMEOUT_DEFAULT));
  private static final Address<QueueReleaseRequest> RELEASE =
      new Address<>(
          QueueReleaseRequest::getQueueName,
          QueueReleaseRequest::getPartition,
          request ->
              RequestTimeout.orDefault(request.getRequestTimeout(), Limits.WORKER_TIMEOUT_DEFAULT));

  private static final Address<QueueSplitRequest> SPLIT =
      new Address<>(
          QueueSplitRequest::getQueueName,
          QueueSplitRequest::getPartition,
          request ->
              RequestTimeout.orDefault(request.getRequestTimeout(), Limits.WORKER_TIMEOUT_DEFAULT));

  private WorkCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      Routes routes,
      AccessData access,
      Quotas quotas) {
    QueueLookup queues = new QueueLookup(service);
    Deadlines deadlines = new Deadlines(service.clock());
    InstantSource calendar = service.calendar();
    RefusedIds refusedIds = new RefusedIds(service.items());
    RetryItems retryItems = new RetryItems(calendar);
    LeaseMessages messages = new LeaseMessages(service.clock());
    ProduceHandler produce =
        new ProduceHandler(queues, deadlines, routes, quotas, service.admission());
    LeaseHandler lease =
        new LeaseHandler(
            queues, deadlines, messages, new LeaseWatch(access, quotas, service.clock()));
    FollowUps followUps = new FollowUps(queues, service.admission(), calendar);
    NextHandler next =
        new NextHandler(queues, deadlines, routes, refusedIds, retryItems, lease, followUps);

    Placements placements = new Placements(service);
    OwnerCalls onOwner = new OwnerCalls(calls, routes, placements);
    calls
        .on(Call.QUEUE_PRODUCE, placements.ofProduce(produce), produce.part())
        .on(Call.QUEUE_LEASE, placements.ofLease(lease))
        .on(Call.QUEUE_NEXT, placements.ofLease(next), next::part);
    onOwner.add(
        Call.QUEUE_COMPLETE,
        COMPLETE,
        (request, context) ->
            followUps.authorizeDone(request.getQueueName(), request.getDoneList(), context),
        new CompleteHandler(queues, deadlines, refusedIds, followUps));
    onOwner.add(
        Call.QUEUE_SPLIT,
        SPLIT,
        followUps::authorizeParts,
        new SplitHandler(service, queues, deadlines, refusedIds, followUps));
    onOwner.add(
        Call.QUEUE_RETRY, RETRY, new RetryHandler(queues, deadlines, refusedIds, retryItems));
    onOwner.add(
        Call.QUEUE_EXTEND, EXTEND, new ExtendHandler(queues, deadlines, refusedIds, messages));
    onOwner.add(Call.QUEUE_RELEASE, RELEASE, new ReleaseHandler(queues, deadlines, refusedIds));
  }

  /// Registers calls that the owner of the request's partition executes.
  private record OwnerCalls(CallHandlers.Builder calls, Routes routes, Placements placements) {
    <Q extends Message, A extends Message> void add(
        Call<Q, A> call, Address<Q> address, CallHandler<Q, A> handler) {
      add(call, address, (_, _) -> {}, handler);
    }

    /// @param check runs before the call is forwarded
    <Q extends Message, A extends Message> void add(
        Call<Q, A> call,
        Address<Q> address,
        BiConsumer<Q, RequestContext> check,
        CallHandler<Q, A> handler) {
      CallHandler<Q, A> routed = routes.toOwner(call, address, handler);
      CallHandler<Q, A> checked =
          (request, context) -> {
            check.accept(request, context);
            return routed.handle(request, context);
          };
      calls.on(call, placements.ofRequest(address, checked));
    }
  }
}
