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
import io.querator.api.job.CheckpointUse;
import io.querator.api.job.JobRoutes;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Address;
import io.querator.api.route.PartitionOfIds;
import io.querator.api.route.Placements;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.service.wiring.NodeService;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Registers the calls of producers and consumers.
public final class WorkCalls {
  private static final Address<QueueCompleteRequest> COMPLETE =
      new Address<>(
          QueueCompleteRequest::getQueueName,
          QueueCompleteRequest::getPartition,
          request ->
              RequestTimeout.orDefault(request.getRequestTimeout(), Limits.WORKER_TIMEOUT_DEFAULT));
  private static final Address<QueueRetryRequest> RETRY =
      new Address<>(
          QueueRetryRequest::getQueueName, QueueRetryRequest::getPartition, RetryHandler::timeout);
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
      QueueLookup queues,
      Routes routes,
      JobRoutes jobs,
      AccessData access,
      Quotas quotas) {
    Deadlines deadlines = new Deadlines(service.clock());
    InstantSource calendar = service.calendar();
    RefusedIds refusedIds = new RefusedIds(service.items());
    RetryItems retryItems = new RetryItems(calendar);
    LeaseMessages messages = new LeaseMessages(service.clock());
    ProduceHandler produce =
        new ProduceHandler(queues, deadlines, routes, quotas, service.admission());
    LeaseHandler lease =
        new LeaseHandler(
            queues,
            deadlines,
            messages,
            new LeaseWatch(access, quotas, service.clock()),
            service.stats());
    FollowUps followUps = new FollowUps(queues, service.admission(), calendar);
    NextHandler next =
        new NextHandler(
            queues, deadlines, routes, refusedIds, retryItems, lease, followUps, service.stats());

    Placements placements =
        new Placements(service.queues(), service.member(), service.router(), calendar);
    PartitionOfIds byIds = new PartitionOfIds(queues, service.definitions().partitionsMax());
    OwnerCalls onOwner = new OwnerCalls(calls, routes, placements, byIds);
    calls
        .on(Call.QUEUE_PRODUCE, placements.ofProduce(produce), produce.part())
        .on(Call.QUEUE_LEASE, placements.ofLease(lease))
        .on(
            Call.QUEUE_NEXT,
            placements.ofLease(byIds.ofBatch(NextHandler.ADDRESS, NextHandler::ids, next)),
            next::part);
    onOwner.add(
        Call.QUEUE_COMPLETE,
        COMPLETE,
        request -> FollowUps.ids(request.getIdsList(), request.getDoneList()),
        (request, context) ->
            followUps.authorizeDone(request.getQueueName(), request.getDoneList(), context),
        new CompleteHandler(queues, deadlines, refusedIds, followUps));
    SplitHandler split =
        new SplitHandler(
            queues,
            deadlines,
            refusedIds,
            followUps,
            new CheckpointUse(jobs, service.items()),
            service.joins());
    calls.on(
        Call.QUEUE_SPLIT,
        byIds.ofItem(
            SPLIT,
            QueueSplitRequest::getId,
            onOwner.routed(Call.QUEUE_SPLIT, SPLIT, followUps::authorizeParts, split)));
    onOwner.add(
        Call.QUEUE_RETRY,
        RETRY,
        request -> RetryItems.ids(request.getItemsList()),
        new RetryHandler(queues, deadlines, refusedIds, retryItems));
    onOwner.add(
        Call.QUEUE_EXTEND,
        EXTEND,
        QueueExtendRequest::getIdsList,
        new ExtendHandler(queues, deadlines, refusedIds, messages));
    onOwner.add(
        Call.QUEUE_RELEASE,
        RELEASE,
        QueueReleaseRequest::getIdsList,
        new ReleaseHandler(queues, deadlines, refusedIds));
  }

  /// Registers calls that the owner of the items' partition executes.
  private record OwnerCalls(
      CallHandlers.Builder calls, Routes routes, Placements placements, PartitionOfIds byIds) {
    <Q extends Message, A extends Message> void add(
        Call<Q, A> call,
        Address<Q> address,
        Function<Q, List<String>> ids,
        CallHandler<Q, A> handler) {
      add(call, address, ids, (_, _) -> {}, handler);
    }

    <Q extends Message, A extends Message> void add(
        Call<Q, A> call,
        Address<Q> address,
        Function<Q, List<String>> ids,
        BiConsumer<Q, RequestContext> check,
        CallHandler<Q, A> handler) {
      calls.on(call, byIds.ofBatch(address, ids, routed(call, address, check, handler)));
    }

    /// @param check runs before the call is forwarded
    <Q extends Message, A extends Message> CallHandler<Q, A> routed(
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
      return placements.ofRequest(address, checked);
    }
  }
}
