package io.querator.access;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.querator.client.Limits;
import io.querator.storage.catalog.NamePattern;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record of the access data. Optional texts and lists are empty when they are not set.
public sealed interface AccessRecord {
  /// Returns an id that is unique among the records of the same kind.
  String id();

  /// A group of queues, roles, bindings and keys.
  ///
  /// @param id the namespace's name
  /// @param keyTag the default tag in the text of keys that are scoped to this namespace
  record Namespace(String id, String description, String keyTag, Quota quota, Instant createdAt)
      implements AccessRecord {
    /// The built-in namespace, which always exists.
    static final Namespace SYSTEM =
        new Namespace(Limits.SYSTEM_NAMESPACE, "", "", Quota.NONE, Instant.EPOCH);
  }

  /// The resource limits of a namespace, where 0 means unlimited.
  record Quota(int queues, int items, int callsPerSecond, int waiting) {
    public static final Quota NONE = new Quota(0, 0, 0, 0);
  }

  record User(String id, String username, String email, String externalId, Instant createdAt)
      implements AccessRecord {
    /// The built-in user for requests without a key, which always exists.
    public static final User ANONYMOUS = new User("anonymous", "anonymous", "", "", Instant.EPOCH);
  }

  /// An API key's record, which does not contain the secret.
  ///
  /// @param userId the key's user, or empty for a standalone key with its own permissions
  /// @param scope the only namespace in which the key works, or empty for all namespaces
  /// @param hash identifies the secret, see [KeyText#hash]
  /// @param expiresAt null if the key never expires
  /// @param queues patterns for the queues that the key may access, or empty for all queues
  /// @param permissions the most that the key allows. If empty, it has all permissions of its user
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

    /// Whether the key's queue patterns allow this queue.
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

  /// Records that the cluster has been started with authentication, so that the initial key is
  /// created only once.
  ///
  /// @param node the node that started first
  record FirstStart(String id, String node, Instant createdAt) implements AccessRecord {
    static final String ID = "keys";
  }

  /// A storage's affinity that overrides its setting. It is stored with the access data because all
  /// nodes follow that log. A release that does not know this kind of record ignores it.
  ///
  /// @param id the storage's name
  record Affinity(String id, @JsonProperty(required = true) double affinity)
      implements AccessRecord {
    public Affinity {
      if (!(affinity >= 0 && affinity <= Limits.AFFINITY_MAX)) {
        throw new IllegalArgumentException("affinity of storage " + id + ": " + affinity);
      }
    }
  }

  /// Gives a user the permissions of a role, in a namespace.
  record Binding(String id, String namespace, String userId, String roleId, Instant createdAt)
      implements AccessRecord {}
}
