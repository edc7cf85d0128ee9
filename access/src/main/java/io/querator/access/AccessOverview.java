package io.querator.access;

import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.AccessOverviewRequest;
import io.querator.client.message.AccessOverviewResponse;
import io.querator.client.message.NamespacesListRequest;
import io.querator.client.message.RoleBindingsListRequest;
import io.querator.client.message.RolesListRequest;
import io.querator.client.message.UsersListRequest;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// access.overview: the first page of each of the [AccessLists] that the caller may see.
final class AccessOverview {
  private AccessOverview() {}

  /// @param uses when keys were last used, by their ids
  static AccessOverviewResponse of(
      AccessOverviewRequest request, Supplier<Map<String, Instant>> uses, Asking asking) {
    int limit = request.getLimit();
    String namespace =
        request.getNamespace().isEmpty() ? Limits.SYSTEM_NAMESPACE : request.getNamespace();
    AccessOverviewResponse.Builder answer = AccessOverviewResponse.newBuilder();
    var keys = APIKeysListRequest.newBuilder().setLimit(limit).build();
    answer.addAllKeys(AccessLists.keys(keys, uses, asking).getItemsList());
    if (asking.rights().may(Permission.USER_LIST, Limits.SYSTEM_NAMESPACE)) {
      var users = UsersListRequest.newBuilder().setLimit(limit).build();
      answer.addAllUsers(AccessLists.users(users, asking).getItemsList());
    }
    if (asking.rights().may(Permission.NAMESPACE_LIST, Limits.SYSTEM_NAMESPACE)) {
      var namespaces = NamespacesListRequest.newBuilder().setLimit(limit).build();
      answer.addAllNamespaces(AccessLists.namespaces(namespaces, asking).getItemsList());
    }
    if (asking.rights().may(Permission.ROLE_LIST, namespace)) {
      if (!namespace.equals(Limits.SYSTEM_NAMESPACE)) {
        new TreeMap<>(StandardRoles.ALL)
            .values()
            .forEach(role -> answer.addRoles(AccessMessages.of(role)));
      }
      var roles = RolesListRequest.newBuilder().setNamespace(namespace).setLimit(limit).build();
      answer.addAllRoles(AccessLists.roles(roles, asking).getItemsList());
    }
    if (asking.rights().may(Permission.ROLEBINDING_LIST, namespace)) {
      var bindings =
          RoleBindingsListRequest.newBuilder().setNamespace(namespace).setLimit(limit).build();
      answer.addAllBindings(AccessLists.bindings(bindings, asking).getItemsList());
    }
    return answer.build();
  }
}
