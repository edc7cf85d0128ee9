package io.querator.chaos.outbox;

import com.google.protobuf.Timestamp;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.Change.Setting;
import io.querator.chaos.push.PushedQueue;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsDeleteRequest;
import io.querator.client.message.SubscriptionsListRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Makes [Order#QUEUE] a topic, and subscribes [PushedQueue]s to it. Each of their subscriptions
/// changes in a different way during the run.
final class OrderSubscribers implements OrderConsumers {
  /// Subscribed from the start. Its `kinds` keep changing, but always match all orders.
  private static final String STEADY = "orders-steady";

  /// Subscribed halfway through the run, with a `since` before the first order.
  private static final String REPLAYED = "orders-replayed";

  /// Subscribed halfway through the run, without `since`.
  private static final String LATE = "orders-late";

  /// Subscribed and unsubscribed in turn.
  private static final String INTERMITTENT = "orders-intermittent";

  private static final int PARTITIONS = 2;
  private static final Duration CHANGE_PAUSE = Duration.ofSeconds(7);
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(2);

  /// Longer than any run, also on a node whose clock is wrong.
  private static final Duration RETENTION = Duration.ofDays(1);

  private final Operator operator;
  private final Map<String, PushedQueue> queues = new LinkedHashMap<>();
  private final Tasks changes = new Tasks();
  private final CountDownLatch end = new CountDownLatch(1);

  /// For each queue with a lasting subscription, its [Entry.Subscriber#since()].
  private final Map<String, Long> since = new ConcurrentHashMap<>();

  OrderSubscribers(Operator operator) {
    this.operator = operator;
  }

  @Override
  public void start(Duration time, long seed) throws IOException, InterruptedException {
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
    SplittableRandom seeds = new SplittableRandom(seed);
    for (String name : List.of(STEADY, REPLAYED, LATE, INTERMITTENT)) {
      PushedQueue queue = new PushedQueue(operator, name, PushedQueue.Routing.QUEUE_URL);
      queues.put(name, queue);
      queue.start(seeds.split());
    }
    subscribe(to(STEADY));
    since.put(STEADY, 0L);
    changes.start(() -> subscribeAfter(time.dividedBy(2)));
    changes.start(this::keepChanging);
  }

  private void subscribeAfter(Duration delay) throws InterruptedException {
    Thread.sleep(delay); // The replay needs past events.
    long past = Instant.now().minus(RETENTION).getEpochSecond();
    subscribe(
        to(REPLAYED).setSince(Timestamp.newBuilder().setSeconds(past)).setAcceptReordering(true));
    since.put(REPLAYED, 0L);
    subscribe(to(LATE));
    since.put(LATE, operator.clock().getAsLong());
  }

  private void keepChanging() throws InterruptedException {
    for (int round = 0; !end.await(CHANGE_PAUSE.toNanos(), TimeUnit.NANOSECONDS); round++) {
      if (round % 2 == 0) {
        subscribe(to(STEADY).addKinds("*"));
        subscribe(to(INTERMITTENT));
      } else {
        subscribe(to(STEADY));
        unsubscribe(INTERMITTENT);
      }
    }
  }

  private static Subscription.Builder to(String queue) {
    return Subscription.newBuilder().setQueueName(Order.QUEUE).setTo(queue);
  }

  private void subscribe(Subscription.Builder subscription) throws InterruptedException {
    operator.change(
        subscription.getTo(),
        Setting.SUBSCRIPTION,
        client -> client.subscribe(subscription.build()));
  }

  private void unsubscribe(String queue) throws InterruptedException {
    SubscriptionsDeleteRequest request =
        SubscriptionsDeleteRequest.newBuilder().setQueueName(Order.QUEUE).setName(queue).build();
    operator.change(queue, Setting.SUBSCRIPTION, client -> client.unsubscribe(request));
  }

  /// Looks in the order in which a job travels, so that it cannot miss one on its way. The topic
  /// comes twice, because it holds a job first as an item and later as outgoing copies.
  @Override
  public boolean isDrained() {
    return since.containsKey(LATE)
        && operator.isEmpty(Order.QUEUE)
        && haveCaughtUp()
        && operator.isEmpty(Order.QUEUE)
        && queues.keySet().stream().allMatch(operator::isEmpty);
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

  @Override
  public void finish() throws InterruptedException {
    end.countDown();
    changes.finish(FINISH_TIMEOUT);
    if (!since.containsKey(LATE)) {
      throw new IllegalStateException("the run ended before all queues could be subscribed");
    }
    for (Map.Entry<String, PushedQueue> queue : queues.entrySet()) {
      String name = queue.getKey();
      operator
          .history()
          .add(new Entry.Subscriber(name, since.get(name), queue.getValue().finish()));
    }
  }

  @Override
  public void close() {
    end.countDown();
    changes.close();
    queues.values().forEach(PushedQueue::close);
  }
}
