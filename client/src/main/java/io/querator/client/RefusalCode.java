package io.querator.client;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Why a request was not executed, for programs: messages are for people. Stands in the details of
/// every 401, 403 and 454, of a 453 where something shuts down, and of the 400s that a program can
/// act on.
public enum RefusalCode {
  /// Nothing came while a lease call waited.
  NO_ITEMS("no-items", "request timeout; no items"),
  /// The request's time was over before it was done.
  NOT_FINISHED("not-finished", "request timeout; the request"),
  /// The node has as much to do as it takes.
  OVERLOADED("overloaded", "queue is overloaded;"),
  /// The partition cannot be served now, as when its storage is down.
  FAILING("failing", "partition not available;"),
  /// The partition goes to another node.
  MOVED("moved", "partition not found;"),
  /// The node does not serve yet.
  STARTING("starting", "service is starting;"),
  /// The node serves no more.
  STOPPING("stopping", "service is shutting down"),
  /// The queue has been deleted.
  DELETED("deleted", "queue is shutting down"),
  /// The storage of the queues' definitions is down, or another change was faster.
  UNAVAILABLE("unavailable", "internal error,"),
  /// The queue is paused and takes nothing.
  PAUSED("paused", "queue is paused"),
  /// No node leads the cluster now.
  NO_LEADER("no-leader", "cluster has no leader;"),
  /// The queue's namespace uses as much as it may.
  QUOTA("quota", "namespace quota exceeded;"),
  /// There is no queue of that name.
  NO_QUEUE("no-queue", "queue does not exist"),
  /// The queue that is to be the dead queue does not exist.
  NO_DEAD_QUEUE("no-dead-queue", "dead_queue does not exist"),
  /// The queue that is to get follow-ups, parts or copies does not exist.
  NO_TARGET("no-target"),

  /// A queue of that name exists already.
  QUEUE_EXISTS("queue-exists", "invalid queue; '"),
  /// Another lease call with this client id waits on the queue.
  DUPLICATE_CLIENT("duplicate-client", "duplicate client id"),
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
  /// A node of the cluster is too old for what the request wants.
  TOO_OLD("too-old");

  /// The key in the details of an answer whose value is the [#text()] of a code.
  public static final String DETAIL = "reason";

  private final String text;
  private final @Nullable String beginning;

  RefusalCode(String text) {
    this(text, null);
  }

  /// @param beginning of the message by which nodes of version 0.1.0, which name no code, tell it
  RefusalCode(String text, @Nullable String beginning) {
    this.text = requireNonNull(text, "text");
    this.beginning = beginning;
  }

  /// The code as it stands in answers.
  public String text() {
    return text;
  }

  /// The code of an answer; empty if it has none, or one of a later version.
  public static Optional<RefusalCode> of(Map<String, String> details, String message) {
    String given = details.get(DETAIL);
    return Arrays.stream(values())
        .filter(code -> given == null ? code.begins(message) : code.text.equals(given))
        .findFirst();
  }

  private boolean begins(String message) {
    return beginning != null && message.startsWith(beginning);
  }
}
