package io.querator.chaos.workflow;

import static io.querator.chaos.workflow.WorkflowQueues.EVENTS;

import com.google.protobuf.Timestamp;
import io.querator.chaos.history.Span;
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

/// The subscriptions of the run's topic: three from the start, and more during the run. Safe for
/// use by many threads.
final class Topic {
  private static final Duration ROUND_PAUSE_MIN = Duration.ofSeconds(15);

  /// A queue can have 100 subscriptions, and each round adds two.
  private static final int ROUNDS_MAX = 40;

  /// A replay starts in the past and ends in the future, so it has to catch up without a gap.
  private static final Duration REPLAYED_PAST = Duration.ofSeconds(20);

  private static final Duration REPLAYED_FUTURE = Duration.ofSeconds(3);

  private static final Duration PUT_TIMEOUT = Duration.ofMinutes(5);

  private final WorkflowCalls calls;
  private final QueratorClient client;

  /// By the name of the subscription.
  private final Map<String, Put> acknowledged = new ConcurrentSkipListMap<>();

  private record Put(Subscription subscription, Span span) {}

  Topic(WorkflowCalls calls) {
    this.calls = calls;
    client = calls.client();
  }

  void subscribe() throws InterruptedException {
    put(to(WorkflowQueues.BILLING).addKinds("order.paid").build());
    put(to(WorkflowQueues.MAIL).addKinds("order.*").build());
    put(to(WorkflowQueues.SEARCH).build());
  }

  private static Subscription.Builder to(String queue) {
    return Subscription.newBuilder().setQueueName(EVENTS).setTo(queue).setName(queue);
  }

  /// Repeats the call until it succeeds. That must not restart the subscription's cursor.
  ///
  /// @throws QueratorException if it still fails after [#PUT_TIMEOUT]
  private void put(Subscription subscription) throws InterruptedException {
    long start = calls.clock().getAsLong();
    while (true) {
      try {
        client.subscribe(subscription);
        acknowledged.put(subscription.getName(), new Put(subscription, calls.since(start)));
        return;
      } catch (QueratorException e) {
        if (calls.clock().getAsLong() - start > PUT_TIMEOUT.toNanos()) {
          throw e;
        }
        Thread.sleep(WorkflowCalls.RETRY_PAUSE); // A fault has made the call fail.
      }
    }
  }

  /// In each round until `end` is open, adds a replay, and a subscription that starts at once.
  ///
  /// @param time the length of the run
  void subscribeMore(Duration time, CountDownLatch end) throws InterruptedException {
    long pause = Math.max(ROUND_PAUSE_MIN.toNanos(), time.toNanos() / ROUNDS_MAX);
    for (int i = 1; i <= ROUNDS_MAX && !end.await(pause, TimeUnit.NANOSECONDS); i++) {
      Instant now = Instant.now();
      Subscription replay =
          to(WorkflowQueues.SEARCH)
              .setName("replay-" + i)
              .setSince(
                  Timestamp.newBuilder().setSeconds(now.minus(REPLAYED_PAST).getEpochSecond()))
              .setUntil(
                  Timestamp.newBuilder().setSeconds(now.plus(REPLAYED_FUTURE).getEpochSecond()))
              .build();
      put(replay);
      put(to(WorkflowQueues.AUDIT).setName("audit-" + i).addKinds("user.*").build());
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
        .map(put -> entry(put.subscription(), put.span(), listed))
        .toList();
  }

  private static WorkflowRest.Subscription entry(
      Subscription put, Span span, Map<String, Subscription> all) {
    Subscription listed = all.getOrDefault(put.getName(), put);
    return new WorkflowRest.Subscription(
        put.getName(),
        span,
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
