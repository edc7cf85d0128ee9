package io.querator.access;

import io.querator.access.AccessRecord.Role;
import io.querator.client.Limits;
import io.querator.client.Permission;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The built-in roles. They belong to `_system`, can be bound in any namespace, and never change.
final class StandardRoles {
  /// Has all permissions, including those that later versions add.
  static final Role ADMIN = role("000000000000000000000Admin0", "Admin", PermissionSet.ALL);

  static final Role NAMESPACE_OWNER =
      role(
          "000000000000NamespaceOwner0",
          "NamespaceOwner",
          of("queue.", "role.", "rolebinding.", "system."));

  static final Role PUBLIC_VIEWER =
      role("00000000000000PublicViewer0", "PublicViewer", of("system."));

  /// Keyed by role id.
  static final Map<String, Role> ALL = new TreeMap<>();

  static {
    Stream.of(ADMIN, NAMESPACE_OWNER, PUBLIC_VIEWER).forEach(role -> ALL.put(role.id(), role));
  }

  private StandardRoles() {}

  static @Nullable Role named(String name) {
    return ALL.values().stream().filter(role -> role.name().equals(name)).findFirst().orElse(null);
  }

  static boolean isStandard(Role role) {
    return ALL.containsKey(role.id());
  }

  private static Role role(String id, String name, PermissionSet permissions) {
    return new Role(id, Limits.SYSTEM_NAMESPACE, name, permissions, Instant.EPOCH);
  }

  private static PermissionSet of(String... beginnings) {
    List<String> texts =
        Stream.of(Permission.values())
            .filter(permission -> permission != Permission.QUEUE_REBALANCE)
            .map(Permission::text)
            .filter(text -> Stream.of(beginnings).anyMatch(text::startsWith))
            .toList();
    return PermissionSet.of(texts);
  }
}
