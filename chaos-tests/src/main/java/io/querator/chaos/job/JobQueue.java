package io.querator.chaos.job;

import io.querator.chaos.history.JobEntry;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueInfo;
import java.util.stream.Stream;

/// The queues of the jobs and sagas. A dead-letter queue comes before the queues that use it.
enum JobQueue {
  DEAD("jobs-dead", false),
  KEPT("jobs-kept", true),
  PLAIN("jobs-plain", false),
  PARTS("jobs-parts", true),
  SUBPARTS("jobs-subparts", false),
  /// Gets the follow-ups, and the subscriptions' copies.
  OUTPUT("jobs-output", false),
  SAGAS_DEAD("checkouts-dead", false),
  SAGAS("checkouts", true);

  /// Much longer than any run, so that nothing expires.
  private static final String FOREVER = "48h";

  private static final int PARTITIONS = 2;
  private static final int ROOT_ATTEMPTS = 2;

  final String text;
  final boolean keeps;

  JobQueue(String text, boolean keeps) {
    this.text = text;
    this.keeps = keeps;
  }

  static JobQueue named(String text) {
    return Stream.of(values()).filter(queue -> queue.text.equals(text)).findFirst().orElseThrow();
  }

  /// Whether the queue has the jobs that the [CancelWorkload] produces.
  boolean hasRoots() {
    return this == KEPT || this == PLAIN;
  }

  QueueInfo definition() {
    String deadQueue =
        switch (this) {
          case KEPT, PLAIN, PARTS, SUBPARTS -> DEAD.text;
          case SAGAS -> SAGAS_DEAD.text;
          case DEAD, OUTPUT, SAGAS_DEAD -> "";
        };
    return QueueInfo.newBuilder()
        .setQueueName(text)
        .setLeaseTimeout(GoDuration.format(JobEntry.Delivery.LEASE))
        .setExpireTimeout(FOREVER)
        .setKeep(keeps ? FOREVER : "0s")
        .setDeadQueue(deadQueue)
        .setMaxAttempts(hasRoots() ? ROOT_ATTEMPTS : 0)
        .setCountRetries(hasRoots())
        .setRequestedPartitions(deadQueue.isEmpty() ? 1 : PARTITIONS)
        .build();
  }
}
