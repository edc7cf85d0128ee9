package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.Push;
import io.querator.client.message.QueueInfo;

/// The calls that prepare a workload. Their responses can be lost even before the first fault,
/// because the load balancer resets the connections to a node whose health check is slow.
public final class SetUp {
  private static final int PUSH_ATTEMPTS = 10;
  private static final String EXPIRE_TIMEOUT = "24h";

  private SetUp() {}

  /// Creates a queue. The client repeats the call if its response is lost, and the repeat is then
  /// refused because the first attempt has created the queue.
  ///
  /// @throws QueratorException if the call fails, or if the queue existed before it
  public static void createQueue(QueratorClient client, QueueInfo queue) {
    try {
      // The rules expect no queue and no death that a workload has not asked for.
      client.createQueue(
          queue.toBuilder()
              .setDeadQueue(queue.getDeadQueue())
              .setCountRetries(queue.getCountRetries())
              .build());
    } catch (QueratorException e) {
      if (!e.is(RefusalCode.QUEUE_EXISTS) || e.outcome() != Outcome.UNKNOWN) {
        throw e;
      }
    }
  }

  static void createQueue(QueratorClient client, Entry.Queue queue) {
    createQueue(
        client,
        QueueInfo.newBuilder()
            .setQueueName(queue.name())
            .setLeaseTimeout(queue.leaseMillis() + "ms")
            .setExpireTimeout(EXPIRE_TIMEOUT)
            .setDeadQueue(queue.deadQueue())
            .setMaxAttempts(queue.maxAttempts())
            .setRequestedPartitions(queue.partitions())
            .build());
  }

  /// Turns push delivery on. The client does not repeat this call by itself, because the repeat
  /// would not return the generated secret. The workloads do not need that secret.
  public static void putPush(QueratorClient client, Push push) {
    for (int attempt = 1; ; attempt++) {
      try {
        client.putPush(push);
        return;
      } catch (QueratorException e) {
        if (e.outcome() != Outcome.UNKNOWN || attempt == PUSH_ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
