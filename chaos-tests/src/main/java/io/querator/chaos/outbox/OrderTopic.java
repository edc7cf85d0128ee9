package io.querator.chaos.outbox;

import io.querator.chaos.history.Entry.Change.Setting;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.SetUp;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import java.time.Duration;

/// [Order#QUEUE] as a topic. Safe for use by many threads.
record OrderTopic(Operator operator) {
  /// Longer than any run, also on a node whose clock is wrong.
  static final Duration RETENTION = Duration.ofDays(1);

  private static final int PARTITIONS = 2;

  void create() {
    SetUp.createQueue(
        operator.client(),
        QueueInfo.newBuilder()
            .setQueueName(Order.QUEUE)
            .setTopic(true)
            .setLeaseTimeout("30s")
            .setExpireTimeout("24h")
            .setKeep(RETENTION.toHours() + "h")
            .setRequestedPartitions(PARTITIONS)
            .build());
  }

  static Subscription.Builder to(String queue) {
    return Subscription.newBuilder().setQueueName(Order.QUEUE).setTo(queue);
  }

  void subscribe(Subscription.Builder subscription) throws InterruptedException {
    operator.change(
        subscription.getTo(),
        Setting.SUBSCRIPTION,
        client -> client.subscribe(subscription.build()));
  }

  void unsubscribe(String queue) throws InterruptedException {
    SubscriptionsDeleteRequest request =
        SubscriptionsDeleteRequest.newBuilder().setQueueName(Order.QUEUE).setName(queue).build();
    operator.change(queue, Setting.SUBSCRIPTION, client -> client.unsubscribe(request));
  }

  /// Whether all copies have been sent. The statistics are read twice, because the topic holds a
  /// job first as an item and later as outgoing copies.
  boolean isDrained() {
    return operator.isEmpty(Order.QUEUE) && haveCaughtUp() && operator.isEmpty(Order.QUEUE);
  }

  private boolean haveCaughtUp() {
    try {
      return operator
          .client()
          .subscriptions(SubscriptionsListRequest.newBuilder().setQueueName(Order.QUEUE).build())
          .getItemsList()
          .stream()
          .allMatch(one -> one.getBehindSeconds() == 0);
    } catch (QueratorException e) {
      // The cluster may still be recovering from the last fault.
      return false;
    }
  }
}
