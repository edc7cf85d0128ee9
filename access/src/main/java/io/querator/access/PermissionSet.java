package io.querator.access;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.querator.client.Permission;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An immutable set of permissions. The wildcard `*` includes those that later versions add.
public final class PermissionSet {
  /// Stands for every permission.
  static final String EVERYTHING = "*";

  /// Stands for all permissions on queues.
  static final String ALL_OF_QUEUES = "queue.*";

  static final PermissionSet NONE = of(List.of());
  static final PermissionSet ALL = of(List.of(EVERYTHING));

  private final List<String> texts;
  private final Set<Permission> some;
  private final boolean all;

  private PermissionSet(List<String> texts, Set<Permission> some, boolean all) {
    this.texts = texts;
    this.some = some;
    this.all = all;
  }

  /// @param texts permission names or wildcards. Names that this version does not know grant
  ///   nothing
  @JsonCreator
  static PermissionSet of(Collection<String> texts) {
    Set<Permission> some = EnumSet.noneOf(Permission.class);
    for (String text : texts) {
      if (text.equals(ALL_OF_QUEUES)) {
        some.addAll(ofQueues());
      }
      Permission.of(text).ifPresent(some::add);
    }
    if (some.contains(Permission.QUEUE_CLEAR)) {
      some.add(Permission.QUEUE_CANCEL);
    }
    if (some.contains(Permission.QUEUE_STATS)) {
      some.add(Permission.QUEUE_BACKLOG);
    }
    return new PermissionSet(List.copyOf(texts), some, texts.contains(EVERYTHING));
  }

  private static PermissionSet of(Set<Permission> some) {
    return new PermissionSet(some.stream().map(Permission::text).toList(), some, false);
  }

  /// Returns the permissions on single queues. A rebalance moves the queues of all namespaces.
  private static Set<Permission> ofQueues() {
    return Stream.of(Permission.values())
        .filter(one -> one.text().startsWith("queue.") && one != Permission.QUEUE_REBALANCE)
        .collect(Collectors.toSet());
  }

  /// Returns the names and wildcards as they were specified.
  @JsonValue
  public List<String> texts() {
    return texts;
  }

  /// Returns the names of the included permissions that this version knows, expanding wildcards.
  List<String> names() {
    return Stream.of(Permission.values()).filter(this::has).map(Permission::text).toList();
  }

  /// Whether no names were specified. A set that has only unknown names is not empty.
  boolean isEmpty() {
    return texts.isEmpty();
  }

  boolean has(Permission permission) {
    return all || some.contains(permission);
  }

  /// Whether this set includes every permission of `other`.
  boolean covers(PermissionSet other) {
    return all || !other.all && some.containsAll(other.some);
  }

  /// Returns the intersection.
  PermissionSet and(PermissionSet other) {
    if (all) {
      return other;
    }
    if (other.all) {
      return this;
    }
    Set<Permission> both = EnumSet.copyOf(some);
    both.retainAll(other.some);
    return of(both);
  }

  /// Returns the union.
  PermissionSet or(PermissionSet other) {
    if (all || other.some.isEmpty() && !other.all) {
      return this;
    }
    if (other.all || some.isEmpty()) {
      return other;
    }
    Set<Permission> either = EnumSet.copyOf(some);
    either.addAll(other.some);
    return of(either);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PermissionSet set && texts.equals(set.texts);
  }

  @Override
  public int hashCode() {
    return texts.hashCode();
  }

  @Override
  public String toString() {
    return texts.toString();
  }
}
