package io.querator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.querator.access.Asking.Who;
import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeyMetadata;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.NamespacesDeleteRequest;
import io.querator.client.message.NamespacesListRequest;
import io.querator.client.message.Quota;
import io.querator.client.message.RoleBindingCreateRequest;
import io.querator.client.message.RoleBindingDeleteRequest;
import io.querator.client.message.RoleBindingsListRequest;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.RoleUpdateRequest;
import io.querator.client.message.RolesDeleteRequest;
import io.querator.client.message.RolesListRequest;
import io.querator.client.message.User;
import io.querator.client.message.UserCreateRequest;
import io.querator.client.message.UsersDeleteRequest;
import io.querator.client.message.UsersListRequest;
import java.time.Instant;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What the calls about access are refused with, in the order of their checks, and what they do.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class AccessCallsTest {
  private static final String TAG_CHARACTERS = "must be lowercase alphanumeric only";
  private static final Who NOBODY = new Who(Rights.anonymous(new AccessBook()), "anonymous", true);

  private final TestAccess access = new TestAccess();

  /// `shop` has a role that is bound to `ada`, `bank` has a role, `depot` has queues.
  @BeforeAll
  void prepare() {
    Stream.of("shop", "bank", "depot").forEach(access::namespace);
    access.used.add("depot");
    String ada = access.user("ada");
    access.call(Call.ROLES_CREATE, role("shop", "clerk").build());
    access.call(Call.ROLES_CREATE, role("bank", "clerk").build());
    access.bind(ada, "shop", "clerk");
    access.bind("anonymous", "shop", "PublicViewer");
  }

  @AfterAll
  void close() {
    access.close();
  }

  private static String of(int length) {
    return "x".repeat(length);
  }

  private static NamespaceInfo.Builder namespace(String name) {
    return NamespaceInfo.newBuilder().setName(name);
  }

  private static RoleCreateRequest.Builder role(String namespace, String name) {
    return RoleCreateRequest.newBuilder().setNamespace(namespace).setName(name);
  }

  private static APIKeyCreateRequest.Builder key() {
    return APIKeyCreateRequest.newBuilder().addPermissions("queue.produce");
  }

  private static UserCreateRequest.Builder user(String name) {
    return UserCreateRequest.newBuilder().setUsername(name);
  }

  private static RoleBindingCreateRequest binding(String namespace, String role, String user) {
    return TestAccess.binding(user, namespace, role);
  }

  private static Arguments row(Call<?, ?> call, Message request, int code, String text) {
    return arguments(call, request, code, text);
  }

  static Stream<Arguments> refusals() {
    return Stream.of(namespaces(), users(), keys(), roles(), bindings()).flatMap(rows -> rows);
  }

  private static Stream<Arguments> namespaces() {
    Call<NamespaceInfo, ?> create = Call.NAMESPACES_CREATE;
    Call<NamespacesDeleteRequest, ?> delete = Call.NAMESPACES_DELETE;
    return Stream.of(
        row(
            create,
            namespace(of(257)).build(),
            400,
            "namespace name is invalid; cannot be greater than '256' characters"),
        row(create, namespace("").build(), 400, "namespace name is invalid; cannot be empty"),
        row(
            create,
            namespace("a b").setApiKeyTag("UP").build(),
            400,
            "namespace name is invalid; 'a b' cannot contain whitespace"),
        row(
            create,
            namespace("a~b").build(),
            400,
            "namespace name is invalid; 'a~b' cannot contain '~' character"),
        row(
            create,
            namespace("a:b").build(),
            400,
            "namespace name is invalid; 'a:b' cannot contain ':' character"),
        row(
            create,
            namespace("_a").setApiKeyTag(of(17)).build(),
            400,
            "api_key_tag is invalid; cannot be greater than 16 characters"),
        row(
            create,
            namespace("a").setApiKeyTag("Shop").build(),
            400,
            "api_key_tag is invalid; " + TAG_CHARACTERS),
        row(
            create,
            namespace("_a").setQuota(Quota.newBuilder().setWaiting(-1)).build(),
            400,
            "quota is invalid; cannot be negative"),
        row(
            create,
            namespace("_a").build(),
            400,
            "namespace name is reserved; '_a' names starting with '_' are reserved"),
        row(
            create,
            namespace("shop").build(),
            400,
            "namespace already exists; 'shop' already exists"),
        row(
            Call.NAMESPACES_UPDATE,
            namespace("_system").build(),
            400,
            "namespace name is reserved; '_system' names starting with '_' are reserved"),
        row(
            Call.NAMESPACES_UPDATE,
            namespace("gone").build(),
            453,
            "namespace does not exist; 'gone' was not found"),
        row(
            delete,
            NamespacesDeleteRequest.newBuilder().setName("shop").build(),
            400,
            "namespace has role bindings; 'shop' has role bindings, delete role bindings first"),
        row(
            delete,
            NamespacesDeleteRequest.newBuilder().setName("bank").build(),
            400,
            "namespace has roles; 'bank' has roles, delete roles first"),
        row(
            delete,
            NamespacesDeleteRequest.newBuilder().setName("depot").build(),
            400,
            "namespace has queues; 'depot' has queues, delete queues first"),
        row(
            delete,
            NamespacesDeleteRequest.newBuilder().setName("gone").build(),
            453,
            "namespace does not exist; 'gone' was not found"));
  }

  private static Stream<Arguments> users() {
    Call<UserCreateRequest, ?> create = Call.USERS_CREATE;
    return Stream.of(
        row(
            create,
            user(of(129)).build(),
            400,
            "username is invalid; cannot be greater than '128' characters"),
        row(
            create,
            user("").setEmail(of(257)).build(),
            400,
            "username is invalid; cannot be empty"),
        row(
            create,
            user("ada").setEmail(of(257)).build(),
            400,
            "email is invalid; cannot be greater than '256' characters"),
        row(
            create,
            user("ada").setExternalId(of(257)).build(),
            400,
            "external_id is invalid; cannot be greater than '256' characters"),
        row(create, user("ada").build(), 400, "username is already taken; 'ada' is already taken"),
        row(
            create,
            user("anonymous").build(),
            400,
            "username is already taken; 'anonymous' is already taken"),
        row(
            Call.USERS_DELETE,
            UsersDeleteRequest.newBuilder().setId("nobody").build(),
            453,
            "user does not exist; 'nobody' was not found"));
  }

  private static Stream<Arguments> keys() {
    Call<APIKeyCreateRequest, ?> create = Call.APIKEYS_CREATE;
    return Stream.of(
        row(
            create,
            APIKeyCreateRequest.newBuilder().setName(of(129)).build(),
            400,
            "user_id is invalid; cannot be empty"),
        row(
            create,
            key().setName(of(129)).setKeyTag("UP").build(),
            400,
            "name is invalid; cannot be greater than '128' characters"),
        row(
            create,
            key().setKeyTag(of(17)).build(),
            400,
            "key_tag is invalid; cannot be greater than 16 characters"),
        row(create, key().setKeyTag("a-b").build(), 400, "key_tag is invalid; " + TAG_CHARACTERS),
        row(
            create,
            key().addAllQueues(Collections.nCopies(101, "q")).build(),
            400,
            "queues is invalid; cannot be more than 100"),
        row(
            create,
            key().addQueues("a b").addPermissions("nothing").build(),
            400,
            "queues is invalid; 'a b' matches no queue name"),
        row(
            create,
            key().addQueues("").build(),
            400,
            "queues is invalid; '' matches no queue name"),
        row(
            create,
            key().addPermissions("role.*").setExpiresIn("1d").build(),
            400,
            "permission is invalid; 'role.*' is not a recognized permission"),
        row(
            create,
            key().setExpiresIn("7w").build(),
            400,
            "expires_in is invalid; time: unknown unit \"w\" in duration \"7w\" - expected format:"
                + " 24h or 720h"),
        row(
            create,
            key().setExpiresIn("-1h").build(),
            400,
            "expires_in is invalid; must be greater than zero"),
        row(
            create,
            key().setExpiresIn("1h").setExpiresAt(Timestamp.newBuilder().setSeconds(1)).build(),
            400,
            "expires_in is invalid; expires_at is given, too"),
        row(
            create,
            key().setUserId("nobody").build(),
            453,
            "user does not exist; 'nobody' was not found"),
        row(
            Call.APIKEYS_DELETE,
            APIKeysDeleteRequest.newBuilder().setId("nothing").build(),
            401,
            "api key does not exist"));
  }

  private static Stream<Arguments> roles() {
    Call<RoleCreateRequest, ?> create = Call.ROLES_CREATE;
    Call<RoleUpdateRequest, ?> update = Call.ROLES_UPDATE;
    Call<RolesDeleteRequest, ?> delete = Call.ROLES_DELETE;
    return Stream.of(
        row(create, role("", "").build(), 400, "namespace is invalid; cannot be empty"),
        row(create, role("shop", "").build(), 400, "name is invalid; cannot be empty"),
        row(
            create,
            role("shop", of(129)).build(),
            400,
            "name is invalid; cannot be greater than '128' characters"),
        row(
            create,
            role("shop", "a:b").addPermissions("*").build(),
            400,
            "name is invalid; 'a:b' cannot contain ':' character"),
        row(
            create,
            role("shop", "Admin").addPermissions("*").build(),
            400,
            "permission is invalid; '*' is not a recognized permission"),
        row(
            create,
            role("gone", "Admin").build(),
            400,
            "cannot modify or delete standard role; 'Admin' is a standard role"),
        row(
            create,
            role("gone", "clerk").build(),
            453,
            "namespace does not exist; 'gone' was not found"),
        row(
            create,
            role("shop", "clerk").build(),
            400,
            "role already exists; 'shop:clerk' already exists"),
        row(
            update,
            RoleUpdateRequest.newBuilder().setNamespace("shop").setName("boss").build(),
            453,
            "role does not exist; 'shop:boss' was not found"),
        row(
            update,
            RoleUpdateRequest.newBuilder().setNamespace("shop").setName("Admin").build(),
            400,
            "cannot modify or delete standard role; 'Admin' is a standard role"),
        row(
            delete,
            RolesDeleteRequest.newBuilder().setName("Admin").build(),
            400,
            "cannot modify or delete standard role; 'Admin' is a standard role"),
        row(
            delete,
            RolesDeleteRequest.newBuilder().setName("clerk").build(),
            453,
            "role does not exist; '_system:clerk' was not found"),
        row(
            delete,
            RolesDeleteRequest.newBuilder().setNamespace("shop").setName("clerk").build(),
            400,
            "role has active bindings; 'clerk' has active bindings, delete bindings first"));
  }

  private static Stream<Arguments> bindings() {
    Call<RoleBindingCreateRequest, ?> create = Call.ROLEBINDINGS_CREATE;
    Call<RoleBindingDeleteRequest, ?> delete = Call.ROLEBINDINGS_DELETE;
    return Stream.of(
        row(create, binding("", "", ""), 400, "namespace is invalid; cannot be empty"),
        row(create, binding("shop", "", ""), 400, "role_name is invalid; cannot be empty"),
        row(create, binding("shop", "boss", ""), 400, "user_id is invalid; cannot be empty"),
        row(
            create,
            binding("shop", "boss", "a:b"),
            400,
            "user_id is invalid; 'a:b' cannot contain ':' character"),
        row(
            create,
            binding("shop", "boss", "nobody"),
            453,
            "role does not exist; 'shop:boss' was not found"),
        row(
            create,
            binding("gone", "Admin", "nobody"),
            453,
            "role does not exist; 'gone:Admin' was not found"),
        row(
            create,
            binding("shop", "Admin", "nobody"),
            453,
            "user does not exist; 'nobody' was not found"),
        row(
            create,
            binding("shop", "PublicViewer", "anonymous"),
            400,
            "role binding already exists; binding for user 'anonymous' to role"
                + " '00000000000000PublicViewer0' in namespace 'shop' already exists"),
        row(
            delete,
            RoleBindingDeleteRequest.newBuilder().setUserId("a:b").build(),
            400,
            "user_id is invalid; 'a:b' cannot contain ':' character"),
        row(
            delete,
            RoleBindingDeleteRequest.newBuilder().setRoleName("boss").build(),
            453,
            "role does not exist; '_system:boss' was not found"),
        row(
            delete,
            RoleBindingDeleteRequest.newBuilder().setRoleName("Admin").setUserId("ada").build(),
            453,
            "role binding does not exist; '_system:ada:000000000000000000000Admin0' was not"
                + " found"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  <Q extends Message> void refusesInItsWordsAndChangesNothing(
      Call<Q, ?> call, Q request, int code, String text) {
    long before = access.data.revision();

    assertThatThrownBy(() -> access.call(call, request))
        .isInstanceOfSatisfying(
            AccessRefusal.class,
            refusal -> {
              assertThat(refusal.text()).isEqualTo(text);
              assertThat(refusal.code().code()).isEqualTo(code);
            });

    assertThat(access.data.revision()).isEqualTo(before);
  }

  /// What depends on the request alone comes first, what depends on what there is comes later.
  @ParameterizedTest
  @MethodSource("refusals")
  <Q extends Message> void tellsWhoMayNotNothingOfWhatThereIs(
      Call<Q, ?> call, Q request, int code, String text) {
    boolean ofTheRequest = text.contains(" is invalid; ") && !text.contains("reserved");

    assertThatThrownBy(() -> access.call(call, request, NOBODY))
        .isInstanceOfSatisfying(
            AccessRefusal.class,
            refusal -> {
              assertThat(refusal.text()).isEqualTo(ofTheRequest ? text : "access denied");
              if (!ofTheRequest) {
                assertThat(refusal.code().code()).isEqualTo(403);
                assertThat(refusal.details())
                    .containsEntry("caller", "anonymous")
                    .containsKey("permission");
              }
            });
  }

  @Test
  void answersEveryCallAboutAccess() {
    assertThat(access.paths())
        .containsExactlyInAnyOrderElementsOf(
            Call.all().stream()
                .map(Call::path)
                .filter(path ->
                    path.matches(
                        "/v1/(namespace|user|apikey|role|rolebinding)s\\..*|/v1/access.overview"))
                .toList());
  }

  @Test
  void makesKeysThatAreToldOnce() {
    try (TestAccess fresh = new TestAccess()) {
      fresh.call(Call.NAMESPACES_CREATE, namespace("shop").setApiKeyTag("web").build());
      Instant now = Instant.now();

      APIKeyCreateResponse made =
          fresh.call(
              Call.APIKEYS_CREATE,
              key().setNamespaceScope("shop").addQueues("a*").setExpiresIn("1h").build());

      APIKeyMetadata listed =
          fresh.call(Call.APIKEYS_LIST, APIKeysListRequest.getDefaultInstance()).getItems(0);
      assertThat(made.getKey()).startsWith("qtr-web-").startsWith(made.getPrefix());
      assertThat(listed.getPrefix()).isEqualTo(made.getPrefix());
      assertThat(listed.getId()).isEqualTo(made.getId()).hasSize(27);
      assertThat(listed.getExpiresAt().getSeconds() - now.getEpochSecond()).isBetween(3595L, 3660L);
      assertThat(listed.toString()).doesNotContain(made.getKey());
      assertThat(listed.getQueuesList()).containsExactly("a*");
    }
  }

  @Test
  void takesTheKeysAndBindingsOfAUserAlong() {
    try (TestAccess fresh = new TestAccess()) {
      String ada = fresh.user("ada");
      fresh.bind(ada, "_system", "Admin");
      fresh.bind("anonymous", "_system", "PublicViewer");
      String key =
          fresh
              .call(Call.APIKEYS_CREATE, APIKeyCreateRequest.newBuilder().setUserId(ada).build())
              .getKey();

      Stream.of(ada, "anonymous")
          .forEach(id ->
              fresh.call(Call.USERS_DELETE, UsersDeleteRequest.newBuilder().setId(id).build()));

      assertThat(fresh.data.book().keyByHash(KeyText.hash(key))).isNull();
      assertThat(fresh.data.book().size()).isZero();
      assertThat(fresh.call(Call.USERS_LIST, UsersListRequest.getDefaultInstance()).getItemsList())
          .extracting(User::getUsername)
          .containsExactly("anonymous");
    }
  }

  @Test
  void doesNotBringKeysToLifeByANamespaceThatIsMadeAgain() {
    try (TestAccess fresh = new TestAccess()) {
      fresh.namespace("shop");
      String key =
          fresh.call(Call.APIKEYS_CREATE, key().setNamespaceScope("shop").build()).getKey();

      fresh.call(
          Call.NAMESPACES_DELETE, NamespacesDeleteRequest.newBuilder().setName("shop").build());
      fresh.namespace("shop");

      assertThat(fresh.data.book().keyByHash(KeyText.hash(key))).isNull();
    }
  }

  @Test
  void keepsANamespaceInWhichAQueueIsBeingMade() {
    try (TestAccess fresh = new TestAccess()) {
      fresh.namespace("shop");
      String key =
          fresh.call(Call.APIKEYS_CREATE, key().setNamespaceScope("shop").build()).getKey();
      fresh.usedNow.add("shop");

      assertThatThrownBy(() ->
              fresh.call(
                  Call.NAMESPACES_DELETE,
                  NamespacesDeleteRequest.newBuilder().setName("shop").build()))
          .hasMessage("namespace has queues; 'shop' has queues, delete queues first");

      assertThat(fresh.data.book().hasNamespace("shop")).isTrue();
      assertThat(fresh.data.book().keyByHash(KeyText.hash(key))).isNotNull();
    }
  }

  @Test
  void updatesWhatIsGivenAndKeepsTheRest() {
    try (TestAccess fresh = new TestAccess()) {
      Quota quota = Quota.newBuilder().setQueues(3).build();
      fresh.call(
          Call.NAMESPACES_CREATE, namespace("shop").setDescription("a").setQuota(quota).build());
      NamespaceInfo made = firstNamespace(fresh);

      fresh.call(Call.NAMESPACES_UPDATE, namespace("shop").setApiKeyTag("web").build());

      assertThat(firstNamespace(fresh))
          .isEqualTo(made.toBuilder().clearDescription().setApiKeyTag("web").build());
    }
  }

  private static NamespaceInfo firstNamespace(TestAccess access) {
    return access
        .call(Call.NAMESPACES_LIST, NamespacesListRequest.newBuilder().setPivot("a").build())
        .getItems(0);
  }

  @Test
  void listsPagesFromAPivotThatNeedNotExist() {
    assertThat(
            access
                .call(
                    Call.NAMESPACES_LIST,
                    NamespacesListRequest.newBuilder().setPivot("c").setLimit(1).build())
                .getItemsList())
        .extracting(NamespaceInfo::getName)
        .containsExactly("depot");
    assertThat(
            access
                .call(Call.NAMESPACES_LIST, NamespacesListRequest.newBuilder().setLimit(-1).build())
                .getItemsList())
        .isEmpty();
    assertThat(access.call(Call.ROLES_LIST, RolesListRequest.getDefaultInstance()).getItemsList())
        .extracting(io.querator.client.message.Role::getName)
        .containsExactly("Admin", "PublicViewer", "NamespaceOwner");
    assertThat(
            access
                .call(
                    Call.ROLEBINDINGS_LIST,
                    RoleBindingsListRequest.newBuilder()
                        .setNamespace("shop")
                        .setUserIdFilter("anonymous")
                        .build())
                .getItemsList())
        .hasSize(1);
  }
}
