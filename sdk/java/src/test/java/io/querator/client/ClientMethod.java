package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeyMetadata;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.APIKeysListResponse;
import io.querator.client.message.AccessGrant;
import io.querator.client.message.AccessMeRequest;
import io.querator.client.message.AccessMeResponse;
import io.querator.client.message.AccessOverviewRequest;
import io.querator.client.message.AccessOverviewResponse;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.CheckpointResult;
import io.querator.client.message.ClusterNodeRequest;
import io.querator.client.message.DeadOverviewRequest;
import io.querator.client.message.DeadOverviewResponse;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.client.message.NamespacesListRequest;
import io.querator.client.message.NamespacesListResponse;
import io.querator.client.message.Outbox;
import io.querator.client.message.OutboxesListRequest;
import io.querator.client.message.OutboxesListResponse;
import io.querator.client.message.PartitionsListRequest;
import io.querator.client.message.PartitionsListResponse;
import io.querator.client.message.PartitionsMoveRequest;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.PlannedPut;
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
import io.querator.client.message.QueueExtendedItem;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueFailuresRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueuePart;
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
import io.querator.client.message.Redrive;
import io.querator.client.message.RedrivesListRequest;
import io.querator.client.message.RedrivesListResponse;
import io.querator.client.message.RedrivesStopRequest;
import io.querator.client.message.Reply;
import io.querator.client.message.Role;
import io.querator.client.message.RoleBinding;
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
import io.querator.client.message.StorageBackend;
import io.querator.client.message.StorageBackendsListRequest;
import io.querator.client.message.StorageBackendsListResponse;
import io.querator.client.message.StorageBackendsUpdateRequest;
import io.querator.client.message.StorageItem;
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
import io.querator.client.message.User;
import io.querator.client.message.UserCreateRequest;
import io.querator.client.message.UserCreateResponse;
import io.querator.client.message.UsersDeleteRequest;
import io.querator.client.message.UsersListRequest;
import io.querator.client.message.UsersListResponse;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// A method of the client, the call that it makes, a request, and an answer.
record ClientMethod<Q extends Message>(
    Call<Q, ?> call, Q request, Message answer, BiFunction<QueratorClient, Q, Message> method) {
  private static final Reply SUCCESS = Reply.newBuilder().setCode(200).build();

  private static <Q extends Message> ClientMethod<Q> command(
      Call<Q, Reply> call, Q request, BiConsumer<QueratorClient, Q> method) {
    return new ClientMethod<>(
        call,
        request,
        SUCCESS,
        (client, given) -> {
          method.accept(client, given);
          return SUCCESS;
        });
  }

  /// Returns the answer; for a command, that of success.
  Message run(QueratorClient client) {
    return method.apply(client, request);
  }

  @Override
  public String toString() {
    return call.path();
  }

  static Stream<ClientMethod<?>> all() {
    return Stream.of(queue(), queues(), storage(), cluster(), users(), access())
        .flatMap(methods -> methods);
  }

  private static Stream<ClientMethod<?>> queue() {
    return Stream.of(
        command(
            Call.QUEUE_PRODUCE,
            QueueProduceRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::produce),
        new ClientMethod<>(
            Call.QUEUE_LEASE,
            QueueLeaseRequest.newBuilder().setQueueName("q").setBatchSize(1).build(),
            QueueLeaseResponse.newBuilder()
                .addItems(QueueLeaseItem.newBuilder().setId("a").setAttempts(1))
                .build(),
            QueratorClient::lease),
        command(
            Call.QUEUE_COMPLETE,
            QueueCompleteRequest.newBuilder().setQueueName("q").addIds("a").build(),
            QueratorClient::complete),
        command(
            Call.QUEUE_SPLIT,
            QueueSplitRequest.newBuilder().setQueueName("q").setId("a").build(),
            QueratorClient::split),
        new ClientMethod<>(
            Call.QUEUE_PARTS,
            QueuePartsRequest.newBuilder().setQueueName("q").setId("a").build(),
            QueuePartsResponse.newBuilder().addItems(QueuePart.newBuilder().setPart(1)).build(),
            QueratorClient::parts),
        new ClientMethod<>(
            Call.QUEUE_WAIT,
            QueueWaitRequest.newBuilder().setQueueName("q").setId("a").build(),
            QueueItem.newBuilder().setState("completed").build(),
            QueratorClient::waitFor),
        new ClientMethod<>(
            Call.QUEUE_CANCEL,
            QueueCancelRequest.newBuilder().setQueueName("q").build(),
            QueueCancelResponse.newBuilder().addSkippedQueues("p").build(),
            QueratorClient::cancel),
        new ClientMethod<>(
            Call.QUEUE_CHECKPOINT,
            QueueCheckpointRequest.newBuilder().setQueueName("q").build(),
            Checkpoint.newBuilder().setName("n").build(),
            QueratorClient::checkpoint),
        new ClientMethod<>(
            Call.QUEUE_CHECKPOINT_BATCH,
            QueueCheckpointBatchRequest.newBuilder().setQueueName("q").build(),
            QueueCheckpointBatchResponse.newBuilder()
                .addItems(CheckpointResult.getDefaultInstance())
                .build(),
            QueratorClient::checkpointBatch),
        new ClientMethod<>(
            Call.QUEUE_SIGNAL,
            QueueSignalRequest.newBuilder().setQueueName("q").build(),
            Checkpoint.newBuilder().setName("n").build(),
            QueratorClient::signal),
        new ClientMethod<>(
            Call.QUEUE_CHECKPOINTS,
            QueueCheckpointsRequest.newBuilder().setQueueName("q").build(),
            QueueCheckpointsResponse.newBuilder().setNext("n").build(),
            QueratorClient::checkpoints),
        command(
            Call.SUBSCRIPTIONS_PUT,
            Subscription.newBuilder().setQueueName("q").setTo("t").build(),
            QueratorClient::subscribe),
        new ClientMethod<>(
            Call.SUBSCRIPTIONS_LIST,
            SubscriptionsListRequest.newBuilder().setQueueName("q").build(),
            SubscriptionsListResponse.newBuilder()
                .addItems(Subscription.newBuilder().setTo("t"))
                .build(),
            QueratorClient::subscriptions),
        command(
            Call.SUBSCRIPTIONS_DELETE,
            SubscriptionsDeleteRequest.newBuilder().setQueueName("q").setName("t").build(),
            QueratorClient::unsubscribe),
        command(
            Call.QUEUE_RETRY,
            QueueRetryRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::retry),
        new ClientMethod<>(
            Call.QUEUE_EXTEND,
            QueueExtendRequest.newBuilder().setQueueName("q").addIds("a").build(),
            QueueExtendResponse.newBuilder()
                .addItems(QueueExtendedItem.newBuilder().setId("a").setLost(true))
                .build(),
            QueratorClient::extend),
        command(
            Call.QUEUE_RELEASE,
            QueueReleaseRequest.newBuilder().setQueueName("q").addIds("a").build(),
            QueratorClient::release),
        new ClientMethod<>(
            Call.QUEUE_NEXT,
            QueueNextRequest.newBuilder().setQueueName("q").addIds("a").build(),
            QueueLeaseResponse.newBuilder().addLost("a").build(),
            QueratorClient::next),
        command(
            Call.QUEUE_PAUSE,
            QueuePauseRequest.newBuilder().setQueueName("q").setLease(true).build(),
            QueratorClient::pause),
        command(
            Call.QUEUE_RESUME,
            QueueResumeRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::resume),
        new ClientMethod<>(
            Call.QUEUE_REDRIVE,
            QueueRedriveRequest.newBuilder().setDeadQueue("q").build(),
            QueueRedriveResponse.newBuilder().setTotal(1).build(),
            QueratorClient::redrive),
        new ClientMethod<>(
            Call.REDRIVES_LIST,
            RedrivesListRequest.newBuilder().setDeadQueue("q").build(),
            RedrivesListResponse.newBuilder().addItems(Redrive.newBuilder().setId("a")).build(),
            QueratorClient::redrives),
        command(
            Call.REDRIVES_STOP,
            RedrivesStopRequest.newBuilder().setDeadQueue("q").build(),
            QueratorClient::stopRedrive),
        new ClientMethod<>(
            Call.SCHEDULES_PUT,
            Schedule.newBuilder().setName("s").setKeepPaused(true).build(),
            Schedule.newBuilder().setOverlap("skip").build(),
            QueratorClient::putSchedule),
        new ClientMethod<>(
            Call.SCHEDULES_LIST,
            SchedulesListRequest.newBuilder().setQueueName("q").build(),
            SchedulesListResponse.newBuilder().addItems(Schedule.newBuilder().setName("s")).build(),
            QueratorClient::schedules),
        command(
            Call.SCHEDULES_DELETE,
            ScheduleRequest.newBuilder().setName("s").build(),
            QueratorClient::deleteSchedule),
        new ClientMethod<>(
            Call.SCHEDULES_RUN,
            ScheduleRequest.newBuilder().setName("s").build(),
            SchedulesRunResponse.newBuilder().setSkipped(true).build(),
            QueratorClient::runSchedule),
        new ClientMethod<>(
            Call.PUSH_PUT,
            Push.newBuilder().setQueueName("q").build(),
            Push.newBuilder().setInFlight(32).build(),
            QueratorClient::putPush),
        command(
            Call.PUSH_DELETE,
            PushDeleteRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::deletePush),
        new ClientMethod<>(
            Call.OUTBOXES_LIST,
            OutboxesListRequest.getDefaultInstance(),
            OutboxesListResponse.newBuilder().addItems(Outbox.newBuilder().setName("o")).build(),
            QueratorClient::listOutboxes),
        new ClientMethod<>(
            Call.DEAD_OVERVIEW,
            DeadOverviewRequest.newBuilder().setGrouped(true).build(),
            DeadOverviewResponse.newBuilder().setQueues(2).build(),
            QueratorClient::deadOverview),
        command(
            Call.QUEUE_CLEAR,
            QueueClearRequest.newBuilder().setQueueName("q").setQueue(true).build(),
            QueratorClient::clear),
        command(
            Call.QUEUE_RELOAD,
            QueueReloadRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::reload),
        new ClientMethod<>(
            Call.QUEUE_STATS,
            QueueStatsRequest.newBuilder().setQueueName("q").build(),
            QueueStatsResponse.newBuilder().setQueueName("q").build(),
            QueratorClient::stats),
        new ClientMethod<>(
            Call.QUEUE_EXPLAIN,
            QueueExplainRequest.newBuilder().setQueueName("q").setId("a").build(),
            QueueExplainResponse.newBuilder().setAnswer("It is gone.").build(),
            QueratorClient::explain));
  }

  private static Stream<ClientMethod<?>> cluster() {
    ClusterNodeRequest node = ClusterNodeRequest.newBuilder().setNode("a").build();
    return Stream.of(
        command(Call.CLUSTER_DRAIN, node, QueratorClient::drainNode),
        command(Call.CLUSTER_UNDRAIN, node, QueratorClient::undrainNode),
        command(
            Call.PARTITIONS_MOVE,
            PartitionsMoveRequest.newBuilder().setQueueName("q").setStorage("s").build(),
            QueratorClient::movePartition),
        new ClientMethod<>(
            Call.PARTITIONS_LIST,
            PartitionsListRequest.newBuilder().setQueueName("q").build(),
            PartitionsListResponse.newBuilder().setQueueName("q").build(),
            QueratorClient::partitions),
        command(
            Call.STORAGES_DRAIN,
            StoragesDrainRequest.newBuilder().setStorage("s").build(),
            QueratorClient::drainStorage),
        new ClientMethod<>(
            Call.QUEUES_REBALANCE,
            QueuesRebalanceRequest.getDefaultInstance(),
            QueuesRebalanceResponse.newBuilder().setQueuesChanged(1).build(),
            QueratorClient::rebalanceQueues),
        new ClientMethod<>(
            Call.STORAGE_BACKENDS_LIST,
            StorageBackendsListRequest.getDefaultInstance(),
            StorageBackendsListResponse.newBuilder()
                .addBackends(StorageBackend.newBuilder().setBackend("s"))
                .build(),
            QueratorClient::storageBackends),
        command(
            Call.STORAGE_BACKENDS_UPDATE,
            StorageBackendsUpdateRequest.newBuilder().setBackend("s").setAffinity(0).build(),
            QueratorClient::updateStorageBackend));
  }

  private static Stream<ClientMethod<?>> queues() {
    QueueInfo info = QueueInfo.newBuilder().setQueueName("q").setMaxAttempts(3).build();
    return Stream.of(
        new ClientMethod<>(
            Call.QUEUES_PUT,
            QueuesPutRequest.newBuilder().setQueueName("q").build(),
            QueuesPutResponse.newBuilder().setResult("created").build(),
            QueratorClient::putQueue),
        new ClientMethod<>(
            Call.QUEUES_PLAN,
            QueuesPlanRequest.newBuilder().addPuts(PlannedPut.getDefaultInstance()).build(),
            QueuesPlanResponse.newBuilder().addChanges(PlannedChange.getDefaultInstance()).build(),
            QueratorClient::plan),
        command(Call.QUEUES_CREATE, info, QueratorClient::createQueue),
        command(Call.QUEUES_UPDATE, info, QueratorClient::updateQueue),
        new ClientMethod<>(
            Call.QUEUES_LIST,
            QueuesListRequest.getDefaultInstance(),
            QueuesListResponse.newBuilder().addItems(info).build(),
            QueratorClient::listQueues),
        new ClientMethod<>(
            Call.QUEUES_OVERVIEW,
            QueuesOverviewRequest.newBuilder().setSort("waiting").build(),
            QueuesOverviewResponse.newBuilder().setQueues(1).build(),
            QueratorClient::overview),
        new ClientMethod<>(
            Call.QUEUES_INFO,
            QueuesInfoRequest.newBuilder().setQueueName("q").build(),
            info,
            QueratorClient::queueInfo),
        command(
            Call.QUEUES_DELETE,
            QueuesDeleteRequest.newBuilder().setQueueName("q").build(),
            QueratorClient::deleteQueue));
  }

  private static Stream<ClientMethod<?>> storage() {
    StorageItem item = StorageItem.newBuilder().setId("a").build();
    StorageItemsListRequest list = StorageItemsListRequest.newBuilder().setQueueName("q").build();
    StorageItemsListResponse listed = StorageItemsListResponse.newBuilder().addItems(item).build();
    return Stream.of(
        new ClientMethod<>(Call.STORAGE_ITEMS_LIST, list, listed, QueratorClient::listItems),
        new ClientMethod<>(
            Call.STORAGE_SCHEDULED_LIST, list, listed, QueratorClient::listScheduled),
        new ClientMethod<>(
            Call.STORAGE_ITEMS_IMPORT,
            StorageItemsImportRequest.newBuilder().setQueueName("q").addItems(item).build(),
            StorageItemsImportResponse.newBuilder().addItems(item).build(),
            QueratorClient::importItems),
        command(
            Call.STORAGE_ITEMS_DELETE,
            StorageItemsDeleteRequest.newBuilder().setQueueName("q").addIds("a").build(),
            QueratorClient::deleteItems),
        new ClientMethod<>(
            Call.STORAGE_ITEMS_FIND,
            StorageItemsFindRequest.newBuilder().setQueueName("q").setId("a").build(),
            QueueItem.newBuilder().setState("waiting").setItem(item).build(),
            QueratorClient::findItem));
  }

  private static Stream<ClientMethod<?>> users() {
    return Stream.of(
        command(
            Call.NAMESPACES_CREATE,
            NamespaceInfo.newBuilder()
                .setName("shop")
                .setDescription("the web shop")
                .setApiKeyTag("shop")
                .build(),
            QueratorClient::createNamespace),
        new ClientMethod<>(
            Call.STORAGE_ITEMS_RUN,
            StorageItemsRunRequest.newBuilder().setQueueName("q").addIds("a").build(),
            StorageItemsRunResponse.newBuilder().addSkipped("a").build(),
            QueratorClient::runItems),
        new ClientMethod<>(
            Call.QUEUE_FAILURES,
            QueueFailuresRequest.newBuilder().setQueueName("q").build(),
            QueueFailures.newBuilder().setExamined(2).build(),
            QueratorClient::failures),
        new ClientMethod<>(
            Call.STORAGE_ITEMS_SEARCH,
            StorageItemsSearchRequest.newBuilder().setQueueName("q").build(),
            StorageItemsSearchResponse.newBuilder().setSearched(2).build(),
            QueratorClient::searchItems),
        command(
            Call.NAMESPACES_UPDATE,
            NamespaceInfo.newBuilder().setName("shop").setDescription("the old web shop").build(),
            QueratorClient::updateNamespace),
        new ClientMethod<>(
            Call.NAMESPACES_LIST,
            NamespacesListRequest.newBuilder().setPivot("shop").setLimit(100).build(),
            NamespacesListResponse.newBuilder()
                .addItems(
                    NamespaceInfo.newBuilder()
                        .setName("shop")
                        .setDescription("the web shop")
                        .setApiKeyTag("shop")
                        .build())
                .build(),
            QueratorClient::namespaces),
        command(
            Call.NAMESPACES_DELETE,
            NamespacesDeleteRequest.newBuilder().setName("shop").build(),
            QueratorClient::deleteNamespace),
        new ClientMethod<>(
            Call.USERS_CREATE,
            UserCreateRequest.newBuilder().setUsername("ada").setEmail("ada@example.com").build(),
            UserCreateResponse.newBuilder().setId("38j2WTwJsQKcKBGiDlBIgMHJnMb").build(),
            QueratorClient::createUser),
        new ClientMethod<>(
            Call.USERS_LIST,
            UsersListRequest.newBuilder()
                .setLimit(100)
                .setPivot("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .build(),
            UsersListResponse.newBuilder()
                .addItems(
                    User.newBuilder()
                        .setId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                        .setUsername("ada")
                        .setEmail("ada@example.com")
                        .build())
                .build(),
            QueratorClient::users),
        command(
            Call.USERS_DELETE,
            UsersDeleteRequest.newBuilder().setId("38j2WTwJsQKcKBGiDlBIgMHJnMb").build(),
            QueratorClient::deleteUser));
  }

  private static Stream<ClientMethod<?>> access() {
    return Stream.of(
        new ClientMethod<>(
            Call.APIKEYS_CREATE,
            APIKeyCreateRequest.newBuilder()
                .setName("shop")
                .addQueues("orders-*")
                .addPermissions("queue.produce")
                .setExpiresIn("2160h")
                .build(),
            APIKeyCreateResponse.newBuilder()
                .setId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .setKey("qtr-live-4fJq0v7Kx2Tn9bRzLwYc1mGdEs8uHpAo3iXkVtNe6Wy")
                .setPrefix("qtr-live-4fJq0v7K")
                .build(),
            QueratorClient::createKey),
        new ClientMethod<>(
            Call.APIKEYS_LIST,
            APIKeysListRequest.newBuilder()
                .setUserId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .setLimit(100)
                .build(),
            APIKeysListResponse.newBuilder()
                .addItems(
                    APIKeyMetadata.newBuilder()
                        .setId("38j2WTwJsQKcKBGiDlBIgMHJnMc")
                        .setUserId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                        .setName("laptop")
                        .setPrefix("qtr-live-4fJq0v7K")
                        .build())
                .build(),
            QueratorClient::keys),
        command(
            Call.APIKEYS_DELETE,
            APIKeysDeleteRequest.newBuilder().setId("38j2WTwJsQKcKBGiDlBIgMHJnMb").build(),
            QueratorClient::deleteKey),
        new ClientMethod<>(
            Call.ROLES_CREATE,
            RoleCreateRequest.newBuilder()
                .setNamespace("shop")
                .setName("clerk")
                .addPermissions("queue.produce")
                .addPermissions("queue.stats")
                .build(),
            RoleCreateResponse.newBuilder().setId("38j2WTwJsQKcKBGiDlBIgMHJnMb").build(),
            QueratorClient::createRole),
        command(
            Call.ROLES_UPDATE,
            RoleUpdateRequest.newBuilder()
                .setNamespace("shop")
                .setName("clerk")
                .addPermissions("queue.produce")
                .build(),
            QueratorClient::updateRole),
        new ClientMethod<>(
            Call.ROLES_LIST,
            RolesListRequest.newBuilder().setNamespace("shop").build(),
            RolesListResponse.newBuilder()
                .addItems(
                    Role.newBuilder()
                        .setId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                        .setNamespace("shop")
                        .setName("clerk")
                        .addPermissions("queue.produce")
                        .build())
                .build(),
            QueratorClient::roles),
        command(
            Call.ROLES_DELETE,
            RolesDeleteRequest.newBuilder().setNamespace("shop").setName("clerk").build(),
            QueratorClient::deleteRole),
        new ClientMethod<>(
            Call.ROLEBINDINGS_CREATE,
            RoleBindingCreateRequest.newBuilder()
                .setNamespace("shop")
                .setRoleName("clerk")
                .setUserId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .build(),
            RoleBindingCreateResponse.newBuilder().setId("38j2WTwJsQKcKBGiDlBIgMHJnMc").build(),
            QueratorClient::bindRole),
        new ClientMethod<>(
            Call.ROLEBINDINGS_LIST,
            RoleBindingsListRequest.newBuilder()
                .setNamespace("shop")
                .setUserIdFilter("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .build(),
            RoleBindingsListResponse.newBuilder()
                .addItems(
                    RoleBinding.newBuilder()
                        .setId("38j2WTwJsQKcKBGiDlBIgMHJnMc")
                        .setNamespace("shop")
                        .setUserId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                        .setRoleId("38j2WTwJsQKcKBGiDlBIgMHJnMd")
                        .build())
                .build(),
            QueratorClient::roleBindings),
        command(
            Call.ROLEBINDINGS_DELETE,
            RoleBindingDeleteRequest.newBuilder()
                .setNamespace("shop")
                .setRoleName("clerk")
                .setUserId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .build(),
            QueratorClient::unbindRole),
        new ClientMethod<>(
            Call.ACCESS_OVERVIEW,
            AccessOverviewRequest.newBuilder().setNamespace("shop").build(),
            AccessOverviewResponse.newBuilder()
                .addUsers(User.newBuilder().setUsername("ana"))
                .build(),
            QueratorClient::accessOverview),
        new ClientMethod<>(
            Call.ACCESS_ME,
            AccessMeRequest.getDefaultInstance(),
            AccessMeResponse.newBuilder()
                .setMode("keys")
                .setKeyId("38j2WTwJsQKcKBGiDlBIgMHJnMb")
                .addQueues("orders-*")
                .addGrants(
                    AccessGrant.newBuilder()
                        .setNamespace("*")
                        .addPermissions("queue.produce")
                        .build())
                .build(),
            (client, _) -> client.accessMe()));
  }
}
