package io.querator.access;

import static java.util.Objects.requireNonNull;

import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.User;
import io.querator.client.Limits;
import io.querator.client.Permission;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a caller may do: what the key in use is good for, and what its user is given by roles. Both
/// must allow it. Follows the book, so that a role that is taken away counts no more.
///
/// `_system` as the namespace of a binding stands for all namespaces.
public final class Rights {
  /// Of a key in the settings, and of other nodes.
  public static final Rights UNLIMITED = new Rights(new AccessBook(), null, "", true, false);

  private final AccessBook book;
  private final @Nullable ApiKey key;

  /// Empty: the key has rights of its own.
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

  /// Of who shows no key.
  public static Rights anonymous(AccessBook book) {
    return new Rights(book, null, User.ANONYMOUS.id(), false, false);
  }

  /// @param scopedReachSystem whether a key that is scoped to a namespace works in `_system`, too
  public static Rights of(AccessBook book, ApiKey key, boolean scopedReachSystem) {
    return new Rights(book, key, key.userId(), false, scopedReachSystem);
  }

  /// The key in use; null if there is none, or it is one of the settings.
  public @Nullable ApiKey key() {
    return key;
  }

  /// Whose they are; null for a key that has rights of its own.
  public @Nullable User user() {
    return book.user(user);
  }

  /// Why the key in use is not good any more; null if it is.
  public @Nullable AccessRefusal invalidity(Instant now) {
    if (key == null) {
      return null;
    }
    if (book.keyByHash(key.hash()) == null) {
      return AccessRefusal.unknownKey();
    }
    return key.isExpiredAt(now) ? AccessRefusal.expiredKey() : null;
  }

  /// For what concerns no single queue. A key that is good for some queues only has none of that,
  /// but may list them.
  public boolean may(Permission permission, String namespace) {
    boolean ofAllQueues =
        key == null || key.queues().isEmpty() || permission == Permission.QUEUE_LIST;
    return ofAllQueues && isGiven(permission, namespace);
  }

  public boolean may(Permission permission, String namespace, String queue) {
    return isFor(queue) && isGiven(permission, namespace);
  }

  /// Whether the key in use is good for queues of that name.
  public boolean isFor(String queue) {
    return key == null || key.isFor(queue);
  }

  /// Whether there could be a queue of that name for which he has the permission. Without streams,
  /// since every call about a queue asks.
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

  /// Where he may have rights that he does not have everywhere.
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

  // As sets

  /// What he may do in a namespace, as far as it concerns the queues that the key is good for.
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

  /// What he may do in all namespaces, also in those to come.
  PermissionSet everywhere() {
    return key == null || key.scope().isEmpty() || scopedReachSystem
        ? in(Limits.SYSTEM_NAMESPACE)
        : PermissionSet.NONE;
  }

  /// Whether he has all these permissions himself where they are given: in `_system` they would
  /// count for all namespaces.
  boolean mayGive(PermissionSet permissions, String namespace) {
    PermissionSet own = namespace.equals(Limits.SYSTEM_NAMESPACE) ? everywhere() : in(namespace);
    return own.covers(permissions);
  }

  /// Whether a key that is to be made gives no more than he may do himself.
  boolean mayGive(ApiKey made) {
    if (unlimited) {
      return true;
    }
    Rights given = of(book, made, scopedReachSystem);
    return everywhere().covers(given.everywhere())
        && given.places().stream().allMatch(place -> in(place).covers(given.in(place)));
  }

  /// What he may do, by namespace; `*` stands for all.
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
