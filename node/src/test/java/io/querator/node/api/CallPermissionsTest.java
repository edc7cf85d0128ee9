package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesPlanRequest;
import io.querator.client.message.Reply;
import io.querator.node.api.TestNode.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every call asks for its permission, in the namespace that it concerns.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CallPermissionsTest {
  /// Texts that requests need in order to come to the check of the permission.
  private static final Map<String, String> VALUES =
      Map.ofEntries(
          Map.entry("queueName", "orders"),
          Map.entry("deadQueue", "orders"),
          Map.entry("namespace", "shop"),
          Map.entry("name", "x"),
          Map.entry("username", "x"),
          Map.entry("roleName", "x"),
          Map.entry("userId", "nobody"),
          Map.entry("id", "x"));

  /// They show what the caller may see, and refuse nobody.
  private static final Set<Call<?, ?>> FOR_EVERYBODY = Set.of(Call.ACCESS_ME, Call.QUEUES_OVERVIEW);

  /// The calls whose permission has another name than they have.
  private static final Map<String, String> NEEDED_BY =
      Map.of(
          "queue.create",
          "queues.put queues.plan",
          "queue.complete",
          "queue.extend queue.release queue.next queue.split queue.checkpoint queue.checkpoint.batch",
          "queue.lease",
          "queue.parts subscriptions.put queue.checkpoints",
          "queue.produce",
          "storage/items.import schedules.run",
          "queue.update",
          "queue.reload queue.pause queue.resume schedules.put schedules.delete storage/items.run subscriptions.delete push.put push.delete",
          "queue.clear",
          "storage/items.delete queue.redrive redrives.stop",
          "queue.stats",
          "queues.info queue.explain partitions.list redrives.list schedules.list dead.overview"
              + " storage/items.list storage/scheduled.list storage/items.find"
              + " storage/items.search queue.failures queue.wait subscriptions.list",
          "cluster.update",
          "partitions.move storages.drain cluster.drain cluster.undrain",
          "system.health",
          "outboxes.list",
          "apikey.list",
          "access.overview");

  /// A second permission that also allows the call.
  private static final Map<Call<?, ?>, String> ALTERNATIVES =
      Map.of(
          Call.QUEUE_PARTS,
          "queue.stats",
          Call.QUEUE_CANCEL,
          "queue.clear",
          Call.QUEUE_CHECKPOINTS,
          "queue.stats",
          Call.SUBSCRIPTIONS_DELETE,
          "queue.lease");

  /// They concern the whole cluster.
  private static final Set<String> SYSTEM =
      Set.of("namespace", "user", "apikey", "cluster", "system", "backend");

  private final TestNode node = new TestNode(new AdminKey());

  @BeforeAll
  void prepare() {
    admin("/v1/namespaces.create", "{'name':'shop'}");
    admin("/v1/namespaces.create", "{'name':'bank'}");
  }

  @AfterAll
  void close() {
    node.close();
  }

  private Answer admin(String path, String json) {
    return with(AdminKey.TEXT, path, json);
  }

  private Answer with(String key, String path, String json) {
    return node.postWith(path, json, "Authorization", "Bearer " + key, "Accept", "*/*");
  }

  private String key(String scope, List<String> permissions) {
    return admin(
            "/v1/apikeys.create",
            "{%s'permissions':['%s']}"
                .formatted(
                    scope.isEmpty() ? "" : "'namespace_scope':'" + scope + "',",
                    String.join("','", permissions)))
        .body()
        .path("key")
        .asText();
  }

  static Stream<Call<?, ?>> calls() {
    return Call.all().stream().filter(call -> !FOR_EVERYBODY.contains(call));
  }

  private static List<String> needed(Call<?, ?> call) {
    List<String> needed = new ArrayList<>();
    needed.add(permission(call).text());
    if (call.equals(Call.QUEUE_NEXT)) {
      needed.add(Permission.QUEUE_LEASE.text());
    }
    if (call.equals(Call.SCHEDULES_PUT)) {
      needed.add(Permission.QUEUE_PRODUCE.text());
    }
    if (call.equals(Call.PUSH_PUT) || call.equals(Call.PUSH_DELETE)) {
      needed.addAll(List.of("queue.lease", "queue.complete", "queue.retry"));
    }
    return needed;
  }

  private static Permission permission(Call<?, ?> call) {
    Permission permission = call.permission();
    if (permission == null) {
      throw new AssertionError("no permission for " + call.path());
    }
    return permission;
  }

  private static Message message(Call<?, ?> call) {
    if (call.equals(Call.QUEUES_PLAN)) {
      QueuesPlanRequest.Builder plan = QueuesPlanRequest.newBuilder();
      plan.addPutsBuilder().getQueueBuilder().setQueueName("orders");
      return plan.build();
    }
    if (call.equals(Call.APIKEYS_CREATE)) {
      return APIKeyCreateRequest.newBuilder().addPermissions("apikey.create").build();
    }
    Message.Builder request = call.request().newBuilderForType();
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      String value = VALUES.get(field.getName());
      boolean ofDefinition = call.request() instanceof QueueInfo && field.getNumber() == 4;
      if (value != null && !ofDefinition) {
        request.setField(field, value);
      }
    }
    return request.build();
  }

  private static String request(Call<?, ?> call) {
    try {
      return JsonFormat.printer().print(message(call)).replace('"', '\'');
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Deleting is among the calls.
  private void makeQueue() {
    admin(
        "/v1/queues.create",
        "{'queue_name':'orders','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1,'namespace':'shop'}");
  }

  /// Whether access.me says that a key allows this.
  private boolean isGranted(String key, List<String> needed, String namespace) {
    JsonNode grants = with(key, "/v1/access.me", "{}").body().path("grants");
    return StreamSupport.stream(grants.spliterator(), false)
        .filter(grant -> List.of("*", namespace).contains(grant.path("namespace").asText()))
        .flatMap(grant -> StreamSupport.stream(grant.path("permissions").spliterator(), false))
        .map(JsonNode::asText)
        .toList()
        .containsAll(needed);
  }

  private static boolean isDenied(Answer answer) {
    return answer.status() == 403;
  }

  @ParameterizedTest
  @MethodSource("calls")
  void needsItsPermissionInItsNamespace(Call<?, ?> call) {
    List<String> needed = needed(call);
    List<String> others =
        Stream.of(Permission.values())
            .map(Permission::text)
            .filter(text -> !needed.contains(text))
            .filter(text -> !text.equals(ALTERNATIVES.get(call)))
            .toList();
    String noun = permission(call).text().replaceAll("\\..*", "");
    boolean ofSystem = SYSTEM.contains(noun) || call.equals(Call.QUEUES_REBALANCE);
    String path = call.path();
    String request = request(call);
    makeQueue();

    String keyThere = key("shop", needed);
    String keyElsewhere = key("bank", needed);
    String place = ofSystem ? "_system" : "shop";
    assertThat(isGranted(keyThere, needed, place)).isEqualTo(!ofSystem);
    assertThat(isGranted(keyElsewhere, needed, place)).isFalse();

    Answer without = with(key("", others), path, request);
    Answer elsewhere = with(keyElsewhere, path, request);
    Answer nobody = node.post(path, request);
    Answer there = with(keyThere, path, request);
    makeQueue();
    Answer everywhere = with(key("", needed), path, request);

    assertThat(without).as("without").matches(CallPermissionsTest::isDenied);
    assertThat(without.message()).isEqualTo("access denied");
    assertThat(without.detail("reason")).isEqualTo("no-permission");
    assertThat(without.detail("permission")).isEqualTo(permission(call).text());
    assertThat(elsewhere).as("elsewhere").matches(CallPermissionsTest::isDenied);
    assertThat(nobody).as("without a key").matches(CallPermissionsTest::isDenied);
    assertThat(nobody.detail("caller")).isEqualTo("anonymous");
    assertThat(isDenied(there)).as("there: %s", there).isEqualTo(ofSystem);
    assertThat(everywhere).as("everywhere").matches(answer -> !isDenied(answer));

    makeQueue();
    Reply refusal = inProtobuf(keyElsewhere, call).reply();
    assertThat(refusal.getMessage()).isEqualTo(elsewhere.message());
    assertThat(refusal.getDetailsMap()).containsEntry("permission", elsewhere.detail("permission"));
    assertThat(inProtobuf(keyThere, call).status() == 403)
        .as("there, in protobuf")
        .isEqualTo(ofSystem);
  }

  private TestNode.Refusal inProtobuf(String key, Call<?, ?> call) {
    return node.postProtobuf(call.path(), message(call), "Authorization", "Bearer " + key);
  }

  @ParameterizedTest
  @MethodSource("calls")
  void hasThePermissionThatWasPublished(Call<?, ?> call) {
    String name = call.path().replace("/v1/", "");
    String published =
        NEEDED_BY.entrySet().stream()
            .filter(row -> List.of(row.getValue().split(" ")).contains(name))
            .map(Map.Entry::getKey)
            .findAny()
            .orElse(name.replace("storage/", "").replace("s.", "."));

    assertThat(permission(call).text()).isEqualTo(published);
  }

  @ParameterizedTest
  @ValueSource(strings = {"queues.rebalance", "storage/backends.list", "storage/backends.update"})
  void givesOnlyTheRoleAdminTheCallsAboutStorages(String call) {
    String path = "/v1/" + call;

    assertThat(with(keyWithRole("Admin", call), path, "{}").status()).isIn(200, 400);
    assertThat(
            List.of(
                keyWithRole("NamespaceOwner", call),
                keyWithRole("PublicViewer", call),
                key("", List.of("queue.*"))))
        .allMatch(key -> isDenied(with(key, path, "{}")));
  }

  private String keyWithRole(String role, String username) {
    String user =
        admin("/v1/users.create", "{'username':'%s'}".formatted(role + username))
            .body()
            .path("id")
            .asText();
    Answer bound =
        admin(
            "/v1/rolebindings.create",
            "{'namespace':'_system','user_id':'%s','role_name':'%s'}".formatted(user, role));
    assertThat(bound.status()).isEqualTo(200);
    return admin("/v1/apikeys.create", "{'user_id':'%s'}".formatted(user))
        .body()
        .path("key")
        .asText();
  }

  @Test
  void leasesNoNextItemsToWhoMayOnlyComplete() {
    makeQueue();

    Answer answer =
        with(key("shop", List.of("queue.complete")), "/v1/queue.next", request(Call.QUEUE_NEXT));

    assertThat(answer.detail("permission")).isEqualTo("queue.lease");
  }

  @Test
  void makesNoScheduleForWhoMayNotProduce() {
    makeQueue();

    Answer answer =
        with(
            key("shop", List.of("queue.update")),
            "/v1/schedules.put",
            "{'queue_name':'orders','name':'x','every':'1h'}");

    assertThat(answer.detail("permission")).isEqualTo("queue.produce");
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue.lease", "queue.complete", "queue.retry"})
  void letsOnlyAConsumerOfAQueueChangeItsPushDelivery(String missing) {
    makeQueue();
    String key =
        key("shop", needed(Call.PUSH_PUT).stream().filter(one -> !one.equals(missing)).toList());

    for (String path : List.of("/v1/push.put", "/v1/push.delete")) {
      assertThat(with(key, path, "{'queue_name':'orders'}").detail("permission"))
          .isEqualTo(missing);
    }
  }

  @Test
  void onlyTellingWhoOneIsNeedsNoPermission() {
    assertThat(Call.all().stream().filter(call -> call.permission() == null))
        .containsExactly(Call.ACCESS_ME);
  }

  @Test
  void showsWhatTheCallerMaySee() {
    makeQueue();
    for (String name : List.of("orders-eu", "payments")) {
      admin(
          "/v1/queues.create",
          "{'queue_name':'%s','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1}"
              .formatted(name));
    }
    String small =
        admin(
                "/v1/apikeys.create",
                "{'queues':['orders*'],'permissions':['queue.stats','queue.list']}")
            .body()
            .path("key")
            .asText();

    assertThat(names(with(small, "/v1/queues.list", "{}"))).containsExactly("orders-eu");
    assertThat(names(with(small, "/v1/queues.overview", "{}")))
        .containsExactly("orders", "orders-eu");
    assertThat(names(node.post("/v1/queues.overview", "{}"))).isEmpty();
    assertThat(names(with(AdminKey.TEXT, "/v1/queues.overview", "{}"))).contains("payments");
  }

  @Test
  void listsOfAccessWhatTheCallerMayList() {
    Answer some = with(key("", List.of("apikey.list", "role.list")), "/v1/access.overview", "{}");

    assertThat(some.body().fieldNames()).toIterable().containsExactly("keys", "roles");
  }

  private static List<String> names(Answer answer) {
    return answer.body().path("items").findValuesAsText("queue_name");
  }

  /// Who could use no queue of that name is not told whether there is one.
  @Test
  void tellsNoNamesToWhoMayNotUseThem() {
    makeQueue();
    String small =
        admin("/v1/apikeys.create", "{'queues':['a*'],'permissions':['queue.produce']}")
            .body()
            .path("key")
            .asText();

    for (String name : List.of("orders", "orders-gone")) {
      assertThat(with(small, "/v1/queue.produce", "{'queue_name':'%s'}".formatted(name)))
          .matches(CallPermissionsTest::isDenied);
    }
    assertThat(with(small, "/v1/queue.produce", "{'queue_name':'a-gone'}").message())
        .isEqualTo("queue does not exist; no such queue named 'a-gone'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "orders-gone"})
  void tellsNoNamesByADeadQueueOrARedrive(String other) {
    makeQueue();
    String small =
        admin("/v1/apikeys.create", "{'queues':['b*'],'permissions':['queue.*']}")
            .body()
            .path("key")
            .asText();
    String queue =
        "{'queue_name':'b-%s','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1,'dead_queue':'%s'}";

    Answer create = with(small, "/v1/queues.create", queue.formatted(other, other));
    assertThat(with(small, "/v1/queues.create", queue.formatted(other, "")).status())
        .isEqualTo(200);
    Answer update = with(small, "/v1/queues.update", queue.formatted(other, other));
    Answer redrive =
        with(small, "/v1/queue.redrive", "{'dead_queue':'b-%1$s','to':'%1$s'}".formatted(other));

    assertThat(List.of(create, update, redrive))
        .allMatch(answer -> answer.detail("permission").equals("queue.produce"));
  }

  @Test
  void buriesNoItemsWhereTheCallerCouldNotPutThem() {
    makeQueue();
    String owner = key("bank", List.of("queue.*"));
    String queue =
        "{'queue_name':'bank-1','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1,'namespace':'bank','dead_queue':'%s'}";

    assertThat(with(owner, "/v1/queues.create", queue.formatted("orders")))
        .matches(CallPermissionsTest::isDenied);
    assertThat(with(owner, "/v1/queues.create", queue.formatted("")).status()).isEqualTo(200);
    assertThat(with(owner, "/v1/queues.update", queue.formatted("orders")))
        .matches(CallPermissionsTest::isDenied);
  }

  @Test
  void putsQueuesIntoNamespacesThatExist() {
    String queue =
        "{'queue_name':'q-1','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1,'namespace':'%s'}";

    assertThat(admin("/v1/queues.create", queue.formatted("gone")).message())
        .isEqualTo("namespace does not exist; 'gone' was not found");
    assertThat(admin("/v1/queues.create", queue.formatted("bank")).status()).isEqualTo(200);
    assertThat(admin("/v1/namespaces.delete", "{'name':'bank'}").message())
        .isEqualTo("namespace has queues; 'bank' has queues, delete queues first");
    assertThat(admin("/v1/queues.delete", "{'queue_name':'q-1'}").status()).isEqualTo(200);
  }

  @Test
  void givesNobodyTheDeadItemsOfOthersByTheNameOfADeletedQueue() {
    String queue =
        "{'queue_name':'%s','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1,'namespace':'%s','dead_queue':'%s'}";
    admin("/v1/queues.create", queue.formatted("mail-dead", "shop", ""));
    admin("/v1/queues.create", queue.formatted("mail", "shop", "mail-dead"));
    assertThat(admin("/v1/queues.delete", "{'queue_name':'mail-dead','force':true}").status())
        .isEqualTo(200);

    Answer stranger =
        with(
            key("bank", List.of("queue.*")),
            "/v1/queues.create",
            queue.formatted("mail-dead", "bank", ""));
    Answer owner =
        with(
            key("shop", List.of("queue.*")),
            "/v1/queues.create",
            queue.formatted("mail-dead", "shop", ""));

    assertThat(stranger.status()).isEqualTo(403);
    assertThat(owner.status()).isEqualTo(200);
  }
}
