package io.querator.access;

import static io.querator.access.RequestChecks.checkGiven;
import static io.querator.access.RequestChecks.checkNameLength;
import static io.querator.access.RequestChecks.checkNoColon;
import static io.querator.access.RequestChecks.checkNoNul;
import static io.querator.access.RequestChecks.orSystem;

import io.querator.access.AccessRecord.Role;
import io.querator.client.Permission;
import io.querator.client.message.Reply;
import io.querator.client.message.RoleCreateRequest;
import io.querator.client.message.RoleCreateResponse;
import io.querator.client.message.RoleUpdateRequest;
import io.querator.client.message.RolesDeleteRequest;
import java.util.List;

/// The calls that change roles.
final class RoleCalls {
  private RoleCalls() {}

  static Decision<RoleCreateResponse> create(RoleCreateRequest request, Asking asking) {
    String namespace = request.getNamespace();
    String name = request.getName();
    PermissionSet permissions = check(namespace, name, request.getPermissionsList());
    asking.check(Permission.ROLE_CREATE, namespace);
    if (StandardRoles.named(name) != null) {
      throw isStandard(name);
    }
    if (!asking.book().hasNamespace(namespace)) {
      throw AccessRefusal.missing("namespace", namespace);
    }
    if (asking.book().role(namespace, name) != null) {
      throw AccessRefusal.invalid(
          "role already exists; '" + namespace + ":" + name + "' already exists");
    }
    asking.checkGives(asking.rights().mayGive(permissions, namespace), Permission.ROLE_CREATE);
    asking.checkRoom("role");
    Role role = new Role(asking.newId(), namespace, name, permissions, asking.now());
    return Decision.of(role, RoleCreateResponse.newBuilder().setId(role.id()).build());
  }

  static Decision<Reply> update(RoleUpdateRequest request, Asking asking) {
    String namespace = request.getNamespace();
    PermissionSet permissions = check(namespace, request.getName(), request.getPermissionsList());
    asking.check(Permission.ROLE_UPDATE, namespace);
    Role before = changeable(namespace, request.getName(), asking);
    asking.checkGives(asking.rights().mayGive(permissions, namespace), Permission.ROLE_UPDATE);
    return Decision.done(
        Edit.put(new Role(before.id(), namespace, before.name(), permissions, before.createdAt())));
  }

  static Decision<Reply> delete(RolesDeleteRequest request, Asking asking) {
    String namespace = orSystem(request.getNamespace());
    asking.check(Permission.ROLE_DELETE, namespace);
    Role role = changeable(namespace, request.getName(), asking);
    boolean bound =
        asking.book().bindings().values().stream()
            .anyMatch(binding -> binding.roleId().equals(role.id()));
    if (bound) {
      throw AccessRefusal.invalid(
          "role has active bindings; '"
              + role.name()
              + "' has active bindings, delete bindings first");
    }
    return Decision.done(Edit.remove(role));
  }

  private static PermissionSet check(String namespace, String name, List<String> permissions) {
    checkGiven("namespace", namespace);
    checkGiven("name", name);
    checkNameLength("name", name);
    checkNoColon("name", name);
    checkNoNul("name", name);
    return RequestChecks.permissions(permissions, false);
  }

  private static Role changeable(String namespace, String name, Asking asking) {
    Role role = existing(namespace, name, asking);
    if (StandardRoles.isStandard(role)) {
      throw isStandard(name);
    }
    return role;
  }

  /// Returns a custom or standard role, and throws [AccessRefusal] if it does not exist.
  static Role existing(String namespace, String name, Asking asking) {
    Role role = asking.book().role(namespace, name);
    if (role == null) {
      throw AccessRefusal.missing("role", namespace + ":" + name);
    }
    return role;
  }

  private static AccessRefusal isStandard(String name) {
    return AccessRefusal.invalid(
        "cannot modify or delete standard role; '" + name + "' is a standard role");
  }
}
