package io.querator.chaos.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.workload.SetUp;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.Push;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.QueueStatsResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Produces numbered webhooks, and receives them from the cluster on the loopback interface. Used
/// by one thread.
public final class WebhookWorkload implements AutoCloseable {
  private static final String QUEUE = "webhooks";
  private static final int PARTITIONS = 3;
  private static final int TENANTS = 5;
  private static final int BATCH = 10;

  /// The receiver takes this long, so that faults find requests that are running.
  private static final Duration RESPONSE_TIME = Duration.ofMillis(50);

  /// The first request for every such number gets a 503.
  private static final int FAILING_EVERY = 10;

  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_PAUSE = Duration.ofMillis(500);

  private final QueratorClient client;
  private final History history;
  private final LongSupplier clock;
  private final HttpServer receiver;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch end = new CountDownLatch(1);
  private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<Integer, List<Entry.WebhookRequest>> requests = new ConcurrentHashMap<>();
  private Future<?> producer = CompletableFuture.completedFuture(null);

  /// @param clock nanoseconds since the run began
  public WebhookWorkload(URI nodes, History history, LongSupplier clock) throws IOException {
    this.history = history;
    this.clock = clock;
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(nodes)).callTimeout(CALL_TIMEOUT).build());
  }

  /// Creates the queue, and starts to produce `count` webhooks evenly over `time`.
  public void start(int count, Duration time) {
    receiver.setExecutor(threads);
    receiver.createContext("/", this::receive);
    receiver.start();
    SetUp.createQueue(
        client,
        QueueInfo.newBuilder()
            .setQueueName(QUEUE)
            .setRequestedPartitions(PARTITIONS)
            .setLeaseTimeout("30s")
            .setExpireTimeout("24h")
            .setRetryDelay("100ms")
            .build());
    SetUp.putPush(client, Push.newBuilder().setQueueName(QUEUE).addPrefixes(url()).build());
    Duration pause = time.multipliedBy(BATCH).dividedBy(count);
    producer =
        threads.submit(() -> {
          int first = 0;
          do {
            produce(IntStream.range(first, Math.min(first + BATCH, count)).boxed().toList());
            first += BATCH;
          } while (first < count && !end.await(pause.toNanos(), TimeUnit.NANOSECONDS));
          return null;
        });
  }

  private String url() {
    return "http://127.0.0.1:" + receiver.getAddress().getPort() + "/";
  }

  private void produce(List<Integer> numbers) {
    QueueProduceRequest.Builder request = QueueProduceRequest.newBuilder().setQueueName(QUEUE);
    for (int number : numbers) {
      requests.put(number, new CopyOnWriteArrayList<>());
      request
          .addItemsBuilder()
          .setUtf8(Integer.toString(number))
          .setTenant("t" + number % TENANTS)
          .putHeaders("push-url", url());
    }
    try {
      client.produce(request.build());
      acknowledged.addAll(numbers);
    } catch (QueratorException e) {
      // Faults make calls fail. These webhooks may or may not arrive.
    }
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      int number = Integer.parseInt(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      List<Entry.WebhookRequest> earlier = requireNonNull(requests.get(number));
      boolean accepted = number / TENANTS % FAILING_EVERY != 0 || !earlier.isEmpty();
      String id = String.valueOf(exchange.getRequestHeaders().getFirst("webhook-id"));
      earlier.add(new Entry.WebhookRequest(clock.getAsLong(), id, accepted));
      Thread.sleep(RESPONSE_TIME);
      exchange.sendResponseHeaders(accepted ? 204 : 503, -1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops producing, waits until the queue is empty, and records what has arrived. Webhooks that
  /// do not arrive in time are left for the checker to find.
  public void finish() throws InterruptedException {
    end.countDown();
    try {
      producer.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the producer of webhooks failed", e);
    }
    long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
    while (!isDrained() && System.nanoTime() < deadline) {
      Thread.sleep(POLL_PAUSE);
    }
    new TreeMap<>(requests)
        .forEach((number, all) ->
            history.add(
                new Entry.Webhook(number, acknowledged.contains(number), List.copyOf(all))));
  }

  private boolean isDrained() {
    try {
      QueueStatsResponse stats =
          client.stats(QueueStatsRequest.newBuilder().setQueueName(QUEUE).build());
      return stats.getLogicalQueues(0).getPartitionsList().stream()
          .allMatch(one -> one.getFailures() == 0 && one.getTotal() + one.getScheduled() == 0);
    } catch (QueratorException e) {
      // The cluster may still be recovering from the last fault.
      return false;
    }
  }

  @Override
  public void close() {
    receiver.stop(0);
    threads.shutdownNow();
    client.close();
  }
}
