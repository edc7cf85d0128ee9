package io.querator.access;

import com.google.protobuf.Timestamp;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.Namespace;
import io.querator.access.AccessRecord.Quota;
import io.querator.access.AccessRecord.Role;
import io.querator.access.AccessRecord.User;
import io.querator.client.message.APIKeyMetadata;
import io.querator.client.message.NamespaceInfo;
import io.querator.client.message.RoleBinding;
import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Converts access records to API messages.
final class AccessMessages {
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant AFTER_LAST = Instant.parse("+10000-01-01T00:00:00Z");

  private AccessMessages() {}

  static NamespaceInfo of(Namespace namespace) {
    NamespaceInfo.Builder message =
        NamespaceInfo.newBuilder()
            .setName(namespace.id())
            .setDescription(namespace.description())
            .setApiKeyTag(namespace.keyTag());
    if (!namespace.equals(Namespace.SYSTEM)) {
      message.setCreatedAt(timestamp(namespace.createdAt()));
    }
    Quota quota = namespace.quota();
    if (!quota.equals(Quota.NONE)) {
      message
          .getQuotaBuilder()
          .setQueues(quota.queues())
          .setItems(quota.items())
          .setCallsPerSecond(quota.callsPerSecond())
          .setWaiting(quota.waiting());
    }
    return message.build();
  }

  static io.querator.client.message.User of(User user) {
    io.querator.client.message.User.Builder message =
        io.querator.client.message.User.newBuilder()
            .setId(user.id())
            .setUsername(user.username())
            .setExternalId(user.externalId())
            .setEmail(user.email());
    if (!user.equals(User.ANONYMOUS)) {
      message.setCreatedAt(timestamp(user.createdAt())).setUpdatedAt(timestamp(user.createdAt()));
    }
    return message.build();
  }

  /// @param lastUse null if the key has never been used
  static APIKeyMetadata of(ApiKey key, @Nullable Instant lastUse) {
    APIKeyMetadata.Builder message =
        APIKeyMetadata.newBuilder()
            .setId(key.id())
            .setUserId(key.userId())
            .setNamespaceScope(key.scope())
            .setName(key.name())
            .setPrefix(key.prefix())
            .setCreatedAt(timestamp(key.createdAt()))
            .addAllPermissions(key.permissions().texts());
    key.queues().forEach(pattern -> message.addQueues(pattern.text()));
    if (key.expiresAt() != null) {
      message.setExpiresAt(timestamp(key.expiresAt()));
    }
    if (lastUse != null) {
      message.setLastUsedAt(timestamp(lastUse));
    }
    return message.build();
  }

  static io.querator.client.message.Role of(Role role) {
    boolean standard = StandardRoles.isStandard(role);
    PermissionSet permissions = role.permissions();
    io.querator.client.message.Role.Builder message =
        io.querator.client.message.Role.newBuilder()
            .setId(role.id())
            .setNamespace(role.namespace())
            .setName(role.name())
            .addAllPermissions(standard ? permissions.names() : permissions.texts());
    if (!standard) {
      message.setCreatedAt(timestamp(role.createdAt()));
    }
    return message.build();
  }

  static RoleBinding of(Binding binding) {
    return RoleBinding.newBuilder()
        .setId(binding.id())
        .setNamespace(binding.namespace())
        .setUserId(binding.userId())
        .setRoleId(binding.roleId())
        .setCreatedAt(timestamp(binding.createdAt()))
        .build();
  }

  static Timestamp timestamp(Instant instant) {
    return Timestamp.newBuilder()
        .setSeconds(instant.getEpochSecond())
        .setNanos(instant.getNano())
        .build();
  }

  /// @throws AccessRefusal if it is out of the range of timestamps
  static Instant instant(String field, Timestamp timestamp) {
    try {
      Instant instant = Instant.ofEpochSecond(timestamp.getSeconds(), timestamp.getNanos());
      if (!instant.isBefore(FIRST) && instant.isBefore(AFTER_LAST)) {
        return instant;
      }
    } catch (DateTimeException | ArithmeticException e) {
      // Reported below, like any other value that is out of range.
    }
    throw RequestChecks.invalid(field, "not within the years 1 to 9999");
  }
}
