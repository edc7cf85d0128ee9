package io.querator.connectors.sqs;

import io.querator.client.GoDuration;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.StringMap;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A native queue as SQS clients see it. Attributes that have a native setting are read from that
/// setting, and the others from the queue's `sqs` settings. [QueueChanges] writes both.
record SqsQueue(QueueRecord record) {
  static final int VISIBILITY_SECONDS_MAX = 43_200;

  /// In the `sqs` settings: the `lease_timeout` that was stored in place of a `VisibilityTimeout`
  /// which it cannot hold. The given value applies until a native update changes the setting.
  static final String LEASE_TIMEOUT_KEY = "lease_timeout";

  /// In the `sqs` settings: how often a FIFO queue has been purged.
  static final String PURGES_KEY = "purges";

  private static final String FIFO_SUFFIX = ".fifo";
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9_-]{1,80}|[A-Za-z0-9_-]{1,75}\\.fifo");

  static boolean isValidName(String name) {
    return NAME.matcher(name).matches();
  }

  /// @throws SqsException if SQS clients cannot see a queue with this name
  static void checkVisible(String name) {
    if (!isValidName(name)) {
      throw SqsException.noSuchQueue();
    }
  }

  static boolean isFifo(String name) {
    return name.endsWith(FIFO_SUFFIX);
  }

  String name() {
    return record.name();
  }

  boolean isFifo() {
    return isFifo(name());
  }

  Map<String, String> settings() {
    return record.definition().options().sqs();
  }

  Map<String, String> tags() {
    return record.definition().options().tags();
  }

  /// The queue's native settings, as the start of an update.
  QueueInfo.Builder info() {
    return QueueInfo.newBuilder()
        .setQueueName(record.name())
        .setSqs(StringMap.newBuilder().putAllEntries(settings()));
  }

  /// The value of a numeric attribute that is stored in the `sqs` settings.
  int number(QueueAttribute attribute) {
    return Integer.parseInt(attribute.in(settings()));
  }

  int visibilitySeconds() {
    Duration lease = record.definition().leaseTimeout();
    String substitute = settings().get(LEASE_TIMEOUT_KEY);
    return substitute != null && substitute.equals(GoDuration.format(lease))
        ? number(QueueAttribute.VISIBILITY_TIMEOUT)
        : (int) Math.min(secondsRoundedUp(lease), VISIBILITY_SECONDS_MAX);
  }

  int purges() {
    return Parameters.parseInteger(settings().getOrDefault(PURGES_KEY, "0")).orElse(0);
  }

  boolean deduplicatesByContent() {
    return QueueAttribute.CONTENT_BASED_DEDUPLICATION.in(settings()).equals("true");
  }

  /// A partition cannot see the deduplication ids of the groups in other partitions.
  boolean deduplicatesByGroup() {
    return record.partitions().size() > 1
        || QueueAttribute.DEDUPLICATION_SCOPE.in(settings()).equals("messageGroup");
  }

  /// Returns the value that clients read, or an empty string if the attribute is not set.
  String attribute(QueueAttribute attribute, Addresses addresses) {
    if (attribute.isFifoOnly() && !isFifo()) {
      return "";
    }
    return switch (attribute) {
      case VISIBILITY_TIMEOUT -> Integer.toString(visibilitySeconds());
      case RETENTION_PERIOD -> Long.toString(secondsRoundedUp(record.definition().expireTimeout()));
      case REDRIVE_POLICY -> redrivePolicy(addresses).map(RedrivePolicy::json).orElse("");
      case FIFO_QUEUE -> "true";
      case DEDUPLICATION_SCOPE -> deduplicatesByGroup() ? "messageGroup" : "queue";
      default -> attribute.in(settings());
    };
  }

  /// The native settings decide. The stored policy only supplies the ARN as the client wrote it, or
  /// a policy that names the queue itself and therefore has no native settings.
  private Optional<RedrivePolicy> redrivePolicy(Addresses addresses) {
    Optional<RedrivePolicy> stored =
        RedrivePolicy.parse(QueueAttribute.REDRIVE_POLICY.in(settings()));
    String deadQueue = record.definition().deadQueue();
    int attempts = record.definition().maxAttempts();
    if (deadQueue.isEmpty() || attempts == 0) {
      return stored.filter(policy -> policy.target().equals(name()));
    }
    String arn =
        stored
            .filter(policy -> policy.target().equals(deadQueue))
            .map(RedrivePolicy::targetArn)
            .orElseGet(() -> addresses.arn(deadQueue));
    return Optional.of(new RedrivePolicy(arn, attempts));
  }

  private static long secondsRoundedUp(Duration duration) {
    return duration.getSeconds() + (duration.getNano() > 0 ? 1 : 0);
  }
}
