package io.querator.chaos.outbox;

import static io.querator.chaos.outbox.OrderTopic.to;

import com.google.protobuf.Timestamp;
import io.querator.chaos.history.Entry;
import io.querator.chaos.push.PushedQueue;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.Tasks;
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

  private static final Duration CHANGE_PAUSE = Duration.ofSeconds(7);
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(2);

  private final Operator operator;
  private final OrderTopic topic;
  private final Map<String, PushedQueue> queues = new LinkedHashMap<>();
  private final Tasks changes = new Tasks();
  private final CountDownLatch end = new CountDownLatch(1);

  /// For each queue with a lasting subscription, its [Entry.Subscriber#since()].
  private final Map<String, Long> since = new ConcurrentHashMap<>();

  OrderSubscribers(Operator operator) {
    this.operator = operator;
    topic = new OrderTopic(operator);
  }

  @Override
  public void start(Duration time, long seed) throws IOException, InterruptedException {
    topic.create();
    SplittableRandom seeds = new SplittableRandom(seed);
    for (String name : List.of(STEADY, REPLAYED, LATE, INTERMITTENT)) {
      PushedQueue queue = new PushedQueue(operator, name, PushedQueue.Routing.QUEUE_URL);
      queues.put(name, queue);
      queue.start(seeds.split());
    }
    topic.subscribe(to(STEADY));
    since.put(STEADY, 0L);
    changes.start(() -> subscribeAfter(time.dividedBy(2)));
    changes.start(this::keepChanging);
  }

  private void subscribeAfter(Duration delay) throws InterruptedException {
    Thread.sleep(delay); // The replay needs past events.
    long past = Instant.now().minus(OrderTopic.RETENTION).getEpochSecond();
    topic.subscribe(
        to(REPLAYED).setSince(Timestamp.newBuilder().setSeconds(past)).setAcceptReordering(true));
    since.put(REPLAYED, 0L);
    topic.subscribe(to(LATE));
    since.put(LATE, operator.clock().getAsLong());
  }

  private void keepChanging() throws InterruptedException {
    for (int round = 0; !end.await(CHANGE_PAUSE.toNanos(), TimeUnit.NANOSECONDS); round++) {
      if (round % 2 == 0) {
        topic.subscribe(to(STEADY).addKinds("*"));
        topic.subscribe(to(INTERMITTENT));
      } else {
        topic.subscribe(to(STEADY));
        topic.unsubscribe(INTERMITTENT);
      }
    }
  }

  /// Looks in the order in which a job travels, so that it cannot miss one on its way.
  @Override
  public boolean isDrained() {
    return since.containsKey(LATE)
        && topic.isDrained()
        && queues.keySet().stream().allMatch(operator::isEmpty);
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
      boolean ordered = name.equals(STEADY) || name.equals(LATE);
      operator
          .history()
          .add(new Entry.Subscriber(name, since.get(name), ordered, queue.getValue().finish()));
    }
  }

  @Override
  public void close() {
    end.countDown();
    changes.close();
    queues.values().forEach(PushedQueue::close);
  }
}
