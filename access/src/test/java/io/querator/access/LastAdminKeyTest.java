package io.querator.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.access.Asking.Who;
import io.querator.client.Call;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.RoleBindingDeleteRequest;
import io.querator.client.message.UsersDeleteRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LastAdminKeyTest {
  private static final String SYSTEM = "_system";

  @AutoClose private final TestAccess access = new TestAccess();

  private static APIKeyCreateRequest.Builder everything() {
    return APIKeyCreateRequest.newBuilder().addPermissions("*");
  }

  private static APIKeysDeleteRequest.Builder deletion(Who who) {
    return APIKeysDeleteRequest.newBuilder().setId(requireNonNull(who.rights().key()).id());
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(AccessRefusal.class)
        .hasMessageContaining("last admin key");
  }

  @Test
  void deletesTheLastAdminKeyOnlyByForce() {
    Who first = access.key(everything());
    Who last = access.key(everything());
    access.namespace("shop");
    access.key(everything().addQueues("orders"));
    access.key(everything().setNamespaceScope("shop"));
    access.call(Call.APIKEYS_DELETE, deletion(first).build(), last);

    assertRefused(() -> access.call(Call.APIKEYS_DELETE, deletion(last).build(), last));
    access.call(Call.APIKEYS_DELETE, deletion(last).setForce(true).build(), last);

    assertThat(access.data.book().keys()).hasSize(2);
  }

  @Test
  void letsAConfiguredKeyDeleteTheLastStoredOne() {
    access.call(Call.APIKEYS_DELETE, deletion(access.key(everything())).build());

    assertThat(access.data.book().keys()).isEmpty();
  }

  @Test
  void protectsTheUserAndTheRoleOfTheLastAdminKey() {
    String user = access.user("ada");
    access.bind(user, SYSTEM, "Admin");
    access.bind(user, SYSTEM, "PublicViewer");
    Who ada = access.key(APIKeyCreateRequest.newBuilder().setUserId(user));
    var role = RoleBindingDeleteRequest.newBuilder().setUserId(user);
    var deletion = UsersDeleteRequest.newBuilder().setId(user);

    access.call(Call.ROLEBINDINGS_DELETE, role.setRoleName("PublicViewer").build(), ada);
    assertRefused(
        () -> access.call(Call.ROLEBINDINGS_DELETE, role.setRoleName("Admin").build(), ada));
    assertRefused(() -> access.call(Call.USERS_DELETE, deletion.build(), ada));
    access.call(Call.USERS_DELETE, deletion.setForce(true).build(), ada);

    assertThat(access.data.book().keys()).isEmpty();
  }
}
