package io.querator.access;

import static io.querator.client.Permission.APIKEY_CREATE;
import static io.querator.client.Permission.CLUSTER_UPDATE;
import static io.querator.client.Permission.QUEUE_LIST;
import static io.querator.client.Permission.QUEUE_PRODUCE;
import static io.querator.client.Permission.QUEUE_STATS;
import static io.querator.client.Permission.ROLEBINDING_CREATE;
import static io.querator.client.Permission.ROLE_CREATE;
import static io.querator.client.Permission.ROLE_UPDATE;
import static io.querator.client.Permission.SYSTEM_HEALTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.querator.access.Asking.Who;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.RoleBindingDeleteRequest;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.RoleUpdateRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What keys, users and roles allow, and that nobody gets more by what he may give.
class RightsTest {
  private static final String SYSTEM = "_system";

  private final TestAccess access = new TestAccess();

  @BeforeEach
  void namespaces() {
    access.namespace("shop");
    access.namespace("bank");
  }

  @AfterEach
  void close() {
    access.close();
  }

  private static APIKeyCreateRequest.Builder key() {
    return APIKeyCreateRequest.newBuilder();
  }

  @Test
  void aSmallKeyIsGoodForItsQueuesAndPermissionsOnly() {
    Rights rights =
        access.key(key().addQueues("orders-*").addPermissions("queue.produce")).rights();

    assertThat(rights.may(QUEUE_PRODUCE, SYSTEM, "orders-eu")).isTrue();
    assertThat(rights.may(QUEUE_PRODUCE, "shop", "orders-eu")).isTrue();
    assertThat(rights.may(QUEUE_PRODUCE, SYSTEM, "payments")).isFalse();
    assertThat(rights.may(QUEUE_STATS, SYSTEM, "orders-eu")).isFalse();
    assertThat(rights.may(QUEUE_PRODUCE, SYSTEM)).isFalse();
    assertThat(rights.maySomewhere(QUEUE_PRODUCE, "orders-us")).isTrue();
    assertThat(rights.maySomewhere(QUEUE_PRODUCE, "payments")).isFalse();
    assertThat(rights.grants()).isEqualTo(Map.of("*", PermissionSet.of(List.of("queue.produce"))));
  }

  @Test
  void aKeyForSomeQueuesListsThemButReachesNothingElse() {
    Rights rights = access.key(key().addQueues("orders-*").addPermissions("*")).rights();

    assertThat(rights.may(QUEUE_LIST, SYSTEM)).isTrue();
    assertThat(rights.may(APIKEY_CREATE, SYSTEM)).isFalse();
    assertThat(rights.may(CLUSTER_UPDATE, SYSTEM)).isFalse();
  }

  @Test
  void aUserMayDoWhatHisRolesSayWhereTheyAreBound() {
    String user = access.user("ada");
    access.give(user, "shop", QUEUE_PRODUCE);
    Rights rights = access.key(key().setUserId(user)).rights();

    assertThat(rights.may(QUEUE_PRODUCE, "shop", "q")).isTrue();
    assertThat(rights.may(QUEUE_PRODUCE, "bank", "q")).isFalse();
    assertThat(rights.may(QUEUE_PRODUCE, SYSTEM, "q")).isFalse();
    assertThat(rights.maySomewhere(QUEUE_PRODUCE, "q")).isTrue();
    assertThat(rights.maySomewhere(QUEUE_STATS, "q")).isFalse();

    access.give(user, SYSTEM, QUEUE_STATS);

    assertThat(rights.may(QUEUE_STATS, "bank", "q")).isTrue();
    assertThat(rights.grants())
        .isEqualTo(
            Map.of(
                "*", PermissionSet.of(List.of("queue.stats", "queue.backlog")),
                "shop",
                    PermissionSet.of(List.of("queue.produce", "queue.stats", "queue.backlog"))));
  }

  @Test
  void theLimitsOfAKeyHoldForItsUserToo() {
    String user = access.user("ada");
    access.bind(user, SYSTEM, "Admin");
    Rights limited =
        access
            .key(key().setUserId(user).setNamespaceScope("shop").addPermissions("queue.*"))
            .rights();

    assertThat(limited.may(QUEUE_PRODUCE, "shop", "q")).isTrue();
    assertThat(limited.may(QUEUE_PRODUCE, SYSTEM, "q")).isFalse();
    assertThat(limited.may(ROLE_CREATE, "shop")).isFalse();
    assertThat(limited.grants()).isEqualTo(Map.of("shop", PermissionSet.of(List.of("queue.*"))));
  }

  @Test
  void aScopedKeyReachesTheSystemIfTheSettingSaysSo() {
    String user = access.user("ada");
    access.bind(user, SYSTEM, "Admin");
    Rights scoped = access.key(key().setUserId(user).setNamespaceScope("shop")).rights();
    Rights reaching =
        Rights.of(access.data.book(), java.util.Objects.requireNonNull(scoped.key()), true);

    assertThat(scoped.may(APIKEY_CREATE, SYSTEM)).isFalse();
    assertThat(reaching.may(APIKEY_CREATE, SYSTEM)).isTrue();
    assertThat(reaching.may(QUEUE_PRODUCE, "bank", "q")).isFalse();
  }

  @Test
  void whoShowsNoKeyMayDoNothingUntilARoleIsBound() {
    Rights anonymous = Rights.anonymous(access.data.book());

    assertThat(anonymous.may(SYSTEM_HEALTH, SYSTEM)).isFalse();

    access.bind("anonymous", SYSTEM, "PublicViewer");

    assertThat(anonymous.may(SYSTEM_HEALTH, SYSTEM)).isTrue();
    assertThat(anonymous.may(QUEUE_STATS, SYSTEM, "q")).isFalse();
  }

  // Nobody gives away more than he has

  private <Q extends Message> void assertDenied(Who who, Call<Q, ?> call, Q request) {
    assertThatThrownBy(() -> access.call(call, request, who))
        .isInstanceOfSatisfying(
            AccessRefusal.class,
            refusal -> assertThat(refusal.code().code()).as(refusal.text()).isEqualTo(403));
  }

  @Test
  void theOwnerOfANamespaceGetsNoMore() {
    String owner = access.user("owner");
    String other = access.user("other");
    access.bind(owner, "shop", "NamespaceOwner");
    Who who = access.key(key().setUserId(owner));
    RoleCreateRequest role =
        RoleCreateRequest.newBuilder()
            .setNamespace("shop")
            .setName("clerk")
            .addPermissions("queue.produce")
            .build();

    assertThat(access.call(Call.ROLES_CREATE, role, who).getId()).isNotEmpty();
    assertThat(
            access
                .call(Call.ROLEBINDINGS_CREATE, TestAccess.binding(other, "shop", "clerk"), who)
                .getId())
        .isNotEmpty();
    assertDenied(
        who,
        Call.ROLES_CREATE,
        role.toBuilder().setName("maker").addPermissions("apikey.create").build());
    assertDenied(
        who,
        Call.ROLES_UPDATE,
        RoleUpdateRequest.newBuilder()
            .setNamespace("shop")
            .setName("clerk")
            .addPermissions("cluster.update")
            .build());
    assertDenied(who, Call.ROLES_CREATE, role.toBuilder().setNamespace("bank").build());
    assertDenied(who, Call.ROLEBINDINGS_CREATE, TestAccess.binding(owner, "shop", "Admin"));
    assertDenied(
        who, Call.ROLEBINDINGS_CREATE, TestAccess.binding(owner, SYSTEM, "NamespaceOwner"));
    assertDenied(who, Call.APIKEYS_CREATE, key().addPermissions("queue.produce").build());
  }

  @Test
  void aKeyMakesNoKeyThatMayDoMore() {
    String admin = access.user("admin");
    access.bind(admin, SYSTEM, "Admin");
    Who maker = access.key(key().addPermissions("apikey.create").addPermissions("queue.produce"));

    assertThat(
            access
                .call(Call.APIKEYS_CREATE, key().addPermissions("queue.produce").build(), maker)
                .getKey())
        .startsWith("qtr-live-");
    assertDenied(maker, Call.APIKEYS_CREATE, key().addPermissions("queue.lease").build());
    assertDenied(maker, Call.APIKEYS_CREATE, key().addPermissions("*").build());
    assertDenied(maker, Call.APIKEYS_CREATE, key().setUserId(admin).build());
    assertDenied(
        maker, Call.APIKEYS_CREATE, key().setUserId(admin).setNamespaceScope("shop").build());
  }

  @Test
  void aKeyThatIsScopedToTheSystemGivesNothingElsewhere() {
    String admin = access.user("admin");
    access.bind(admin, SYSTEM, "Admin");
    Who scoped = access.key(key().setUserId(admin).setNamespaceScope(SYSTEM));

    assertThat(
            access
                .call(
                    Call.APIKEYS_CREATE,
                    key().setNamespaceScope(SYSTEM).addPermissions("queue.produce").build(),
                    scoped)
                .getKey())
        .isNotEmpty();
    assertDenied(scoped, Call.APIKEYS_CREATE, key().addPermissions("queue.produce").build());
    assertDenied(scoped, Call.APIKEYS_CREATE, key().setUserId(admin).build());
    assertDenied(
        scoped, Call.ROLEBINDINGS_CREATE, TestAccess.binding("anonymous", SYSTEM, "Admin"));
  }

  @Test
  void allPermissionsOfTodayAreNotThoseOfLaterVersions() {
    String user = access.user("ada");
    access.give(user, SYSTEM, Permission.values());
    Who who = access.key(key().setUserId(user));

    assertDenied(who, Call.ROLEBINDINGS_CREATE, TestAccess.binding(user, SYSTEM, "Admin"));
    assertThat(who.rights().may(ROLEBINDING_CREATE, SYSTEM)).isTrue();
    assertThat(who.rights().may(ROLE_UPDATE, "shop")).isTrue();
  }

  @Test
  void aRoleThatIsTakenAwayCountsNoMore() {
    String user = access.user("ada");
    access.bind(user, "shop", "NamespaceOwner");
    Who who = access.key(key().setUserId(user));

    access.call(
        Call.ROLEBINDINGS_DELETE,
        RoleBindingDeleteRequest.newBuilder()
            .setNamespace("shop")
            .setRoleName("NamespaceOwner")
            .setUserId(user)
            .build());

    assertThat(who.rights().may(QUEUE_PRODUCE, "shop", "q")).isFalse();
  }
}
