package io.querator.client;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/// The machine-readable reason why a request failed. Programs should check it instead of the
/// message. It is in the details of every 401, 403 and 454 response, of a 453 caused by a shutdown,
/// and of the 400 responses that a program can act on.
public enum RefusalCode {
  /// No items became available before the lease call timed out.
  NO_ITEMS("no-items"),
  /// The request timed out before it was finished.
  NOT_FINISHED("not-finished"),
  /// The node is at its capacity.
  OVERLOADED("overloaded"),
  /// The partition cannot be served now, as when its storage is down.
  FAILING("failing"),
  /// The partition is moving to another node.
  MOVED("moved"),
  /// The node is not ready for requests yet.
  STARTING("starting"),
  /// The node is shutting down.
  STOPPING("stopping"),
  /// The queue has been deleted.
  DELETED("deleted"),
  /// The database with the queue definitions is down, or a concurrent change caused a conflict.
  UNAVAILABLE("unavailable"),
  /// The queue is paused for producers.
  PAUSED("paused"),
  /// The cluster currently has no leader.
  NO_LEADER("no-leader"),
  /// The queue's namespace has reached its quota.
  QUOTA("quota"),
  /// There is no queue of that name.
  NO_QUEUE("no-queue"),
  /// The specified dead-letter queue does not exist.
  NO_DEAD_QUEUE("no-dead-queue"),
  /// The target queue for follow-ups, parts or copies does not exist.
  NO_TARGET("no-target"),

  /// A queue of that name exists already.
  QUEUE_EXISTS("queue-exists"),
  /// Another lease call with this client id waits on the queue.
  DUPLICATE_CLIENT("duplicate-client"),
  /// The setting `push.allow` does not allow the address of a push URL.
  ADDRESS_REFUSED("address-refused"),
  /// The header `Authorization` holds no API key.
  MALFORMED_KEY("malformed-key"),
  /// The API key does not exist.
  UNKNOWN_KEY("unknown-key"),
  /// The API key has expired.
  EXPIRED_KEY("expired-key"),
  /// The node requires a client certificate.
  NO_CERTIFICATE("no-certificate"),
  /// The caller lacks the permission that `details.permission` names.
  NO_PERMISSION("no-permission"),
  /// A page of another site sent the request.
  FOREIGN_SITE("foreign-site"),
  /// The header `Host` is not a name of the node.
  FOREIGN_HOST("foreign-host"),
  /// The node is open to private addresses only.
  PUBLIC_ADDRESS("public-address"),
  /// A node of the cluster runs a version that does not support the request.
  TOO_OLD("too-old"),
  /// The queue has no item with this id or alias.
  NO_ITEM("no-item"),
  /// The item exists, but is not leased.
  NOT_LEASED("not-leased"),
  /// The call needs a queue with `keep`.
  NO_KEEP("no-keep"),
  /// The queue's `updated_at` differs from the request's `if_updated_at`.
  CHANGED("changed");

  /// The key in the details of an answer whose value is the [#text()] of a code.
  public static final String DETAIL = "reason";

  private final String text;

  RefusalCode(String text) {
    this.text = text;
  }

  /// Returns the name that responses use for this code.
  public String text() {
    return text;
  }

  /// Returns the code of a response, or empty if it has none or this version does not know it.
  public static Optional<RefusalCode> of(Map<String, String> details) {
    String given = details.get(DETAIL);
    return Arrays.stream(values()).filter(code -> code.text.equals(given)).findFirst();
  }
}
