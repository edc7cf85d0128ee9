package io.querator.access;

import static io.querator.access.RequestChecks.orSystem;

import io.querator.access.AccessRecord.Namespace;
import io.querator.access.AccessRecord.User;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.client.message.APIKeysListRequest;
import io.querator.client.message.APIKeysListResponse;
import io.querator.client.message.NamespacesListRequest;
import io.querator.client.message.NamespacesListResponse;
import io.querator.client.message.RoleBindingsListRequest;
import io.querator.client.message.RoleBindingsListResponse;
import io.querator.client.message.RolesListRequest;
import io.querator.client.message.RolesListResponse;
import io.querator.client.message.UsersListRequest;
import io.querator.client.message.UsersListResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The paginated calls that list access records.
final class AccessLists {
  private AccessLists() {}

  static NamespacesListResponse namespaces(NamespacesListRequest request, Asking asking) {
    asking.check(Permission.NAMESPACE_LIST, Limits.SYSTEM_NAMESPACE);
    NamespacesListResponse.Builder answer = NamespacesListResponse.newBuilder();
    boolean shown = asking.keys() && Namespace.SYSTEM.id().compareTo(request.getPivot()) >= 0;
    Stream.concat(
            from(asking.book().namespaces(), request.getPivot()),
            shown ? Stream.of(Namespace.SYSTEM) : Stream.empty())
        .sorted(Comparator.comparing(Namespace::id))
        .limit(limit(request.getLimit()))
        .forEach(namespace -> answer.addItems(AccessMessages.of(namespace)));
    return answer.build();
  }

  static UsersListResponse users(UsersListRequest request, Asking asking) {
    asking.check(Permission.USER_LIST, Limits.SYSTEM_NAMESPACE);
    UsersListResponse.Builder answer = UsersListResponse.newBuilder();
    boolean shown = asking.keys() && User.ANONYMOUS.id().compareTo(request.getPivot()) >= 0;
    Stream.concat(
            from(asking.book().users(), request.getPivot()),
            shown ? Stream.of(User.ANONYMOUS) : Stream.empty())
        .limit(limit(request.getLimit()))
        .forEach(user -> answer.addItems(AccessMessages.of(user)));
    return answer.build();
  }

  /// @param uses when keys were last used, by their ids
  static APIKeysListResponse keys(
      APIKeysListRequest request, Supplier<Map<String, Instant>> uses, Asking asking) {
    asking.check(Permission.APIKEY_LIST, Limits.SYSTEM_NAMESPACE);
    Map<String, Instant> lastUses = uses.get();
    APIKeysListResponse.Builder answer = APIKeysListResponse.newBuilder();
    String user = request.getUserId();
    from(asking.book().keys(), request.getPivot())
        .filter(key -> user.isEmpty() || key.userId().equals(user))
        .limit(limit(request.getLimit()))
        .forEach(key -> answer.addItems(AccessMessages.of(key, lastUses.get(key.id()))));
    return answer.build();
  }

  static RolesListResponse roles(RolesListRequest request, Asking asking) {
    String namespace = orSystem(request.getNamespace());
    asking.check(Permission.ROLE_LIST, namespace);
    NavigableMap<String, AccessRecord.Role> standard =
        new TreeMap<>(namespace.equals(Limits.SYSTEM_NAMESPACE) ? StandardRoles.ALL : Map.of());
    RolesListResponse.Builder answer = RolesListResponse.newBuilder();
    Stream.concat(
            from(standard, request.getPivot()),
            from(asking.book().roles(), request.getPivot())
                .filter(role -> role.namespace().equals(namespace)))
        .limit(limit(request.getLimit()))
        .forEach(role -> answer.addItems(AccessMessages.of(role)));
    return answer.build();
  }

  static RoleBindingsListResponse bindings(RoleBindingsListRequest request, Asking asking) {
    String namespace = orSystem(request.getNamespace());
    asking.check(Permission.ROLEBINDING_LIST, namespace);
    String user = request.getUserIdFilter();
    RoleBindingsListResponse.Builder answer = RoleBindingsListResponse.newBuilder();
    from(asking.book().bindings(), request.getPivot())
        .filter(binding -> binding.namespace().equals(namespace))
        .filter(binding -> user.isEmpty() || binding.userId().equals(user))
        .limit(limit(request.getLimit()))
        .forEach(binding -> answer.addItems(AccessMessages.of(binding)));
    return answer.build();
  }

  private static <R> Stream<R> from(NavigableMap<String, R> all, String pivot) {
    return all.tailMap(pivot, true).values().stream();
  }

  private static int limit(int given) {
    return given == 0 ? Limits.LIST_LIMIT_DEFAULT : Math.max(0, given);
  }
}
