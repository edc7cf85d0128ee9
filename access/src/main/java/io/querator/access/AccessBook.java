package io.querator.access;

import io.querator.access.AccessRecord.Affinity;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.FirstStart;
import io.querator.access.AccessRecord.Namespace;
import io.querator.access.AccessRecord.Quota;
import io.querator.access.AccessRecord.Role;
import io.querator.access.AccessRecord.User;
import io.querator.client.Limits;
import io.querator.client.Permission;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This node's in-memory copy of all access records.
///
/// Any thread may read it, but only [AccessHistory] changes it.
public final class AccessBook {
  private static final int DELETED_KEYS_MAX = 10_000;

  private final NavigableMap<String, Namespace> namespaces = new ConcurrentSkipListMap<>();
  private final NavigableMap<String, User> users = new ConcurrentSkipListMap<>();
  private final NavigableMap<String, ApiKey> keys = new ConcurrentSkipListMap<>();
  private final NavigableMap<String, Role> roles = new ConcurrentSkipListMap<>();
  private final NavigableMap<String, Binding> bindings = new ConcurrentSkipListMap<>();

  private final NavigableMap<String, FirstStart> starts = new ConcurrentSkipListMap<>();

  private final ConcurrentMap<String, Double> affinities = new ConcurrentHashMap<>();

  private final ConcurrentMap<String, ApiKey> keysByHash = new ConcurrentHashMap<>();

  private final ConcurrentMap<String, ApiKey> keysByLocator = new ConcurrentHashMap<>();

  /// The locators of keys that were deleted recently.
  private final Set<String> deletedKeys = ConcurrentHashMap.newKeySet();

  /// Keyed by `<namespace>:<name>`. Neither part can contain a colon.
  private final ConcurrentMap<String, Role> rolesByName = new ConcurrentHashMap<>();

  /// Keyed by `<user>:<namespace>:<role>`.
  private final NavigableMap<String, Binding> bindingsByUser = new ConcurrentSkipListMap<>();

  public int size() {
    return Stream.of(namespaces, users, keys, roles, bindings).mapToInt(NavigableMap::size).sum();
  }

  /// Returns the record of the first start with authentication enabled, or null if there was none.
  public @Nullable FirstStart firstStart() {
    return starts.get(FirstStart.ID);
  }

  /// Returns the saved affinities by storage name.
  public Map<String, Double> affinities() {
    return Map.copyOf(affinities);
  }

  // Namespaces

  /// Returns the namespaces by name.
  NavigableMap<String, Namespace> namespaces() {
    return namespaces;
  }

  @Nullable Namespace namespace(String name) {
    return namespaces.get(name);
  }

  /// Returns the quotas by namespace name, omitting namespaces without limits.
  public Map<String, Quota> quotas() {
    return namespaces.values().stream()
        .filter(namespace -> !namespace.quota().equals(Quota.NONE))
        .collect(Collectors.toMap(Namespace::id, Namespace::quota));
  }

  /// Whether the namespace exists. `_system` always does.
  public boolean hasNamespace(String name) {
    return name.equals(Limits.SYSTEM_NAMESPACE) || namespaces.containsKey(name);
  }

  // Users and keys

  /// Returns the users by id, without [User#ANONYMOUS].
  NavigableMap<String, User> users() {
    return users;
  }

  @Nullable User user(String id) {
    return id.equals(User.ANONYMOUS.id()) ? User.ANONYMOUS : users.get(id);
  }

  /// Returns the API keys by id.
  NavigableMap<String, ApiKey> keys() {
    return keys;
  }

  /// @param hash see [KeyText#hash]
  public @Nullable ApiKey keyByHash(String hash) {
    return keysByHash.get(hash);
  }

  /// @param locator see [KeyText#locator]
  public @Nullable ApiKey keyByLocator(String locator) {
    return keysByLocator.get(locator);
  }

  /// Whether a key is known to have been deleted, in which case no database lookup is needed.
  public boolean isDeletedKey(String hash) {
    return isDeletedLocator(KeyText.locator(hash));
  }

  /// Like [#isDeletedKey], for the key's [KeyText#locator].
  public boolean isDeletedLocator(String locator) {
    return deletedKeys.contains(locator);
  }

  // Roles and bindings

  /// Returns the roles by id, without the standard roles.
  NavigableMap<String, Role> roles() {
    return roles;
  }

  /// Finds a custom or standard role by name. Standard roles are found only if the namespace
  /// exists.
  @Nullable Role role(String namespace, String name) {
    Role own = rolesByName.get(namespace + ":" + name);
    return own != null || !hasNamespace(namespace) ? own : StandardRoles.named(name);
  }

  private @Nullable Role role(String id) {
    Role standard = StandardRoles.ALL.get(id);
    return standard != null ? standard : roles.get(id);
  }

  /// Returns the role bindings by id.
  NavigableMap<String, Binding> bindings() {
    return bindings;
  }

  @Nullable Binding binding(String user, String namespace, String role) {
    return bindingsByUser.get(user + ":" + namespace + ":" + role);
  }

  Collection<Binding> bindingsOf(String user) {
    return below(user);
  }

  /// Whether a role that is bound to a user in a namespace has a permission.
  boolean isGiven(String user, String namespace, Permission permission) {
    for (Binding binding : below(user + ":" + namespace)) {
      Role role = role(binding.roleId());
      if (role != null && role.permissions().has(permission)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the combined permissions of the roles that are bound to a user in a namespace.
  PermissionSet given(String user, String namespace) {
    return below(user + ":" + namespace).stream()
        .flatMap(binding -> Stream.ofNullable(role(binding.roleId())))
        .map(Role::permissions)
        .reduce(PermissionSet.NONE, PermissionSet::or);
  }

  /// Returns the bindings whose keys begin with `start` and a colon. The range ends at `;` because
  /// that is the character after `:`.
  private Collection<Binding> below(String start) {
    return bindingsByUser.subMap(start + ":", start + ";").values();
  }

  // Changes, which only AccessHistory makes

  void put(AccessRecord record) {
    switch (record) {
      case Namespace namespace -> namespaces.put(namespace.id(), namespace);
      case User user -> users.put(user.id(), user);
      case ApiKey key -> {
        keys.put(key.id(), key);
        keysByHash.put(key.hash(), key);
        String locator = KeyText.locator(key.hash());
        keysByLocator.put(locator, key);
        deletedKeys.remove(locator);
      }
      case Role role -> {
        roles.put(role.id(), role);
        rolesByName.put(place(role), role);
      }
      case Binding binding -> {
        bindings.put(binding.id(), binding);
        bindingsByUser.put(place(binding), binding);
      }
      case FirstStart start -> starts.put(start.id(), start);
      case Affinity saved -> affinities.put(saved.id(), saved.affinity());
    }
  }

  void remove(AccessKind kind, String id) {
    switch (kind) {
      case NAMESPACE -> namespaces.remove(id);
      case USER -> users.remove(id);
      case KEY -> {
        ApiKey key = keys.remove(id);
        if (key != null) {
          if (deletedKeys.size() >= DELETED_KEYS_MAX) {
            deletedKeys.clear();
          }
          String locator = KeyText.locator(key.hash());
          deletedKeys.add(locator);
          keysByLocator.remove(locator);
          keysByHash.remove(key.hash());
        }
      }
      case ROLE -> {
        Role role = roles.remove(id);
        if (role != null) {
          rolesByName.remove(place(role), role);
        }
      }
      case BINDING -> {
        Binding binding = bindings.remove(id);
        if (binding != null) {
          bindingsByUser.remove(place(binding), binding);
        }
      }
      case START -> starts.remove(id);
      case AFFINITY -> affinities.remove(id);
    }
  }

  /// The ids of all records of a kind.
  Collection<String> ids(AccessKind kind) {
    return switch (kind) {
      case NAMESPACE -> namespaces.keySet();
      case USER -> users.keySet();
      case KEY -> keys.keySet();
      case ROLE -> roles.keySet();
      case BINDING -> bindings.keySet();
      case START -> starts.keySet();
      case AFFINITY -> affinities.keySet();
    };
  }

  private static String place(Role role) {
    return role.namespace() + ":" + role.name();
  }

  private static String place(Binding binding) {
    return binding.userId() + ":" + binding.namespace() + ":" + binding.roleId();
  }
}
