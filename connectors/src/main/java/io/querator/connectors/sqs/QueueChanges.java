package io.querator.connectors.sqs;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.StringMap;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Translates queue attributes to native settings. [SqsQueue] reads them back.
final class QueueChanges {
  private static final int FIFO_GROUP_BATCH = 10;

  private QueueChanges() {}

  /// Returns the definition of a new queue.
  ///
  /// @param given normalized attributes
  static QueueInfo.Builder create(String name, Map<QueueAttribute, String> given) {
    QueueInfo.Builder info =
        QueueInfo.newBuilder()
            .setQueueName(name)
            .setRequestedPartitions(1)
            .setDeadQueue("")
            .setCountRetries(true)
            .setDropExpired(true);
    if (SqsQueue.isFifo(name)) {
      info.setFlow(QueueFlow.newBuilder().setGroupBatch(FIFO_GROUP_BATCH));
    }
    Map<QueueAttribute, String> all = new EnumMap<>(QueueAttribute.class);
    for (QueueAttribute required :
        List.of(QueueAttribute.VISIBILITY_TIMEOUT, QueueAttribute.RETENTION_PERIOD)) {
      all.put(required, required.byDefault());
    }
    all.putAll(given);
    return apply(all, info, Duration.ZERO);
  }

  /// Returns the definition of a queue in which only the given attributes have changed.
  static QueueInfo.Builder update(SqsQueue queue, Map<QueueAttribute, String> given) {
    Map<QueueAttribute, String> all = new EnumMap<>(QueueAttribute.class);
    String retention = given.get(QueueAttribute.RETENTION_PERIOD);
    // The retention period limits `lease_timeout`, so that may have to change with it.
    if (retention != null
        && (queue.settings().containsKey(SqsQueue.LEASE_TIMEOUT_KEY)
            || queue.record().definition().leaseTimeout().compareTo(seconds(retention)) > 0)) {
      all.put(QueueAttribute.VISIBILITY_TIMEOUT, Integer.toString(queue.visibilitySeconds()));
    }
    all.putAll(given);
    return apply(all, queue.info(), queue.record().definition().expireTimeout());
  }

  /// Returns the definition of a FIFO queue that has been purged once more.
  static QueueInfo.Builder countPurge(SqsQueue queue) {
    return queue
        .info()
        .setSqs(
            StringMap.newBuilder()
                .putAllEntries(queue.settings())
                .putEntries(SqsQueue.PURGES_KEY, Integer.toString(queue.purges() + 1)));
  }

  /// @param retentionBefore applies unless `attributes` has a retention period
  private static QueueInfo.Builder apply(
      Map<QueueAttribute, String> attributes, QueueInfo.Builder info, Duration retentionBefore) {
    String newRetention = attributes.get(QueueAttribute.RETENTION_PERIOD);
    Duration retention = newRetention == null ? retentionBefore : seconds(newRetention);
    StringMap.Builder settings = info.getSqs().toBuilder();
    attributes.forEach((attribute, value) -> {
      switch (attribute) {
        case FIFO_QUEUE -> {}
        case RETENTION_PERIOD -> info.setExpireTimeout(GoDuration.format(retention));
        case VISIBILITY_TIMEOUT -> setVisibility(info, settings, value, retention);
        case REDRIVE_POLICY -> {
          setDeadQueue(info, value);
          store(settings, attribute.text(), value);
        }
        default -> store(settings, attribute.text(), value);
      }
    });
    return info.setSqs(settings);
  }

  private static void setVisibility(
      QueueInfo.Builder info, StringMap.Builder settings, String value, Duration retention) {
    Duration given = seconds(value);
    Duration nearest =
        given.isZero() ? Limits.QUEUE_TIMEOUT_MIN : Collections.min(List.of(given, retention));
    String leaseTimeout = GoDuration.format(nearest);
    info.setLeaseTimeout(leaseTimeout);
    boolean exact = nearest.equals(given);
    store(settings, QueueAttribute.VISIBILITY_TIMEOUT.text(), exact ? "" : value);
    store(settings, SqsQueue.LEASE_TIMEOUT_KEY, exact ? "" : leaseTimeout);
  }

  /// Without a dead-letter queue there must be no limit of attempts, which would delete messages.
  private static void setDeadQueue(QueueInfo.Builder info, String json) {
    String name = info.getQueueName();
    RedrivePolicy policy = RedrivePolicy.parse(json).orElse(null);
    if (policy == null || policy.target().equals(name)) {
      info.setDeadQueue("").setMaxAttempts(0);
      return;
    }
    if (!SqsQueue.isValidName(policy.target())) {
      throw policy.missingTarget();
    }
    if (SqsQueue.isFifo(policy.target()) != SqsQueue.isFifo(name)) {
      throw policy.invalid("Dead-letter queue must be same type of queue as the source.");
    }
    info.setDeadQueue(policy.target())
        .setMaxAttempts(policy.maxReceiveCount())
        .setAllowDeadQueueChain(true);
  }

  private static void store(StringMap.Builder settings, String key, String value) {
    if (value.isEmpty()) {
      settings.removeEntries(key);
    } else {
      settings.putEntries(key, value);
    }
  }

  private static Duration seconds(String number) {
    return Duration.ofSeconds(Long.parseLong(number));
  }
}
