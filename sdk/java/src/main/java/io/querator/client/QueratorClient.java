package io.querator.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.querator.client.Dispatcher.Time;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.APIKeysListResponse;
import io.querator.client.message.AccessMeRequest;
import io.querator.client.message.AccessMeResponse;
import io.querator.client.message.AccessOverviewRequest;
import io.querator.client.message.AccessOverviewResponse;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.DeadOverviewResponse;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.client.message.NamespacesListRequest;
import io.querator.client.message.NamespacesListResponse;
import io.querator.client.message.OutboxesListRequest;
import io.querator.client.message.OutboxesListResponse;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsListResponse;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.Push;
import io.querator.client.message.PushDeleteRequest;
import io.querator.client.message.QueueBacklog;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.QueueCancelResponse;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCheckpointBatchResponse;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.QueueClearRequest;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueFailuresRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueReloadRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.QueueSignalRequest;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueStatsResponse;
import io.querator.client.message.QueueWaitRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesInfoRequest;
import io.querator.client.message.QueuesListRequest;
import io.querator.client.message.QueuesListResponse;
import io.querator.client.message.QueuesOverviewRequest;
import io.querator.client.message.QueuesOverviewResponse;
import io.querator.client.message.QueuesPlanRequest;
import io.querator.client.message.QueuesPlanResponse;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import io.querator.client.message.QueuesRebalanceRequest;
import io.querator.client.message.QueuesRebalanceResponse;
import io.querator.client.message.RedrivesListRequest;
import io.querator.client.message.RedrivesListResponse;
import io.querator.client.message.RedrivesStopRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.RoleBindingCreateRequest;
import io.querator.client.message.RoleBindingCreateResponse;
import io.querator.client.message.RoleBindingDeleteRequest;
import io.querator.client.message.RoleBindingsListRequest;
import io.querator.client.message.RoleBindingsListResponse;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.RoleCreateResponse;
import io.querator.client.message.RoleUpdateRequest;
import io.querator.client.message.RolesDeleteRequest;
import io.querator.client.message.RolesListRequest;
import io.querator.client.message.RolesListResponse;
import io.querator.client.message.Schedule;
import io.querator.client.message.ScheduleRequest;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.SchedulesListResponse;
import io.querator.client.message.SchedulesRunResponse;
import io.querator.client.message.StorageBackendsListRequest;
import io.querator.client.message.StorageBackendsListResponse;
import io.querator.client.message.StorageBackendsUpdateRequest;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsImportResponse;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsListResponse;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.client.message.StoragesDrainRequest;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.client.message.SubscriptionsListResponse;
import io.querator.client.message.UserCreateRequest;
import io.querator.client.message.UserCreateResponse;
import io.querator.client.message.UsersDeleteRequest;
import io.querator.client.message.UsersListRequest;
import io.querator.client.message.UsersListResponse;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client for Querator's HTTP API, which sends Protobuf. Thread-safe.
///
/// Each method blocks until the response arrives, and works on platform and virtual threads.
/// Interrupting the thread or closing the client ends the call.
///
/// A call that was not executed, because a node was busy or unreachable or a partition was moving,
/// is retried until its timeout. A call that *may* have been executed is retried only if that is
/// safe (see [Call.Repetition]). It is safe for a produce with an idempotency key, complete, retry
/// and most other calls, but not for a lease, an import or the deletion of a queue.
///
/// Every call throws [QueratorException] if it is rejected or fails. [QueratorException#outcome()]
/// shows whether the call may have taken effect.
public final class QueratorClient implements AutoCloseable {
  private final ClientSettings settings;
  private final Dispatcher dispatcher;
  private volatile Consumer<String> warnings = Warnings::log;

  public QueratorClient(ClientSettings settings) {
    this.settings = settings;
    this.dispatcher = new Dispatcher(settings, System::nanoTime);
  }

  /// A client inside a node, whose calls are executed by `local`. [#health] and [#backlog] still
  /// use the addresses in `settings`.
  public QueratorClient(ClientSettings settings, LocalCalls local) {
    this.settings = settings;
    this.dispatcher = new Dispatcher(settings, System::nanoTime, local);
  }

  /// A client with the default settings.
  public static QueratorClient to(URI... nodes) {
    return new QueratorClient(ClientSettings.of(nodes));
  }

  public ClientSettings settings() {
    return settings;
  }

  /// Sets what gets the warnings in the nodes' responses, for example that a subscription was
  /// replaced. The listener runs on the calling thread. By default, warnings are logged.
  public void onWarning(Consumer<String> listener) {
    warnings = requireNonNull(listener, "listener");
  }

  /// Adds items to a queue: all of them, or none.
  ///
  /// A missing timeout and idempotency key are filled in according to the settings. A retry uses
  /// the remaining time and the same key, so that the node can recognize the request.
  public void produce(QueueProduceRequest request) {
    produceWithIds(request);
  }

  /// Like [#produce(QueueProduceRequest)], but returns the partition and the ids of the items. If
  /// the idempotency key was used before, it returns the original ids, or none if the node no
  /// longer knows them.
  public Reply produceWithIds(QueueProduceRequest request) {
    QueueProduceRequest.Builder keyed = request.toBuilder();
    keyed.setRequestTimeout(given(request.getRequestTimeout()));
    if (settings.keys() && request.getIdempotencyKey().isEmpty()) {
      keyed.setIdempotencyKey(newIdempotencyKey(request.getQueueName()));
    }
    return timed(
        Call.QUEUE_PRODUCE,
        keyed.build(),
        keyed.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Returns a random idempotency key for one produce request, for callers that resend requests
  /// themselves. The client usually knows the partition of such a key, and sends the request
  /// straight to its owner.
  public String newIdempotencyKey(String queue) {
    return dispatcher.newIdempotencyKey(queue);
  }

  /// Like [#produce(QueueProduceRequest)], but overrides the request's timeout.
  public void produce(QueueProduceRequest request, Duration timeout) {
    produce(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Leases items. If none are available, it waits up to the request's timeout, which defaults to
  /// the timeout in the settings.
  ///
  /// @return a response without items if none arrived in time
  public QueueLeaseResponse lease(QueueLeaseRequest request) {
    QueueLeaseRequest timed =
        request.toBuilder().setRequestTimeout(given(request.getRequestTimeout())).build();
    try {
      return timed(
          Call.QUEUE_LEASE,
          timed,
          timed.getRequestTimeout(),
          (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
    } catch (QueratorException e) {
      // The API reports an empty long poll as an error, but for the caller it is a normal result.
      if (e.is(RefusalCode.NO_ITEMS)) {
        return QueueLeaseResponse.newBuilder().setQueueName(request.getQueueName()).build();
      }
      throw e;
    }
  }

  /// Like [#lease(QueueLeaseRequest)], but overrides the request's timeout.
  public QueueLeaseResponse lease(QueueLeaseRequest request, Duration timeout) {
    return lease(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Completes (acknowledges) leased items: all of them, or none.
  public void complete(QueueCompleteRequest request) {
    QueueCompleteRequest timed =
        request.toBuilder().setRequestTimeout(given(request.getRequestTimeout())).build();
    timed(
        Call.QUEUE_COMPLETE,
        timed,
        timed.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Like [#complete(QueueCompleteRequest)], but overrides the request's timeout.
  public void complete(QueueCompleteRequest request, Duration timeout) {
    complete(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Returns leased items for an immediate or delayed retry, or marks them as dead. The call
  /// applies to all of the items or to none.
  public void retry(QueueRetryRequest request) {
    call(Call.QUEUE_RETRY, request);
  }

  /// Extends the leases of items. The response lists the items whose leases were already lost.
  public QueueExtendResponse extend(QueueExtendRequest request) {
    return timed(
        Call.QUEUE_EXTEND,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Returns leased items to the queue for other consumers, without counting the attempt.
  public void release(QueueReleaseRequest request) {
    timed(
        Call.QUEUE_RELEASE,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Completes some items, returns others to the queue, and leases more in one call. If the request
  /// has a timeout, it waits that long for items.
  ///
  /// @return a response without items if none arrived in time. The rest of the request has still
  ///   taken effect
  public QueueLeaseResponse next(QueueNextRequest request) {
    return timed(
        Call.QUEUE_NEXT,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Ends the lease of an item and sends its parts. The item is leased again when they have ended.
  public void split(QueueSplitRequest request) {
    timed(
        Call.QUEUE_SPLIT,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Cancels items and their parts.
  public QueueCancelResponse cancel(QueueCancelRequest request) {
    return timed(
        Call.QUEUE_CANCEL,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Stores the outcome of a step of a leased item.
  public Checkpoint checkpoint(QueueCheckpointRequest request) {
    return timed(
        Call.QUEUE_CHECKPOINT,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Stores steps of several leased items of one partition. An entry that fails is not retried, and
  /// has its error in the response.
  public QueueCheckpointBatchResponse checkpointBatch(QueueCheckpointBatchRequest request) {
    return timed(
        Call.QUEUE_CHECKPOINT_BATCH,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Stores a signal for an item, and wakes the item if it waits for that signal.
  public Checkpoint signal(QueueSignalRequest request) {
    return timed(
        Call.QUEUE_SIGNAL,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Lists one page of an item's checkpoints and signals.
  public QueueCheckpointsResponse checkpoints(QueueCheckpointsRequest request) {
    return call(Call.QUEUE_CHECKPOINTS, request);
  }

  /// Lists one page of the parts of an item that have ended.
  public QueuePartsResponse parts(QueuePartsRequest request) {
    return call(Call.QUEUE_PARTS, request);
  }

  /// Waits until an item has ended, up to the request's timeout, and returns its state. See also
  /// [io.querator.client.work.Results].
  public QueueItem waitFor(QueueWaitRequest request) {
    return timed(
        Call.QUEUE_WAIT,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Creates or changes a subscription, which copies completed items into another queue.
  public void subscribe(Subscription request) {
    call(Call.SUBSCRIPTIONS_PUT, request);
  }

  public SubscriptionsListResponse subscriptions(SubscriptionsListRequest request) {
    return call(Call.SUBSCRIPTIONS_LIST, request);
  }

  /// Deletes a subscription, if it exists.
  public void unsubscribe(SubscriptionsDeleteRequest request) {
    call(Call.SUBSCRIPTIONS_DELETE, request);
  }

  /// Pauses leasing, producing or both for a queue, until it is resumed.
  public void pause(QueuePauseRequest request) {
    call(Call.QUEUE_PAUSE, request);
  }

  /// Ends a queue's pause, and any hold that a release has set.
  public void resume(QueueResumeRequest request) {
    call(Call.QUEUE_RESUME, request);
  }

  /// Moves items from a dead-letter queue back to their source queues, or to another queue. The
  /// redrive continues in the background, and [#redrives] shows its progress.
  ///
  /// @return the redrive that has started or, for a dry run, what would be moved
  public QueueRedriveResponse redrive(QueueRedriveRequest request) {
    return call(Call.QUEUE_REDRIVE, request);
  }

  /// Returns the latest redrive of each dead-letter queue, with its progress.
  public RedrivesListResponse redrives(RedrivesListRequest request) {
    return call(Call.REDRIVES_LIST, request);
  }

  /// Stops a redrive. Items that were already moved are not moved back.
  public void stopRedrive(RedrivesStopRequest request) {
    call(Call.REDRIVES_STOP, request);
  }

  /// Creates a schedule, or replaces the schedule with the same name. A paused schedule stays
  /// paused unless the request has `setPaused(false)`.
  public Schedule putSchedule(Schedule request) {
    return call(
        Call.SCHEDULES_PUT,
        // Previous release: its nodes resume a schedule without this field.
        request.hasPaused() || request.hasKeepPaused()
            ? request
            : request.toBuilder().setKeepPaused(true).build());
  }

  /// Lists the schedules of a queue by name.
  public SchedulesListResponse schedules(SchedulesListRequest request) {
    return call(Call.SCHEDULES_LIST, request);
  }

  /// Deletes a schedule. The items that it has added stay.
  public void deleteSchedule(ScheduleRequest request) {
    call(Call.SCHEDULES_DELETE, request);
  }

  /// Runs a schedule once, now.
  public SchedulesRunResponse runSchedule(ScheduleRequest request) {
    return call(Call.SCHEDULES_RUN, request);
  }

  /// Makes the cluster send the items of a queue to a URL. If this call generates the queue's
  /// signing secret, the response is the only place that shows it.
  public Push putPush(Push request) {
    return call(Call.PUSH_PUT, request);
  }

  /// Ends push delivery for a queue, and forgets its secrets. The items stay in the queue.
  public void deletePush(PushDeleteRequest request) {
    call(Call.PUSH_DELETE, request);
  }

  /// Returns the state of each outbox table that the cluster drains.
  public OutboxesListResponse listOutboxes(OutboxesListRequest request) {
    return call(Call.OUTBOXES_LIST, request);
  }

  /// Summarizes the items in dead-letter queues by kind and error, and the progress of redrives.
  public DeadOverviewResponse deadOverview(DeadOverviewRequest request) {
    return call(Call.DEAD_OVERVIEW, request);
  }

  /// Groups the errors of a queue's failed items by cause.
  public QueueFailures failures(QueueFailuresRequest request) {
    return call(Call.QUEUE_FAILURES, request);
  }

  /// Removes waiting or scheduled items.
  public void clear(QueueClearRequest request) {
    call(Call.QUEUE_CLEAR, request);
  }

  /// Reloads the partitions of a queue from the database.
  public void reload(QueueReloadRequest request) {
    call(Call.QUEUE_RELOAD, request);
  }

  /// Counts the items and waiting calls of a queue.
  public QueueStatsResponse stats(QueueStatsRequest request) {
    return call(Call.QUEUE_STATS, request);
  }

  /// Returns the amount of work in a queue, for autoscaling its workers.
  public QueueBacklog backlog(String queueName) {
    String encoded = URLEncoder.encode(queueName, StandardCharsets.UTF_8).replace("+", "%20");
    return dispatcher.page("/v1/backlog/" + encoded, QueueBacklog.getDefaultInstance());
  }

  /// Says why a queue delivers nothing, or where one of its items is.
  public QueueExplainResponse explain(QueueExplainRequest request) {
    return call(Call.QUEUE_EXPLAIN, request);
  }

  /// Declares a queue with the default settings. See [#putQueue(QueuesPutRequest)].
  public QueuesPutResponse putQueue(String queueName) {
    return putQueue(QueuesPutRequest.newBuilder().setQueueName(queueName).build());
  }

  /// Creates a queue and its dead-letter queue, or applies the settings that the request has to an
  /// existing queue. Call it at every start. By default, a failing item gets ten attempts with
  /// exponential back-off, and then moves to the queue `NAME-dead`.
  public QueuesPutResponse putQueue(QueuesPutRequest request) {
    return call(Call.QUEUES_PUT, request);
  }

  /// Reports what a series of put calls would change, and changes nothing.
  public QueuesPlanResponse plan(QueuesPlanRequest request) {
    return call(Call.QUEUES_PLAN, request);
  }

  /// Creates a queue. If a response is lost, the client repeats the call, and the repeat may fail
  /// with [RefusalCode#QUEUE_EXISTS] and [Outcome#UNKNOWN]. [#putQueue(QueuesPutRequest)] succeeds
  /// in that case too.
  public void createQueue(QueueInfo request) {
    call(Call.QUEUES_CREATE, request);
  }

  /// Changes the settings that the request has, and keeps the others. A node of version 0.8.0 also
  /// clears an absent `dead_queue`, `reference` or `max_attempts`, which [#updateQueue(String,
  /// Consumer)] prevents.
  public void updateQueue(QueueInfo request) {
    call(Call.QUEUES_UPDATE, request);
  }

  /// Changes some settings of a queue and keeps the others. It reads the settings first, so a
  /// change that someone else makes at the same moment may be overwritten.
  ///
  /// ```java
  /// client.updateQueue("orders", queue -> queue.setLeaseTimeout("5m"));
  /// ```
  public void updateQueue(String queueName, Consumer<QueueInfo.Builder> change) {
    QueueInfo before = queueInfo(QueuesInfoRequest.newBuilder().setQueueName(queueName).build());
    QueueInfo.Builder after = before.toBuilder();
    change.accept(after);
    if (after.getFlow().equals(before.getFlow())) {
      after.clearFlow();
    } else {
      // An absent flow would keep the limits that the caller has cleared.
      after.setFlow(after.getFlow());
      after.getFlowBuilder().getTenantsBuilderList().forEach(one -> one.setPaused(one.getPaused()));
    }
    // Likewise, an absent field would keep the value that the caller has cleared.
    after.setReference(after.getReference()).setMaxAttempts(after.getMaxAttempts());
    if (before.hasDeadQueue()) {
      after.setDeadQueue(after.getDeadQueue());
    }
    after.setQueueName(queueName).clearCreatedAt().clearUpdatedAt().clearPartitions().clearPaused();
    updateQueue(after.build());
  }

  /// Lists one page of the queues of a namespace, sorted by name.
  public QueuesListResponse listQueues(QueuesListRequest request) {
    return call(Call.QUEUES_LIST, request);
  }

  /// Returns the dashboard's statistics for each queue, and their totals.
  public QueuesOverviewResponse overview(QueuesOverviewRequest request) {
    return call(Call.QUEUES_OVERVIEW, request);
  }

  /// Returns the settings of a queue.
  public QueueInfo queueInfo(QueuesInfoRequest request) {
    return call(Call.QUEUES_INFO, request);
  }

  /// Removes a queue. It needs `force` if it has items, schedules or kept events, or is the
  /// dead-letter queue of another queue.
  ///
  /// @throws QueratorException with code 400 if the queue is in use
  public void deleteQueue(QueuesDeleteRequest request) {
    call(Call.QUEUES_DELETE, request);
  }

  /// Lists one page of the waiting and leased items of a partition, sorted by id.
  public StorageItemsListResponse listItems(StorageItemsListRequest request) {
    return call(Call.STORAGE_ITEMS_LIST, request);
  }

  /// Lists one page of the scheduled items of a partition, sorted by id.
  public StorageItemsListResponse listScheduled(StorageItemsListRequest request) {
    return call(Call.STORAGE_SCHEDULED_LIST, request);
  }

  /// Puts items into a partition as they are given.
  public StorageItemsImportResponse importItems(StorageItemsImportRequest request) {
    return call(Call.STORAGE_ITEMS_IMPORT, request);
  }

  /// Removes items of a partition, leased or not.
  public void deleteItems(StorageItemsDeleteRequest request) {
    call(Call.STORAGE_ITEMS_DELETE, request);
  }

  /// Ends the back-off or delay of items of a partition.
  public StorageItemsRunResponse runItems(StorageItemsRunRequest request) {
    return call(Call.STORAGE_ITEMS_RUN, request);
  }

  /// Finds an item by its current id or the id that it was produced with, even if it has moved.
  public QueueItem findItem(StorageItemsFindRequest request) {
    return call(Call.STORAGE_ITEMS_FIND, request);
  }

  /// Searches all partitions of a queue for items, and leases none.
  public StorageItemsSearchResponse searchItems(StorageItemsSearchRequest request) {
    return call(Call.STORAGE_ITEMS_SEARCH, request);
  }

  /// Moves all partitions of a node to the other nodes. The node keeps serving calls, but gets no
  /// partitions until it is undrained or restarted.
  public void drainNode(ClusterNodeRequest request) {
    call(Call.CLUSTER_DRAIN, request);
  }

  /// Lets a node own partitions again.
  public void undrainNode(ClusterNodeRequest request) {
    call(Call.CLUSTER_UNDRAIN, request);
  }

  /// Requests an online move of a partition to another storage, and returns once the request is
  /// recorded. If the partition is already in that storage, it stays there.
  public void movePartition(PartitionsMoveRequest request) {
    call(Call.PARTITIONS_MOVE, request);
  }

  /// Returns where a queue's partitions are stored, and the progress of any moves.
  public PartitionsListResponse partitions(PartitionsListRequest request) {
    return call(Call.PARTITIONS_LIST, request);
  }

  /// Requests that all partitions move off a storage, and returns once the request is recorded.
  public void drainStorage(StoragesDrainRequest request) {
    call(Call.STORAGES_DRAIN, request);
  }

  /// Requests the moves that make the partitions of all queues follow the storages' affinities, and
  /// returns once they are recorded.
  public QueuesRebalanceResponse rebalanceQueues(QueuesRebalanceRequest request) {
    return call(Call.QUEUES_REBALANCE, request);
  }

  /// Lists the storages with their affinities and partitions.
  public StorageBackendsListResponse storageBackends(StorageBackendsListRequest request) {
    return call(Call.STORAGE_BACKENDS_LIST, request);
  }

  /// Saves a storage's affinity, which overrides the setting on all nodes. No partition moves.
  public void updateStorageBackend(StorageBackendsUpdateRequest request) {
    call(Call.STORAGE_BACKENDS_UPDATE, request);
  }

  public void createNamespace(NamespaceInfo request) {
    call(Call.NAMESPACES_CREATE, request);
  }

  /// Replaces a namespace's description and key tag, and its quota if the request has one.
  public void updateNamespace(NamespaceInfo request) {
    call(Call.NAMESPACES_UPDATE, request);
  }

  /// Lists one page of the namespaces, sorted by name.
  public NamespacesListResponse namespaces(NamespacesListRequest request) {
    return call(Call.NAMESPACES_LIST, request);
  }

  /// Deletes a namespace and its API keys. It must contain no queues, roles or role bindings.
  public void deleteNamespace(NamespacesDeleteRequest request) {
    call(Call.NAMESPACES_DELETE, request);
  }

  public UserCreateResponse createUser(UserCreateRequest request) {
    return call(Call.USERS_CREATE, request);
  }

  /// Lists one page of the users, sorted by id.
  public UsersListResponse users(UsersListRequest request) {
    return call(Call.USERS_LIST, request);
  }

  /// Deletes a user, including the user's API keys and role bindings.
  public void deleteUser(UsersDeleteRequest request) {
    call(Call.USERS_DELETE, request);
  }

  /// Creates an API key. The secret appears only in this response and cannot be retrieved later.
  public APIKeyCreateResponse createKey(APIKeyCreateRequest request) {
    return call(Call.APIKEYS_CREATE, request);
  }

  /// Lists one page of the API keys, sorted by id.
  public APIKeysListResponse keys(APIKeysListRequest request) {
    return call(Call.APIKEYS_LIST, request);
  }

  /// Removes an API key.
  public void deleteKey(APIKeysDeleteRequest request) {
    call(Call.APIKEYS_DELETE, request);
  }

  /// Adds a role to a namespace.
  public RoleCreateResponse createRole(RoleCreateRequest request) {
    return call(Call.ROLES_CREATE, request);
  }

  /// Replaces the permissions of a role.
  public void updateRole(RoleUpdateRequest request) {
    call(Call.ROLES_UPDATE, request);
  }

  /// Lists one page of the roles of a namespace, sorted by id.
  public RolesListResponse roles(RolesListRequest request) {
    return call(Call.ROLES_LIST, request);
  }

  /// Deletes a role, which must have no bindings.
  public void deleteRole(RolesDeleteRequest request) {
    call(Call.ROLES_DELETE, request);
  }

  /// Gives a user the permissions of a role, in a namespace.
  public RoleBindingCreateResponse bindRole(RoleBindingCreateRequest request) {
    return call(Call.ROLEBINDINGS_CREATE, request);
  }

  /// Lists one page of the role bindings of a namespace, sorted by id.
  public RoleBindingsListResponse roleBindings(RoleBindingsListRequest request) {
    return call(Call.ROLEBINDINGS_LIST, request);
  }

  /// Revokes a user's role in a namespace.
  public void unbindRole(RoleBindingDeleteRequest request) {
    call(Call.ROLEBINDINGS_DELETE, request);
  }

  /// Lists keys, users, namespaces, roles and bindings at once.
  public AccessOverviewResponse accessOverview(AccessOverviewRequest request) {
    return call(Call.ACCESS_OVERVIEW, request);
  }

  /// Returns the caller's identity and the permissions of its API key.
  public AccessMeResponse accessMe() {
    return call(Call.ACCESS_ME, AccessMeRequest.getDefaultInstance());
  }

  /// Executes any call, with one timeout for all attempts. The request is sent unchanged, without
  /// an added timeout or idempotency key. A lease that gets no items throws an exception.
  public <Q extends Message, A extends Message> A call(
      Call<Q, A> call, Q request, Duration timeout) {
    A answer =
        dispatcher.call(call, new Time(timeout, Duration.ZERO), request, (same, left) -> same);
    Warnings.in(answer).forEach(warnings);
    return answer;
  }

  /// Executes a call whose request may contain a timeout. A retry is sent with the remaining time.
  ///
  /// @param requestTimeout the request's timeout. If it is empty, the call timeout of the settings
  ///   applies and retries are sent unchanged
  /// @param with returns a copy of a request with a different timeout
  private <Q extends Message, A extends Message> A timed(
      Call<Q, A> call, Q request, String requestTimeout, BiFunction<Q, String, Q> with) {
    return requestTimeout.isEmpty()
        ? call(call, request)
        : dispatcher.call(
            call,
            timeOf(requestTimeout),
            request,
            (again, remaining) -> with.apply(again, text(remaining)));
  }

  private <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request) {
    return call(call, request, settings.callTimeout());
  }

  /// Returns one node's health report as JSON, even if the node is unhealthy. It does not try
  /// another node if that node does not respond.
  public String health() {
    return dispatcher.health();
  }

  /// Whether [#close()] has been called.
  public boolean isClosed() {
    return dispatcher.isClosed();
  }

  /// Cancels waiting lease calls immediately, gives other calls the close timeout to finish, and
  /// rejects new calls. Closing again has no effect.
  @Override
  public void close() {
    dispatcher.close();
  }

  private String given(String requestTimeout) {
    return requestTimeout.isEmpty() ? GoDuration.format(settings.requestTimeout()) : requestTimeout;
  }

  private Time timeOf(String requestTimeout) {
    Duration timeout = parsed(requestTimeout);
    return timeout == null
        ? new Time(settings.callTimeout(), Duration.ZERO)
        : new Time(timeout, settings.answerMargin());
  }

  /// Returns null for an invalid timeout, which the node will reject.
  private static @Nullable Duration parsed(String requestTimeout) {
    try {
      Duration timeout = GoDuration.parse(requestTimeout);
      boolean allowed =
          timeout.compareTo(Limits.REQUEST_TIMEOUT_MIN_EXCLUSIVE) > 0
              && timeout.compareTo(Limits.REQUEST_TIMEOUT_MAX) <= 0;
      return allowed ? timeout : null;
    } catch (InvalidDurationException e) {
      return null;
    }
  }

  private static String text(Duration remaining) {
    return GoDuration.format(remaining.truncatedTo(ChronoUnit.MILLIS));
  }
}
