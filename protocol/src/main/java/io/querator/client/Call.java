package io.querator.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes an API call. The server, the clients and the API documentation are all built from the
/// constants of this class.
///
/// @param path the path of the `POST` request
/// @param permission the permission that the caller needs, or null for none. Some requests need an
///   additional permission
/// @param request the default instance of the request message
/// @param answer the default instance of the response message
/// @param bodyLimit the default limit on the request size. For some calls, a node can configure it
/// @param repetition whether a client may retry the call when its outcome is unknown
public record Call<Q extends Message, A extends Message>(
    String path,
    @Nullable Permission permission,
    Q request,
    A answer,
    BodyLimit bodyLimit,
    Repetition repetition) {

  /// Whether it is safe to retry a request that may already have been executed.
  public enum Repetition {
    /// A retry has no further effect, but may be rejected because the first attempt succeeded.
    HARMLESS,
    /// Like [#HARMLESS] if the request has an idempotency key, and otherwise like [#HARMFUL].
    HARMLESS_WITH_KEY,
    /// A retry could add items twice, take items from other consumers, or affect something that has
    /// since been created with the same name.
    HARMFUL
  }

  public static final Call<QueueProduceRequest, Reply> QUEUE_PRODUCE =
      new Call<>(
          "/v1/queue.produce",
          Permission.QUEUE_PRODUCE,
          QueueProduceRequest.getDefaultInstance(),
          Reply.getDefaultInstance(),
          Limits.PRODUCE_BODY,
          Repetition.HARMLESS_WITH_KEY);

  /// Unsafe to retry: the items of a lost response stay leased until their deadline, which costs
  /// each of them an attempt.
  public static final Call<QueueLeaseRequest, QueueLeaseResponse> QUEUE_LEASE =
      harmful(
          "/v1/queue.lease",
          Permission.QUEUE_LEASE,
          QueueLeaseRequest.getDefaultInstance(),
          QueueLeaseResponse.getDefaultInstance());

  public static final Call<QueueCompleteRequest, Reply> QUEUE_COMPLETE =
      new Call<>(
          "/v1/queue.complete",
          Permission.QUEUE_COMPLETE,
          QueueCompleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance(),
          Limits.PRODUCE_BODY,
          Repetition.HARMLESS);

  public static final Call<QueueRetryRequest, Reply> QUEUE_RETRY =
      command("/v1/queue.retry", Permission.QUEUE_RETRY, QueueRetryRequest.getDefaultInstance());

  public static final Call<QueueExtendRequest, QueueExtendResponse> QUEUE_EXTEND =
      harmless(
          "/v1/queue.extend",
          Permission.QUEUE_COMPLETE,
          QueueExtendRequest.getDefaultInstance(),
          QueueExtendResponse.getDefaultInstance());

  /// Previous release: on its nodes a released item keeps its id, so a second release could take it
  /// from the next consumer. The call is therefore not retried.
  public static final Call<QueueReleaseRequest, Reply> QUEUE_RELEASE =
      harmful(
          "/v1/queue.release",
          Permission.QUEUE_COMPLETE,
          QueueReleaseRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  /// Unsafe to retry, for the same reason as [#QUEUE_LEASE].
  public static final Call<QueueNextRequest, QueueLeaseResponse> QUEUE_NEXT =
      new Call<>(
          "/v1/queue.next",
          Permission.QUEUE_COMPLETE,
          QueueNextRequest.getDefaultInstance(),
          QueueLeaseResponse.getDefaultInstance(),
          Limits.PRODUCE_BODY,
          Repetition.HARMFUL);

  public static final Call<QueueSplitRequest, Reply> QUEUE_SPLIT =
      new Call<>(
          "/v1/queue.split",
          Permission.QUEUE_COMPLETE,
          QueueSplitRequest.getDefaultInstance(),
          Reply.getDefaultInstance(),
          Limits.PRODUCE_BODY,
          Repetition.HARMLESS);

  /// `queue.stats` also allows this call.
  public static final Call<QueuePartsRequest, QueuePartsResponse> QUEUE_PARTS =
      harmless(
          "/v1/queue.parts",
          Permission.QUEUE_LEASE,
          QueuePartsRequest.getDefaultInstance(),
          QueuePartsResponse.getDefaultInstance());

  public static final Call<QueueWaitRequest, QueueItem> QUEUE_WAIT =
      harmless(
          "/v1/queue.wait",
          Permission.QUEUE_STATS,
          QueueWaitRequest.getDefaultInstance(),
          QueueItem.getDefaultInstance());

  public static final Call<QueueCancelRequest, QueueCancelResponse> QUEUE_CANCEL =
      harmless(
          "/v1/queue.cancel",
          Permission.QUEUE_CANCEL,
          QueueCancelRequest.getDefaultInstance(),
          QueueCancelResponse.getDefaultInstance());

  public static final Call<QueueCheckpointRequest, Checkpoint> QUEUE_CHECKPOINT =
      new Call<>(
          "/v1/queue.checkpoint",
          Permission.QUEUE_COMPLETE,
          QueueCheckpointRequest.getDefaultInstance(),
          Checkpoint.getDefaultInstance(),
          Limits.CHECKPOINT_BODY,
          Repetition.HARMLESS);

  public static final Call<QueueCheckpointBatchRequest, QueueCheckpointBatchResponse>
      QUEUE_CHECKPOINT_BATCH =
          new Call<>(
              "/v1/queue.checkpoint.batch",
              Permission.QUEUE_COMPLETE,
              QueueCheckpointBatchRequest.getDefaultInstance(),
              QueueCheckpointBatchResponse.getDefaultInstance(),
              Limits.CHECKPOINT_BODY,
              Repetition.HARMLESS);

  public static final Call<QueueSignalRequest, Checkpoint> QUEUE_SIGNAL =
      new Call<>(
          "/v1/queue.signal",
          Permission.QUEUE_SIGNAL,
          QueueSignalRequest.getDefaultInstance(),
          Checkpoint.getDefaultInstance(),
          Limits.SIGNAL_BODY,
          Repetition.HARMLESS);

  /// `queue.stats` also allows this call.
  public static final Call<QueueCheckpointsRequest, QueueCheckpointsResponse> QUEUE_CHECKPOINTS =
      harmless(
          "/v1/queue.checkpoints",
          Permission.QUEUE_LEASE,
          QueueCheckpointsRequest.getDefaultInstance(),
          QueueCheckpointsResponse.getDefaultInstance());

  public static final Call<Subscription, Reply> SUBSCRIPTIONS_PUT =
      command("/v1/subscriptions.put", Permission.QUEUE_LEASE, Subscription.getDefaultInstance());

  public static final Call<SubscriptionsListRequest, SubscriptionsListResponse> SUBSCRIPTIONS_LIST =
      harmless(
          "/v1/subscriptions.list",
          Permission.QUEUE_STATS,
          SubscriptionsListRequest.getDefaultInstance(),
          SubscriptionsListResponse.getDefaultInstance());

  /// The permissions that putting the subscription needs also allow this call.
  public static final Call<SubscriptionsDeleteRequest, Reply> SUBSCRIPTIONS_DELETE =
      command(
          "/v1/subscriptions.delete",
          Permission.QUEUE_UPDATE,
          SubscriptionsDeleteRequest.getDefaultInstance());

  public static final Call<QueuePauseRequest, Reply> QUEUE_PAUSE =
      command("/v1/queue.pause", Permission.QUEUE_UPDATE, QueuePauseRequest.getDefaultInstance());

  public static final Call<QueueResumeRequest, Reply> QUEUE_RESUME =
      command("/v1/queue.resume", Permission.QUEUE_UPDATE, QueueResumeRequest.getDefaultInstance());

  /// Unsafe to retry: a second redrive would also move the items that were dead-lettered again.
  public static final Call<QueueRedriveRequest, QueueRedriveResponse> QUEUE_REDRIVE =
      harmful(
          "/v1/queue.redrive",
          Permission.QUEUE_CLEAR,
          QueueRedriveRequest.getDefaultInstance(),
          QueueRedriveResponse.getDefaultInstance());

  public static final Call<RedrivesListRequest, RedrivesListResponse> REDRIVES_LIST =
      harmless(
          "/v1/redrives.list",
          Permission.QUEUE_STATS,
          RedrivesListRequest.getDefaultInstance(),
          RedrivesListResponse.getDefaultInstance());

  public static final Call<RedrivesStopRequest, Reply> REDRIVES_STOP =
      command(
          "/v1/redrives.stop", Permission.QUEUE_CLEAR, RedrivesStopRequest.getDefaultInstance());

  public static final Call<Schedule, Schedule> SCHEDULES_PUT =
      harmless(
          "/v1/schedules.put",
          Permission.QUEUE_UPDATE,
          Schedule.getDefaultInstance(),
          Schedule.getDefaultInstance());

  public static final Call<SchedulesListRequest, SchedulesListResponse> SCHEDULES_LIST =
      harmless(
          "/v1/schedules.list",
          Permission.QUEUE_STATS,
          SchedulesListRequest.getDefaultInstance(),
          SchedulesListResponse.getDefaultInstance());

  public static final Call<ScheduleRequest, Reply> SCHEDULES_DELETE =
      harmless(
          "/v1/schedules.delete",
          Permission.QUEUE_UPDATE,
          ScheduleRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<ScheduleRequest, SchedulesRunResponse> SCHEDULES_RUN =
      harmful(
          "/v1/schedules.run",
          Permission.QUEUE_PRODUCE,
          ScheduleRequest.getDefaultInstance(),
          SchedulesRunResponse.getDefaultInstance());

  /// A repeat would not show the secret that the first attempt has generated.
  public static final Call<Push, Push> PUSH_PUT =
      harmful(
          "/v1/push.put",
          Permission.QUEUE_UPDATE,
          Push.getDefaultInstance(),
          Push.getDefaultInstance());

  public static final Call<PushDeleteRequest, Reply> PUSH_DELETE =
      command("/v1/push.delete", Permission.QUEUE_UPDATE, PushDeleteRequest.getDefaultInstance());

  public static final Call<DeadOverviewRequest, DeadOverviewResponse> DEAD_OVERVIEW =
      harmless(
          "/v1/dead.overview",
          Permission.QUEUE_STATS,
          DeadOverviewRequest.getDefaultInstance(),
          DeadOverviewResponse.getDefaultInstance());

  public static final Call<QueueFailuresRequest, QueueFailures> QUEUE_FAILURES =
      harmless(
          "/v1/queue.failures",
          Permission.QUEUE_STATS,
          QueueFailuresRequest.getDefaultInstance(),
          QueueFailures.getDefaultInstance());

  public static final Call<QueueClearRequest, Reply> QUEUE_CLEAR =
      command("/v1/queue.clear", Permission.QUEUE_CLEAR, QueueClearRequest.getDefaultInstance());

  public static final Call<QueueReloadRequest, Reply> QUEUE_RELOAD =
      command("/v1/queue.reload", Permission.QUEUE_UPDATE, QueueReloadRequest.getDefaultInstance());

  public static final Call<QueueStatsRequest, QueueStatsResponse> QUEUE_STATS =
      harmless(
          "/v1/queue.stats",
          Permission.QUEUE_STATS,
          QueueStatsRequest.getDefaultInstance(),
          QueueStatsResponse.getDefaultInstance());

  public static final Call<QueueExplainRequest, QueueExplainResponse> QUEUE_EXPLAIN =
      harmless(
          "/v1/queue.explain",
          Permission.QUEUE_STATS,
          QueueExplainRequest.getDefaultInstance(),
          QueueExplainResponse.getDefaultInstance());

  public static final Call<QueuesPutRequest, QueuesPutResponse> QUEUES_PUT =
      new Call<>(
          "/v1/queues.put",
          Permission.QUEUE_CREATE,
          QueuesPutRequest.getDefaultInstance(),
          QueuesPutResponse.getDefaultInstance(),
          Limits.UPDATE_BODY,
          Repetition.HARMLESS);

  public static final Call<QueuesPlanRequest, QueuesPlanResponse> QUEUES_PLAN =
      new Call<>(
          "/v1/queues.plan",
          Permission.QUEUE_CREATE,
          QueuesPlanRequest.getDefaultInstance(),
          QueuesPlanResponse.getDefaultInstance(),
          Limits.PLAN_BODY,
          Repetition.HARMLESS);

  public static final Call<QueueInfo, Reply> QUEUES_CREATE =
      command("/v1/queues.create", Permission.QUEUE_CREATE, QueueInfo.getDefaultInstance());

  public static final Call<QueueInfo, Reply> QUEUES_UPDATE =
      new Call<>(
          "/v1/queues.update",
          Permission.QUEUE_UPDATE,
          QueueInfo.getDefaultInstance(),
          Reply.getDefaultInstance(),
          Limits.UPDATE_BODY,
          Repetition.HARMLESS);

  public static final Call<QueuesListRequest, QueuesListResponse> QUEUES_LIST =
      harmless(
          "/v1/queues.list",
          Permission.QUEUE_LIST,
          QueuesListRequest.getDefaultInstance(),
          QueuesListResponse.getDefaultInstance());

  public static final Call<QueuesOverviewRequest, QueuesOverviewResponse> QUEUES_OVERVIEW =
      harmless(
          "/v1/queues.overview",
          Permission.QUEUE_STATS,
          QueuesOverviewRequest.getDefaultInstance(),
          QueuesOverviewResponse.getDefaultInstance());

  public static final Call<QueuesInfoRequest, QueueInfo> QUEUES_INFO =
      harmless(
          "/v1/queues.info",
          Permission.QUEUE_STATS,
          QueuesInfoRequest.getDefaultInstance(),
          QueueInfo.getDefaultInstance());

  /// Unsafe to retry: a new queue with the same name may have been created in the meantime.
  public static final Call<QueuesDeleteRequest, Reply> QUEUES_DELETE =
      harmful(
          "/v1/queues.delete",
          Permission.QUEUE_DELETE,
          QueuesDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<StorageItemsListRequest, StorageItemsListResponse> STORAGE_ITEMS_LIST =
      harmless(
          "/v1/storage/items.list",
          Permission.QUEUE_STATS,
          StorageItemsListRequest.getDefaultInstance(),
          StorageItemsListResponse.getDefaultInstance());

  public static final Call<StorageItemsListRequest, StorageItemsListResponse>
      STORAGE_SCHEDULED_LIST =
          harmless(
              "/v1/storage/scheduled.list",
              Permission.QUEUE_STATS,
              StorageItemsListRequest.getDefaultInstance(),
              StorageItemsListResponse.getDefaultInstance());

  /// Unsafe to retry even if each item has a source id, which can be reused once its item is gone.
  public static final Call<StorageItemsImportRequest, StorageItemsImportResponse>
      STORAGE_ITEMS_IMPORT =
          new Call<>(
              "/v1/storage/items.import",
              Permission.QUEUE_PRODUCE,
              StorageItemsImportRequest.getDefaultInstance(),
              StorageItemsImportResponse.getDefaultInstance(),
              Limits.IMPORT_BODY,
              Repetition.HARMFUL);

  public static final Call<StorageItemsDeleteRequest, Reply> STORAGE_ITEMS_DELETE =
      command(
          "/v1/storage/items.delete",
          Permission.QUEUE_CLEAR,
          StorageItemsDeleteRequest.getDefaultInstance());

  public static final Call<StorageItemsRunRequest, StorageItemsRunResponse> STORAGE_ITEMS_RUN =
      harmless(
          "/v1/storage/items.run",
          Permission.QUEUE_UPDATE,
          StorageItemsRunRequest.getDefaultInstance(),
          StorageItemsRunResponse.getDefaultInstance());

  public static final Call<StorageItemsFindRequest, QueueItem> STORAGE_ITEMS_FIND =
      harmless(
          "/v1/storage/items.find",
          Permission.QUEUE_STATS,
          StorageItemsFindRequest.getDefaultInstance(),
          QueueItem.getDefaultInstance());

  public static final Call<StorageItemsSearchRequest, StorageItemsSearchResponse>
      STORAGE_ITEMS_SEARCH =
          harmless(
              "/v1/storage/items.search",
              Permission.QUEUE_STATS,
              StorageItemsSearchRequest.getDefaultInstance(),
              StorageItemsSearchResponse.getDefaultInstance());

  public static final Call<ClusterNodeRequest, Reply> CLUSTER_DRAIN =
      command(
          "/v1/cluster.drain", Permission.CLUSTER_UPDATE, ClusterNodeRequest.getDefaultInstance());

  public static final Call<ClusterNodeRequest, Reply> CLUSTER_UNDRAIN =
      command(
          "/v1/cluster.undrain",
          Permission.CLUSTER_UPDATE,
          ClusterNodeRequest.getDefaultInstance());

  public static final Call<PartitionsMoveRequest, Reply> PARTITIONS_MOVE =
      command(
          "/v1/partitions.move",
          Permission.CLUSTER_UPDATE,
          PartitionsMoveRequest.getDefaultInstance());

  public static final Call<PartitionsListRequest, PartitionsListResponse> PARTITIONS_LIST =
      harmless(
          "/v1/partitions.list",
          Permission.QUEUE_STATS,
          PartitionsListRequest.getDefaultInstance(),
          PartitionsListResponse.getDefaultInstance());

  public static final Call<StoragesDrainRequest, Reply> STORAGES_DRAIN =
      command(
          "/v1/storages.drain",
          Permission.CLUSTER_UPDATE,
          StoragesDrainRequest.getDefaultInstance());

  public static final Call<QueuesRebalanceRequest, QueuesRebalanceResponse> QUEUES_REBALANCE =
      harmless(
          "/v1/queues.rebalance",
          Permission.QUEUE_REBALANCE,
          QueuesRebalanceRequest.getDefaultInstance(),
          QueuesRebalanceResponse.getDefaultInstance());

  public static final Call<StorageBackendsListRequest, StorageBackendsListResponse>
      STORAGE_BACKENDS_LIST =
          harmless(
              "/v1/storage/backends.list",
              Permission.BACKEND_LIST,
              StorageBackendsListRequest.getDefaultInstance(),
              StorageBackendsListResponse.getDefaultInstance());

  public static final Call<StorageBackendsUpdateRequest, Reply> STORAGE_BACKENDS_UPDATE =
      command(
          "/v1/storage/backends.update",
          Permission.BACKEND_UPDATE,
          StorageBackendsUpdateRequest.getDefaultInstance());

  public static final Call<OutboxesListRequest, OutboxesListResponse> OUTBOXES_LIST =
      harmless(
          "/v1/outboxes.list",
          Permission.SYSTEM_HEALTH,
          OutboxesListRequest.getDefaultInstance(),
          OutboxesListResponse.getDefaultInstance());

  public static final Call<NamespaceInfo, Reply> NAMESPACES_CREATE =
      harmless(
          "/v1/namespaces.create",
          Permission.NAMESPACE_CREATE,
          NamespaceInfo.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<NamespaceInfo, Reply> NAMESPACES_UPDATE =
      harmless(
          "/v1/namespaces.update",
          Permission.NAMESPACE_UPDATE,
          NamespaceInfo.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<NamespacesListRequest, NamespacesListResponse> NAMESPACES_LIST =
      harmless(
          "/v1/namespaces.list",
          Permission.NAMESPACE_LIST,
          NamespacesListRequest.getDefaultInstance(),
          NamespacesListResponse.getDefaultInstance());

  public static final Call<NamespacesDeleteRequest, Reply> NAMESPACES_DELETE =
      harmful(
          "/v1/namespaces.delete",
          Permission.NAMESPACE_DELETE,
          NamespacesDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<UserCreateRequest, UserCreateResponse> USERS_CREATE =
      harmless(
          "/v1/users.create",
          Permission.USER_CREATE,
          UserCreateRequest.getDefaultInstance(),
          UserCreateResponse.getDefaultInstance());

  public static final Call<UsersListRequest, UsersListResponse> USERS_LIST =
      harmless(
          "/v1/users.list",
          Permission.USER_LIST,
          UsersListRequest.getDefaultInstance(),
          UsersListResponse.getDefaultInstance());

  public static final Call<UsersDeleteRequest, Reply> USERS_DELETE =
      harmless(
          "/v1/users.delete",
          Permission.USER_DELETE,
          UsersDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<APIKeyCreateRequest, APIKeyCreateResponse> APIKEYS_CREATE =
      harmful(
          "/v1/apikeys.create",
          Permission.APIKEY_CREATE,
          APIKeyCreateRequest.getDefaultInstance(),
          APIKeyCreateResponse.getDefaultInstance());

  public static final Call<APIKeysListRequest, APIKeysListResponse> APIKEYS_LIST =
      harmless(
          "/v1/apikeys.list",
          Permission.APIKEY_LIST,
          APIKeysListRequest.getDefaultInstance(),
          APIKeysListResponse.getDefaultInstance());

  public static final Call<APIKeysDeleteRequest, Reply> APIKEYS_DELETE =
      harmless(
          "/v1/apikeys.delete",
          Permission.APIKEY_DELETE,
          APIKeysDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<RoleCreateRequest, RoleCreateResponse> ROLES_CREATE =
      harmless(
          "/v1/roles.create",
          Permission.ROLE_CREATE,
          RoleCreateRequest.getDefaultInstance(),
          RoleCreateResponse.getDefaultInstance());

  public static final Call<RoleUpdateRequest, Reply> ROLES_UPDATE =
      harmless(
          "/v1/roles.update",
          Permission.ROLE_UPDATE,
          RoleUpdateRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<RolesListRequest, RolesListResponse> ROLES_LIST =
      harmless(
          "/v1/roles.list",
          Permission.ROLE_LIST,
          RolesListRequest.getDefaultInstance(),
          RolesListResponse.getDefaultInstance());

  public static final Call<RolesDeleteRequest, Reply> ROLES_DELETE =
      harmful(
          "/v1/roles.delete",
          Permission.ROLE_DELETE,
          RolesDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<RoleBindingCreateRequest, RoleBindingCreateResponse>
      ROLEBINDINGS_CREATE =
          harmless(
              "/v1/rolebindings.create",
              Permission.ROLEBINDING_CREATE,
              RoleBindingCreateRequest.getDefaultInstance(),
              RoleBindingCreateResponse.getDefaultInstance());

  public static final Call<RoleBindingsListRequest, RoleBindingsListResponse> ROLEBINDINGS_LIST =
      harmless(
          "/v1/rolebindings.list",
          Permission.ROLEBINDING_LIST,
          RoleBindingsListRequest.getDefaultInstance(),
          RoleBindingsListResponse.getDefaultInstance());

  public static final Call<RoleBindingDeleteRequest, Reply> ROLEBINDINGS_DELETE =
      harmful(
          "/v1/rolebindings.delete",
          Permission.ROLEBINDING_DELETE,
          RoleBindingDeleteRequest.getDefaultInstance(),
          Reply.getDefaultInstance());

  public static final Call<AccessOverviewRequest, AccessOverviewResponse> ACCESS_OVERVIEW =
      harmless(
          "/v1/access.overview",
          Permission.APIKEY_LIST,
          AccessOverviewRequest.getDefaultInstance(),
          AccessOverviewResponse.getDefaultInstance());

  public static final Call<AccessMeRequest, AccessMeResponse> ACCESS_ME =
      harmless(
          "/v1/access.me",
          null,
          AccessMeRequest.getDefaultInstance(),
          AccessMeResponse.getDefaultInstance());

  private static final List<Call<?, ?>> ALL =
      List.of(
          QUEUE_PRODUCE,
          QUEUE_LEASE,
          QUEUE_COMPLETE,
          QUEUE_RETRY,
          QUEUE_EXTEND,
          QUEUE_RELEASE,
          QUEUE_NEXT,
          QUEUE_SPLIT,
          QUEUE_PARTS,
          QUEUE_WAIT,
          QUEUE_CANCEL,
          QUEUE_CHECKPOINT,
          QUEUE_CHECKPOINT_BATCH,
          QUEUE_SIGNAL,
          QUEUE_CHECKPOINTS,
          SUBSCRIPTIONS_PUT,
          SUBSCRIPTIONS_LIST,
          SUBSCRIPTIONS_DELETE,
          QUEUE_PAUSE,
          QUEUE_RESUME,
          QUEUE_REDRIVE,
          REDRIVES_LIST,
          REDRIVES_STOP,
          SCHEDULES_PUT,
          SCHEDULES_LIST,
          SCHEDULES_DELETE,
          SCHEDULES_RUN,
          PUSH_PUT,
          PUSH_DELETE,
          DEAD_OVERVIEW,
          QUEUE_CLEAR,
          QUEUE_RELOAD,
          QUEUE_STATS,
          QUEUE_EXPLAIN,
          QUEUE_FAILURES,
          QUEUES_PUT,
          QUEUES_PLAN,
          QUEUES_CREATE,
          QUEUES_UPDATE,
          QUEUES_LIST,
          QUEUES_OVERVIEW,
          QUEUES_INFO,
          QUEUES_DELETE,
          STORAGE_ITEMS_LIST,
          STORAGE_SCHEDULED_LIST,
          STORAGE_ITEMS_IMPORT,
          STORAGE_ITEMS_DELETE,
          STORAGE_ITEMS_RUN,
          STORAGE_ITEMS_FIND,
          STORAGE_ITEMS_SEARCH,
          CLUSTER_DRAIN,
          CLUSTER_UNDRAIN,
          PARTITIONS_MOVE,
          PARTITIONS_LIST,
          STORAGES_DRAIN,
          QUEUES_REBALANCE,
          STORAGE_BACKENDS_LIST,
          STORAGE_BACKENDS_UPDATE,
          OUTBOXES_LIST,
          NAMESPACES_CREATE,
          NAMESPACES_UPDATE,
          NAMESPACES_LIST,
          NAMESPACES_DELETE,
          USERS_CREATE,
          USERS_LIST,
          USERS_DELETE,
          APIKEYS_CREATE,
          APIKEYS_LIST,
          APIKEYS_DELETE,
          ROLES_CREATE,
          ROLES_UPDATE,
          ROLES_LIST,
          ROLES_DELETE,
          ROLEBINDINGS_CREATE,
          ROLEBINDINGS_LIST,
          ROLEBINDINGS_DELETE,
          ACCESS_OVERVIEW,
          ACCESS_ME);

  private static final Map<String, Call<?, ?>> BY_PATH =
      ALL.stream().collect(Collectors.toUnmodifiableMap(Call::path, Function.identity()));

  public Call {
    requireNonNull(path, "path");
    requireNonNull(request, "request");
    requireNonNull(answer, "answer");
    requireNonNull(bodyLimit, "bodyLimit");
    requireNonNull(repetition, "repetition");
  }

  /// Defines a custom call for `QueratorClient.call`.
  public Call(String path, Q request, A answer, BodyLimit bodyLimit, Repetition repetition) {
    this(path, null, request, answer, bodyLimit, repetition);
  }

  /// Every call, in the order of the API's description.
  public static List<Call<?, ?>> all() {
    return ALL;
  }

  /// Returns the call that has exactly this path, if there is one.
  public static Optional<Call<?, ?>> at(String path) {
    return Optional.ofNullable(BY_PATH.get(path));
  }

  private static <Q extends Message> Call<Q, Reply> command(
      String path, Permission permission, Q request) {
    return harmless(path, permission, request, Reply.getDefaultInstance());
  }

  private static <Q extends Message, A extends Message> Call<Q, A> harmless(
      String path, @Nullable Permission permission, Q request, A answer) {
    return new Call<>(path, permission, request, answer, Limits.OTHER_BODY, Repetition.HARMLESS);
  }

  private static <Q extends Message, A extends Message> Call<Q, A> harmful(
      String path, @Nullable Permission permission, Q request, A answer) {
    return new Call<>(path, permission, request, answer, Limits.OTHER_BODY, Repetition.HARMFUL);
  }
}
