package io.querator.chaos.fault;

import com.google.protobuf.Timestamp;
import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.history.History;
import io.querator.chaos.history.ServiceCheck;
import io.querator.chaos.history.Span;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Queues with one partition each, whose calls must succeed during an operator's mistake. The calls
/// bypass the load balancer, so that a node which works cannot hide one which does not. Used by the
/// injector's thread.
final class Canaries {
  static final String PREFIX = "canary-";

  /// Enough that some canaries share a database connection with any other partition of their node.
  private static final int QUEUES_PER_NODE = 8;

  /// How long a call may keep failing. This leaves time for a failover on a busy machine.
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
  private static final int LEASE_BATCH = 1_000;

  private final Cluster cluster;
  private final History history;
  private final LongSupplier clock;
  private final List<String> queues;

  Canaries(Cluster cluster, History history, LongSupplier clock) {
    this.cluster = cluster;
    this.history = history;
    this.clock = clock;
    queues =
        IntStream.range(0, QUEUES_PER_NODE * cluster.names().size())
            .mapToObj(i -> PREFIX + i)
            .toList();
  }

  void create() {
    try (QueratorClient client = client(cluster.names().getFirst())) {
      for (String queue : queues) {
        SetUp.createQueue(
            client,
            QueueInfo.newBuilder()
                .setQueueName(queue)
                .setLeaseTimeout("10s")
                .setExpireTimeout("24h")
                .setRequestedPartitions(1)
                .build());
      }
    }
  }

  /// Produces an item to each canary through each of `nodes`, and records the outcome.
  void checkProduces(ServiceCheck.Subject subject, List<String> nodes) throws InterruptedException {
    long start = clock.getAsLong();
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    try (Tasks tasks = new Tasks()) {
      nodes.forEach(node -> tasks.start(() -> produceToAll(node, failures)));
      tasks.finish();
    }
    history.add(
        new ServiceCheck(new Span(start, clock.getAsLong()), subject, List.copyOf(failures)));
  }

  private void produceToAll(String node, Queue<String> failures) throws InterruptedException {
    try (QueratorClient client = client(node);
        Tasks tasks = new Tasks()) {
      for (String queue : queues) {
        tasks.start(() ->
            repeat(() -> produce(client, queue))
                .ifPresent(error ->
                    failures.add("%s takes no item for %s: %s".formatted(node, queue, error))));
      }
      tasks.finish();
    }
  }

  private static boolean produce(QueratorClient client, String queue) {
    client.produce(
        request(queue, QueueProduceItem.newBuilder().setUtf8("canary")),
        REQUEST_TIMEOUT.multipliedBy(2));
    return true;
  }

  /// Produces an item whose `enqueue_at` is the real present time, and returns its payload.
  String produceDueNow(String node, String queue) {
    String payload = UUID.randomUUID().toString();
    Timestamp now = Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()).build();
    try (QueratorClient client = client(node)) {
      client.produce(
          request(queue, QueueProduceItem.newBuilder().setUtf8(payload).setEnqueueAt(now)));
    }
    return payload;
  }

  /// Leases until the item of [#produceDueNow] arrives, and records the outcome.
  ///
  /// @return whether the item arrived
  boolean checkDelivery(String node, String queue, String payload) throws InterruptedException {
    long start = clock.getAsLong();
    try (QueratorClient client = client(node)) {
      List<String> failures =
          repeat(() -> leases(client, queue, payload)).stream()
              .map(
                  error -> "%s does not deliver a due item of %s: %s".formatted(node, queue, error))
              .toList();
      history.add(
          new ServiceCheck(
              new Span(start, clock.getAsLong()), ServiceCheck.Subject.DUE_ITEM, failures));
      return failures.isEmpty();
    }
  }

  private static boolean leases(QueratorClient client, String queue, String payload) {
    QueueLeaseRequest request =
        QueueLeaseRequest.newBuilder()
            .setQueueName(queue)
            .setClientId(UUID.randomUUID().toString())
            .setBatchSize(LEASE_BATCH)
            .setRequestTimeout("2s")
            .build();
    return client.lease(request).getItemsList().stream()
        .anyMatch(item -> item.getBytes().toStringUtf8().equals(payload));
  }

  /// Repeats a call until it returns true, and returns the last error if it never does.
  private Optional<String> repeat(BooleanSupplier call) throws InterruptedException {
    long deadline = clock.getAsLong() + PATIENCE.toNanos();
    String error = "no success within " + PATIENCE.toSeconds() + " s";
    while (clock.getAsLong() < deadline) {
      try {
        if (call.getAsBoolean()) {
          return Optional.empty();
        }
      } catch (QueratorException e) {
        error = e.code() + " " + e.getMessage();
      }
      Thread.sleep(RETRY_PAUSE);
    }
    return Optional.of(error);
  }

  private static QueueProduceRequest request(String queue, QueueProduceItem.Builder item) {
    return QueueProduceRequest.newBuilder().setQueueName(queue).addItems(item).build();
  }

  private QueratorClient client(String node) {
    URI uri = cluster.uri(node).orElseThrow(() -> new IllegalStateException(node + " has exited"));
    return new QueratorClient(
        ClientSettings.builder(List.of(uri))
            .requestTimeout(REQUEST_TIMEOUT)
            .callTimeout(PATIENCE)
            .build());
  }
}
