package io.querator.chaos.workflow;

import static io.querator.chaos.workflow.WorkflowQueues.EVENTS;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.Timestamp;
import io.querator.chaos.history.WorkflowRest;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsListRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The subscriptions of the run's topic: three permanent ones, and replays. Safe for use by many
/// threads.
final class Topic {
  private static final Duration REPLAY_PAUSE_MIN = Duration.ofSeconds(15);

  /// A queue can have 100 subscriptions.
  private static final int REPLAYS_MAX = 50;

  /// A replay starts in the past and ends in the future, so it has to catch up without a gap.
  private static final Duration REPLAYED_PAST = Duration.ofSeconds(20);

  private static final Duration REPLAYED_FUTURE = Duration.ofSeconds(3);

  private final QueratorClient client;

  /// By name, the subscriptions that were acknowledged.
  private final Map<String, Subscription> acknowledged = new ConcurrentSkipListMap<>();

  Topic(QueratorClient client) {
    this.client = client;
  }

  /// Must be called before the first event is produced.
  void subscribe() {
    put(to(WorkflowQueues.BILLING).addKinds("order.paid").build());
    put(to(WorkflowQueues.MAIL).addKinds("order.*").build());
    put(to(WorkflowQueues.SEARCH).build());
  }

  private static Subscription.Builder to(String queue) {
    return Subscription.newBuilder().setQueueName(EVENTS).setTo(queue).setName(queue);
  }

  private void put(Subscription subscription) {
    client.subscribe(subscription);
    acknowledged.put(subscription.getName(), subscription);
  }

  /// Starts replays until `end` is open.
  ///
  /// @param time the length of the run
  void replay(Duration time, CountDownLatch end) throws InterruptedException {
    long pause = Math.max(REPLAY_PAUSE_MIN.toNanos(), time.toNanos() / REPLAYS_MAX);
    for (int i = 1; i <= REPLAYS_MAX && !end.await(pause, TimeUnit.NANOSECONDS); i++) {
      Instant now = Instant.now();
      Subscription replay =
          to(WorkflowQueues.SEARCH)
              .setName("replay-" + i)
              .setSince(
                  Timestamp.newBuilder().setSeconds(now.minus(REPLAYED_PAST).getEpochSecond()))
              .setUntil(
                  Timestamp.newBuilder().setSeconds(now.plus(REPLAYED_FUTURE).getEpochSecond()))
              .build();
      while (!acknowledged.containsKey(replay.getName())) {
        try {
          put(replay);
        } catch (QueratorException e) {
          // Repeating a put must not restart its cursor.
          Thread.sleep(WorkflowCalls.RETRY_PAUSE);
        }
      }
    }
  }

  /// Whether all cursors have passed the last event, and all replays have ended.
  boolean hasCaughtUp() {
    return list().stream()
        .allMatch(one -> one.hasUntil() ? one.getEnded() : one.getBehindSeconds() == 0);
  }

  /// The acknowledged subscriptions with their current counts. One that the cluster has forgotten
  /// has copied nothing.
  List<WorkflowRest.Subscription> subscriptions() {
    Map<String, Subscription> listed =
        list().stream().collect(Collectors.toMap(Subscription::getName, one -> one));
    return acknowledged.values().stream()
        .map(put -> entry(put, requireNonNull(listed.getOrDefault(put.getName(), put))))
        .toList();
  }

  private static WorkflowRest.Subscription entry(Subscription put, Subscription listed) {
    return new WorkflowRest.Subscription(
        put.getName(),
        put.getTo(),
        List.copyOf(put.getKindsList()),
        micros(put.getSince()),
        put.hasUntil() ? micros(put.getUntil()) : Long.MAX_VALUE,
        listed.getCopied(),
        listed.getMissed());
  }

  static long micros(Timestamp time) {
    return TimeUnit.SECONDS.toMicros(time.getSeconds())
        + TimeUnit.NANOSECONDS.toMicros(time.getNanos());
  }

  private List<Subscription> list() {
    return client
        .subscriptions(SubscriptionsListRequest.newBuilder().setQueueName(EVENTS).build())
        .getItemsList();
  }
}
