package io.querator.access;

import io.querator.client.Limits;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One thing that the access data consist of. What is not given is empty.
public sealed interface AccessRecord {
  /// By which it is known among those of its kind.
  String id();

  /// Queues, roles, bindings and keys may belong to it.
  ///
  /// @param id its name
  /// @param keyTag stands in the keys that are scoped to it
  record Namespace(String id, String description, String keyTag, Quota quota, Instant createdAt)
      implements AccessRecord {
    /// It is always there.
    static final Namespace SYSTEM =
        new Namespace(Limits.SYSTEM_NAMESPACE, "", "", Quota.NONE, Instant.EPOCH);
  }

  /// What a namespace may use; 0 is no limit.
  record Quota(int queues, int items, int callsPerSecond, int waiting) {
    public static final Quota NONE = new Quota(0, 0, 0, 0);
  }

  record User(String id, String username, String email, String externalId, Instant createdAt)
      implements AccessRecord {
    /// Who shows no key. He is always there.
    public static final User ANONYMOUS = new User("anonymous", "anonymous", "", "", Instant.EPOCH);
  }

  /// An API key, without the key itself.
  ///
  /// @param userId empty: it has rights of its own
  /// @param scope the only namespace that it works in; empty: all
  /// @param hash by which it is recognised, see [KeyText#hash]
  /// @param expiresAt null: never
  /// @param queues patterns of the names that it is good for; empty: all
  /// @param permissions what it is good for; of none: whatever its user may do
  record ApiKey(
      String id,
      String userId,
      String scope,
      String name,
      String prefix,
      String hash,
      @Nullable Instant expiresAt,
      Instant createdAt,
      List<NamePattern> queues,
      PermissionSet permissions)
      implements AccessRecord {
    public ApiKey {
      queues = List.copyOf(queues);
    }

    boolean isExpiredAt(Instant now) {
      return expiresAt != null && !now.isBefore(expiresAt);
    }

    /// Whether it may be used for a queue.
    boolean isFor(String queue) {
      return queues.isEmpty() || queues.stream().anyMatch(pattern -> pattern.matches(queue));
    }

    /// Leaves out the hash, which decrypts the key's AWS access key id.
    @Override
    public String toString() {
      return "ApiKey[id=" + id + ", prefix=" + prefix + "]";
    }
  }

  record Role(
      String id, String namespace, String name, PermissionSet permissions, Instant createdAt)
      implements AccessRecord {}

  /// That the cluster has been started with keys: the first key is made once.
  ///
  /// @param node which did it
  record FirstStart(String id, String node, Instant createdAt) implements AccessRecord {
    static final String ID = "keys";
  }

  /// Gives a user the permissions of a role, in a namespace.
  record Binding(String id, String namespace, String userId, String roleId, Instant createdAt)
      implements AccessRecord {
    /// Whether it counts for all namespaces.
    boolean isGlobal() {
      return namespace.equals(Limits.SYSTEM_NAMESPACE);
    }
  }
}
