package io.querator.access;

import io.querator.access.AccessRecord.ApiKey;
import io.querator.client.Limits;
import java.util.List;
import java.util.stream.Stream;

/// Refuses a change after which no API key would have all permissions. Nobody can grant a
/// permission that they lack, so only a restart with a configured key could undo such a change.
final class LastAdminKey {
  private LastAdminKey() {}

  /// Returns `decision` unless it removes the last admin key or that key's role.
  ///
  /// @param force the request's `force`
  static <A> Decision<A> protect(Decision<A> decision, boolean force, Asking asking) {
    // A caller without a stored key does not lose its access by this change.
    if (force || !asking.keys() || asking.rights().key() == null) {
      return decision;
    }
    AccessBook book = asking.book();
    List<ApiKey> admins =
        book.keys().values().stream()
            .filter(key -> !key.isExpiredAt(asking.now()) && isAdmin(key, book))
            .toList();
    if (!admins.isEmpty() && admins.stream().noneMatch(key -> survives(key, decision, book))) {
      throw AccessRefusal.needsForce(
          "last admin key; create another key with all permissions first, or use force",
          "No API key with all permissions would be left. Unless the nodes are configured with an"
              + " admin key, only a restart could restore that access.");
    }
    return decision;
  }

  private static boolean isAdmin(ApiKey key, AccessBook book) {
    return key.queues().isEmpty()
        && key.scope().isEmpty()
        && Rights.of(book, key, false).in(Limits.SYSTEM_NAMESPACE).covers(PermissionSet.ALL);
  }

  /// Only the standard role `Admin` has all permissions, so custom roles need not be copied.
  private static boolean survives(ApiKey key, Decision<?> decision, AccessBook book) {
    AccessBook after = new AccessBook();
    Stream.<AccessRecord>concat(Stream.of(key), book.bindingsOf(key.userId()).stream())
        .filter(record -> !decision.edits().contains(Edit.remove(record)))
        .forEach(after::put);
    return after.keys().containsKey(key.id()) && isAdmin(key, after);
  }
}
