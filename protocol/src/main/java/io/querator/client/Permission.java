package io.querator.client;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// An action that a caller can be allowed to perform. Roles and API keys refer to it by [#text()].
public enum Permission {
  QUEUE_CREATE("queue.create"),
  QUEUE_DELETE("queue.delete"),
  QUEUE_UPDATE("queue.update"),
  QUEUE_LIST("queue.list"),
  QUEUE_PRODUCE("queue.produce"),
  QUEUE_LEASE("queue.lease"),
  QUEUE_COMPLETE("queue.complete"),
  QUEUE_RETRY("queue.retry"),
  QUEUE_STATS("queue.stats"),
  QUEUE_CLEAR("queue.clear"),
  NAMESPACE_CREATE("namespace.create"),
  NAMESPACE_UPDATE("namespace.update"),
  NAMESPACE_DELETE("namespace.delete"),
  NAMESPACE_LIST("namespace.list"),
  ROLE_CREATE("role.create"),
  ROLE_UPDATE("role.update"),
  ROLE_DELETE("role.delete"),
  ROLE_LIST("role.list"),
  USER_CREATE("user.create"),
  USER_DELETE("user.delete"),
  USER_LIST("user.list"),
  APIKEY_CREATE("apikey.create"),
  APIKEY_DELETE("apikey.delete"),
  APIKEY_LIST("apikey.list"),
  ROLEBINDING_CREATE("rolebinding.create"),
  ROLEBINDING_DELETE("rolebinding.delete"),
  ROLEBINDING_LIST("rolebinding.list"),
  SYSTEM_HEALTH("system.health"),
  SYSTEM_METRICS("system.metrics"),
  CLUSTER_UPDATE("cluster.update"),
  /// [#QUEUE_CLEAR] includes this permission.
  QUEUE_CANCEL("queue.cancel"),
  QUEUE_SIGNAL("queue.signal"),
  /// [#QUEUE_STATS] includes this permission.
  QUEUE_BACKLOG("queue.backlog"),
  /// This concerns the whole cluster, so the wildcard `queue.*` does not include it.
  QUEUE_REBALANCE("queue.rebalance"),
  BACKEND_LIST("backend.list"),
  BACKEND_UPDATE("backend.update");

  private static final Map<String, Permission> BY_TEXT =
      Arrays.stream(values())
          .collect(Collectors.toUnmodifiableMap(Permission::text, Function.identity()));

  private final String text;

  Permission(String text) {
    this.text = requireNonNull(text, "text");
  }

  /// Returns the name that requests and responses use, such as `queue.produce`.
  public String text() {
    return text;
  }

  /// Returns the permission that has this name, or empty if this version does not know it.
  public static Optional<Permission> of(String text) {
    return Optional.ofNullable(BY_TEXT.get(text));
  }
}
