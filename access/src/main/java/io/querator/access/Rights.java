package io.querator.access;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.User;
import io.querator.client.Limits;
import io.querator.client.Permission;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.state.cancel.CancelScope;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A caller's effective permissions. Both the API key and the roles of its user must allow an
/// action. Each check reads the current [AccessBook], so revoking a role takes effect immediately.
///
/// A binding in `_system` applies to all namespaces.
public final class Rights {
  /// The rights of other nodes, and of a key that is configured in the settings.
  public static final Rights UNLIMITED = new Rights(new AccessBook(), null, "", true, false);

  private final AccessBook book;
  private final @Nullable ApiKey key;

  /// The user's id, or empty for a standalone key with its own permissions.
  private final String user;

  private final boolean unlimited;

  /// Whether a key that is scoped to a namespace works in `_system`, too.
  private final boolean scopedReachSystem;

  private Rights(
      AccessBook book,
      @Nullable ApiKey key,
      String user,
      boolean unlimited,
      boolean scopedReachSystem) {
    this.book = requireNonNull(book, "book");
    this.key = key;
    this.user = requireNonNull(user, "user");
    this.unlimited = unlimited;
    this.scopedReachSystem = scopedReachSystem;
  }

  /// Returns the rights of a caller without a key.
  public static Rights anonymous(AccessBook book) {
    return new Rights(book, null, User.ANONYMOUS.id(), false, false);
  }

  /// @param scopedReachSystem whether a key that is scoped to a namespace works in `_system`, too
  public static Rights of(AccessBook book, ApiKey key, boolean scopedReachSystem) {
    return new Rights(book, key, key.userId(), false, scopedReachSystem);
  }

  /// Returns the caller's key, or null if there is none or it is configured in the settings.
  public @Nullable ApiKey key() {
    return key;
  }

  /// Returns the caller's user, or null for a standalone key.
  public @Nullable User user() {
    return book.user(user);
  }

  /// Returns an error if the caller's key has been deleted or has expired, and null otherwise.
  public @Nullable AccessRefusal invalidity(Instant now) {
    if (key == null) {
      return null;
    }
    if (book.keyByHash(key.hash()) == null) {
      return AccessRefusal.unknownKey();
    }
    return key.isExpiredAt(now) ? AccessRefusal.expiredKey() : null;
  }

  /// Checks a permission for an action that is not about one queue. A key that is restricted to
  /// certain queues is denied all such actions except listing queues.
  public boolean may(Permission permission, String namespace) {
    boolean ofAllQueues =
        key == null || key.queues().isEmpty() || permission == Permission.QUEUE_LIST;
    return ofAllQueues && isGiven(permission, namespace);
  }

  public boolean may(Permission permission, String namespace, String queue) {
    return isFor(queue) && isGiven(permission, namespace);
  }

  /// Whether the queue patterns of the caller's key allow this name.
  public boolean isFor(String queue) {
    return key == null || key.isFor(queue);
  }

  /// Whether the caller would have the permission for a queue of this name in any namespace. It
  /// avoids streams because it runs for every call on a queue.
  public boolean maySomewhere(Permission permission, String queue) {
    if (!isFor(queue)) {
      return false;
    }
    if (isGiven(permission, Limits.SYSTEM_NAMESPACE)) {
      return true;
    }
    for (String place : places()) {
      if (isGiven(permission, place)) {
        return true;
      }
    }
    return false;
  }

  private boolean isGiven(Permission permission, String namespace) {
    if (unlimited) {
      return true;
    }
    if (key != null && !(reaches(key, namespace) && isGoodFor(key, permission))) {
      return false;
    }
    return user.isEmpty()
        || book.isGiven(user, namespace, permission)
        || book.isGiven(user, Limits.SYSTEM_NAMESPACE, permission);
  }

  private static boolean isGoodFor(ApiKey key, Permission permission) {
    return key.permissions().has(permission)
        || key.permissions().isEmpty() && !key.userId().isEmpty();
  }

  private boolean reaches(ApiKey key, String namespace) {
    return key.scope().isEmpty()
        || key.scope().equals(namespace)
        || scopedReachSystem && namespace.equals(Limits.SYSTEM_NAMESPACE);
  }

  /// Returns the namespaces in which the caller may have more than its global permissions.
  private Set<String> places() {
    Set<String> places = new TreeSet<>();
    for (Binding binding : book.bindingsOf(user)) {
      places.add(binding.namespace());
    }
    if (key != null && !key.scope().isEmpty()) {
      places.addAll(List.of(key.scope(), Limits.SYSTEM_NAMESPACE));
    }
    return places;
  }

  /// Returns the queues in which the caller may cancel, in a form that can be stored.
  public CancelScope cancelScope() {
    boolean everywhere =
        (key == null || key.scope().isEmpty())
            && isGiven(Permission.QUEUE_CANCEL, Limits.SYSTEM_NAMESPACE);
    return new CancelScope(
        everywhere,
        places().stream()
            .filter(place -> !everywhere && isGiven(Permission.QUEUE_CANCEL, place))
            .toList(),
        key == null ? List.of() : key.queues().stream().map(NamePattern::text).toList());
  }

  // Permission sets

  /// Returns the caller's permissions in a namespace, ignoring the key's queue patterns.
  PermissionSet in(String namespace) {
    if (unlimited) {
      return PermissionSet.ALL;
    }
    if (key != null && !reaches(key, namespace)) {
      return PermissionSet.NONE;
    }
    PermissionSet limits =
        key == null || key.permissions().isEmpty() && !user.isEmpty()
            ? PermissionSet.ALL
            : key.permissions();
    return user.isEmpty()
        ? limits
        : book.given(user, namespace).or(book.given(user, Limits.SYSTEM_NAMESPACE)).and(limits);
  }

  /// Returns the permissions that the caller has in all namespaces, including future ones.
  PermissionSet everywhere() {
    return key == null || key.scope().isEmpty() || scopedReachSystem
        ? in(Limits.SYSTEM_NAMESPACE)
        : PermissionSet.NONE;
  }

  /// Whether the caller has all these permissions in the namespace where it wants to grant them. A
  /// grant in `_system` applies to all namespaces, so the caller must have them everywhere.
  boolean mayGive(PermissionSet permissions, String namespace) {
    PermissionSet own = namespace.equals(Limits.SYSTEM_NAMESPACE) ? everywhere() : in(namespace);
    return own.covers(permissions);
  }

  /// Whether a new key would have only permissions that the caller has too.
  boolean mayGive(ApiKey made) {
    if (unlimited) {
      return true;
    }
    Rights given = of(book, made, scopedReachSystem);
    return everywhere().covers(given.everywhere())
        && given.places().stream().allMatch(place -> in(place).covers(given.in(place)));
  }

  /// Returns the caller's permissions by namespace, where `*` means all namespaces.
  public Map<String, PermissionSet> grants() {
    Map<String, PermissionSet> grants = new TreeMap<>();
    boolean scoped = key != null && !key.scope().isEmpty();
    PermissionSet everywhere = scoped ? PermissionSet.NONE : everywhere();
    grants.put(PermissionSet.EVERYTHING, everywhere);
    for (String place : places()) {
      PermissionSet there = in(place);
      if (!everywhere.covers(there)) {
        grants.put(place, there);
      }
    }
    grants.values().removeIf(permissions -> permissions.equals(PermissionSet.NONE));
    return grants;
  }
}
