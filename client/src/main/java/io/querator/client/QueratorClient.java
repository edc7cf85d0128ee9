package io.querator.client;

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
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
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
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Calls Querator over HTTP with Protobuf.
///
/// Each method blocks until the answer is there, on a platform or virtual thread; any number of
/// threads may share a client. A thread that is interrupted, or a client that is closed, ends the
/// call.
///
/// A call that was not executed (the node was busy, moving or not reachable) is repeated until its
/// time is over. One that *may* have been executed is repeated only where that does no harm, see
/// [Call.Repetition]: a produce with a key, complete, retry, and most others, but not lease, delete
/// of a queue, or import. So what fails says how certain that is: [QueratorException#outcome()].
///
/// Every method throws [QueratorException] if the call is refused or fails.
public final class QueratorClient implements AutoCloseable {
  private final ClientSettings settings;
  private final Dispatcher dispatcher;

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

  /// Adds items to a queue: all of them, or none.
  ///
  /// A missing timeout and idempotency key are added as the settings say. A repeat has the same
  /// key, by which the node knows the request again, and the time that remains.
  public void produce(QueueProduceRequest request) {
    produceWithIds(request);
  }

  /// As [#produce(QueueProduceRequest)], and tells the partition and the ids of the items. If the
  /// key had been seen before, these are the ids of then; without any, they are not known any more.
  public Reply produceWithIds(QueueProduceRequest request) {
    QueueProduceRequest.Builder keyed = request.toBuilder();
    keyed.setRequestTimeout(given(request.getRequestTimeout()));
    if (settings.keys() && request.getIdempotencyKey().isEmpty()) {
      keyed.setIdempotencyKey(UUID.randomUUID().toString());
    }
    return timed(
        Call.QUEUE_PRODUCE,
        keyed.build(),
        keyed.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// As [#produce(QueueProduceRequest)] with a timeout that replaces the request's.
  public void produce(QueueProduceRequest request, Duration timeout) {
    produce(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Leases items; waits for some up to the request's timeout, or that of the settings.
  ///
  /// @return an answer without items if none came in time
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
      // not an error of a lease, but its way to say that nothing came
      if (e.is(RefusalCode.NO_ITEMS)) {
        return QueueLeaseResponse.newBuilder().setQueueName(request.getQueueName()).build();
      }
      throw e;
    }
  }

  /// As [#lease(QueueLeaseRequest)] with a timeout that replaces the request's.
  public QueueLeaseResponse lease(QueueLeaseRequest request, Duration timeout) {
    return lease(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Removes leased items: all of them, or none.
  public void complete(QueueCompleteRequest request) {
    QueueCompleteRequest timed =
        request.toBuilder().setRequestTimeout(given(request.getRequestTimeout())).build();
    timed(
        Call.QUEUE_COMPLETE,
        timed,
        timed.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// As [#complete(QueueCompleteRequest)] with a timeout that replaces the request's.
  public void complete(QueueCompleteRequest request, Duration timeout) {
    complete(request.toBuilder().setRequestTimeout(GoDuration.format(timeout)).build());
  }

  /// Gives leased items back, at once, later, or as dead: all of them, or none.
  public void retry(QueueRetryRequest request) {
    call(Call.QUEUE_RETRY, request);
  }

  /// Lets the leases of items end later. The answer names those that are lost.
  public QueueExtendResponse extend(QueueExtendRequest request) {
    return timed(
        Call.QUEUE_EXTEND,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Gives leased items back for other consumers; the attempt does not count.
  public void release(QueueReleaseRequest request) {
    timed(
        Call.QUEUE_RELEASE,
        request,
        request.getRequestTimeout(),
        (again, timeout) -> again.toBuilder().setRequestTimeout(timeout).build());
  }

  /// Completes items, gives others back, and leases the next ones; waits for some up to the
  /// request's timeout, if it has one.
  ///
  /// @return an answer without items if none came in time; what it ends has ended nevertheless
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

  /// Has a queue lease nothing, take nothing, or both, until it is resumed.
  public void pause(QueuePauseRequest request) {
    call(Call.QUEUE_PAUSE, request);
  }

  /// Ends a pause.
  public void resume(QueueResumeRequest request) {
    call(Call.QUEUE_RESUME, request);
  }

  /// Puts items of a dead queue back into the queues that they died in, or into another one. That
  /// goes on after the answer: see [#redrives].
  ///
  /// @return what has begun or, of a dry run, what would go
  public QueueRedriveResponse redrive(QueueRedriveRequest request) {
    return call(Call.QUEUE_REDRIVE, request);
  }

  /// The last redrive of each dead queue, and how far it is.
  public RedrivesListResponse redrives(RedrivesListRequest request) {
    return call(Call.REDRIVES_LIST, request);
  }

  /// Ends a redrive. What it has moved stays moved.
  public void stopRedrive(RedrivesStopRequest request) {
    call(Call.REDRIVES_STOP, request);
  }

  /// Makes a schedule, or replaces the one of its name. A paused schedule stays paused unless the
  /// request has `setPaused(false)`.
  public Schedule putSchedule(Schedule request) {
    return call(
        Call.SCHEDULES_PUT,
        request.hasPaused() ? request : request.toBuilder().setKeepPaused(true).build());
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

  /// Tells what is in dead queues, by kind and error, and how far redrives are.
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

  /// Has the partitions of a queue read from storage again.
  public void reload(QueueReloadRequest request) {
    call(Call.QUEUE_RELOAD, request);
  }

  /// Counts the items and waiting calls of a queue.
  public QueueStatsResponse stats(QueueStatsRequest request) {
    return call(Call.QUEUE_STATS, request);
  }

  /// How much work a queue has, as what starts and stops workers wants to know it.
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
    try {
      return call(Call.QUEUES_PUT, request);
    } catch (QueratorException e) {
      if (e.code() != ReplyCode.NOT_IMPLEMENTED.code()) {
        throw e;
      }
      return new PutQueueFallback(this).put(request);
    }
  }

  /// Creates a queue. If a response is lost, the client repeats the call, and the repeat may fail
  /// with [RefusalCode#QUEUE_EXISTS] and [Outcome#UNKNOWN]. [#putQueue(QueuesPutRequest)] succeeds
  /// in that case too.
  public void createQueue(QueueInfo request) {
    call(Call.QUEUES_CREATE, request);
  }

  /// Changes a queue.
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
    }
    after.setQueueName(queueName).clearCreatedAt().clearUpdatedAt().clearPartitions().clearPaused();
    updateQueue(after.build());
  }

  /// A page of the queues of a namespace, by name.
  public QueuesListResponse listQueues(QueuesListRequest request) {
    return call(Call.QUEUES_LIST, request);
  }

  /// What a dashboard shows of each queue, and of all together.
  public QueuesOverviewResponse overview(QueuesOverviewRequest request) {
    return call(Call.QUEUES_OVERVIEW, request);
  }

  /// The settings of a queue.
  public QueueInfo queueInfo(QueuesInfoRequest request) {
    return call(Call.QUEUES_INFO, request);
  }

  /// Removes a queue and its items.
  public void deleteQueue(QueuesDeleteRequest request) {
    call(Call.QUEUES_DELETE, request);
  }

  /// A page of the waiting and leased items of a partition, by id.
  public StorageItemsListResponse listItems(StorageItemsListRequest request) {
    return call(Call.STORAGE_ITEMS_LIST, request);
  }

  /// A page of the scheduled items of a partition, by id.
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

  /// The item that has an id, or had it when it was produced. If it has moved, it is searched for.
  public QueueItem findItem(StorageItemsFindRequest request) {
    return call(Call.STORAGE_ITEMS_FIND, request);
  }

  /// Searches all partitions of a queue for items, and leases none.
  public StorageItemsSearchResponse searchItems(StorageItemsSearchRequest request) {
    return call(Call.STORAGE_ITEMS_SEARCH, request);
  }

  /// Has the other nodes take all partitions of a node, which goes on serving calls meanwhile and
  /// gets none until it is undrained or starts again.
  public void drainNode(ClusterNodeRequest request) {
    call(Call.CLUSTER_DRAIN, request);
  }

  /// Lets a node own partitions again.
  public void undrainNode(ClusterNodeRequest request) {
    call(Call.CLUSTER_UNDRAIN, request);
  }

  /// Asks for a partition to be moved to another storage, online; returns when that has been noted.
  /// Where it lies there already, it shall stay.
  public void movePartition(PartitionsMoveRequest request) {
    call(Call.PARTITIONS_MOVE, request);
  }

  /// Where the partitions of a queue lie, and how far those have come that are being moved.
  public PartitionsListResponse partitions(PartitionsListRequest request) {
    return call(Call.PARTITIONS_LIST, request);
  }

  /// Asks for all partitions to be moved off a storage; returns when that has been noted.
  public void drainStorage(StoragesDrainRequest request) {
    call(Call.STORAGES_DRAIN, request);
  }

  /// Adds a namespace.
  public void createNamespace(NamespaceInfo request) {
    call(Call.NAMESPACES_CREATE, request);
  }

  /// Replaces what a namespace is described by.
  public void updateNamespace(NamespaceInfo request) {
    call(Call.NAMESPACES_UPDATE, request);
  }

  /// A page of the namespaces, in the order of their names.
  public NamespacesListResponse namespaces(NamespacesListRequest request) {
    return call(Call.NAMESPACES_LIST, request);
  }

  /// Removes a namespace that nothing is in, and its keys.
  public void deleteNamespace(NamespacesDeleteRequest request) {
    call(Call.NAMESPACES_DELETE, request);
  }

  /// Adds a user.
  public UserCreateResponse createUser(UserCreateRequest request) {
    return call(Call.USERS_CREATE, request);
  }

  /// A page of the users, in the order of their ids.
  public UsersListResponse users(UsersListRequest request) {
    return call(Call.USERS_LIST, request);
  }

  /// Removes a user with his keys and bindings.
  public void deleteUser(UsersDeleteRequest request) {
    call(Call.USERS_DELETE, request);
  }

  /// Makes an API key, which stands in the answer and nowhere else.
  public APIKeyCreateResponse createKey(APIKeyCreateRequest request) {
    return call(Call.APIKEYS_CREATE, request);
  }

  /// A page of the API keys, in the order of their ids.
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

  /// A page of the roles of a namespace, in the order of their ids.
  public RolesListResponse roles(RolesListRequest request) {
    return call(Call.ROLES_LIST, request);
  }

  /// Removes a role that is bound to nobody.
  public void deleteRole(RolesDeleteRequest request) {
    call(Call.ROLES_DELETE, request);
  }

  /// Gives a user the permissions of a role, in a namespace.
  public RoleBindingCreateResponse bindRole(RoleBindingCreateRequest request) {
    return call(Call.ROLEBINDINGS_CREATE, request);
  }

  /// A page of the bindings of a namespace, in the order of their ids.
  public RoleBindingsListResponse roleBindings(RoleBindingsListRequest request) {
    return call(Call.ROLEBINDINGS_LIST, request);
  }

  /// Takes the permissions of a role from a user again.
  public void unbindRole(RoleBindingDeleteRequest request) {
    call(Call.ROLEBINDINGS_DELETE, request);
  }

  /// Lists keys, users, namespaces, roles and bindings at once.
  public AccessOverviewResponse accessOverview(AccessOverviewRequest request) {
    return call(Call.ACCESS_OVERVIEW, request);
  }

  /// Who the caller is, and what the key in use may do.
  public AccessMeResponse accessMe() {
    return call(Call.ACCESS_ME, AccessMeRequest.getDefaultInstance());
  }

  /// Executes any call with a time of its own for all its attempts. The request is sent as it is:
  /// no timeout or key is added, and a lease for which nothing came is an error.
  public <Q extends Message, A extends Message> A call(
      Call<Q, A> call, Q request, Duration timeout) {
    return dispatcher.call(call, new Time(timeout, Duration.ZERO), request, (same, left) -> same);
  }

  /// Executes a call that may say how long it takes; a repeat gets the time that remains.
  ///
  /// @param requestTimeout of the request; empty: the call has the settings' time, and no repeat
  ///   names any
  /// @param with gives a request another timeout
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

  /// The health document of one node, in JSON, whether it is healthy or not. No other is asked if
  /// it does not answer.
  public String health() {
    return dispatcher.health();
  }

  /// Whether [#close()] has been called.
  public boolean isClosed() {
    return dispatcher.isClosed();
  }

  /// Ends waiting leases at once, lets other calls finish for the close timeout, and refuses new
  /// ones. Does nothing when called again.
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

  /// Null for what the node is going to refuse.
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
