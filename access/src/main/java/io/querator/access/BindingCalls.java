package io.querator.access;

import static io.querator.access.RequestChecks.checkGiven;
import static io.querator.access.RequestChecks.checkNoColon;
import static io.querator.access.RequestChecks.orSystem;

import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.Role;
import io.querator.client.Permission;
import io.querator.client.message.Reply;
import io.querator.client.message.RoleBindingCreateRequest;
import io.querator.client.message.RoleBindingCreateResponse;
import io.querator.client.message.RoleBindingDeleteRequest;

/// The calls that bind roles to users.
final class BindingCalls {
  private BindingCalls() {}

  static Decision<RoleBindingCreateResponse> create(
      RoleBindingCreateRequest request, Asking asking) {
    String namespace = request.getNamespace();
    String user = request.getUserId();
    checkGiven("namespace", namespace);
    checkGiven("role_name", request.getRoleName());
    checkGiven("user_id", user);
    checkNoColon("user_id", user);
    asking.check(Permission.ROLEBINDING_CREATE, namespace);
    Role role = RoleCalls.existing(namespace, request.getRoleName(), asking);
    if (asking.book().user(user) == null) {
      throw AccessRefusal.missing("user", user);
    }
    if (asking.book().binding(user, namespace, role.id()) != null) {
      throw AccessRefusal.invalid(
          "role binding already exists; binding for user '%s' to role '%s' in namespace '%s' already exists"
              .formatted(user, role.id(), namespace));
    }
    asking.checkGives(
        asking.rights().mayGive(role.permissions(), namespace), Permission.ROLEBINDING_CREATE);
    asking.checkRoom("role binding");
    Binding binding = new Binding(asking.newId(), namespace, user, role.id(), asking.now());
    return Decision.of(binding, RoleBindingCreateResponse.newBuilder().setId(binding.id()).build());
  }

  static Decision<Reply> delete(RoleBindingDeleteRequest request, Asking asking) {
    String namespace = orSystem(request.getNamespace());
    String user = request.getUserId();
    checkNoColon("user_id", user);
    asking.check(Permission.ROLEBINDING_DELETE, namespace);
    Role role = RoleCalls.existing(namespace, request.getRoleName(), asking);
    Binding binding = asking.book().binding(user, namespace, role.id());
    if (binding == null) {
      throw AccessRefusal.missing("role binding", namespace + ":" + user + ":" + role.id());
    }
    return LastAdminKey.protect(Decision.done(Edit.remove(binding)), request.getForce(), asking);
  }
}
