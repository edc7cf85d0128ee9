package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Items that have only one attempt, so that each lease that reaches no worker makes a dead letter.
///
/// Each client keeps to one node, and waits for its responses for longer than any pause. So the
/// history shows exactly which leases were delivered. The queues' leases outlast the faults, and
/// those of their dead-letter queues can expire while a node is paused.
public final class SingleAttemptWorkload implements AutoCloseable {
  /// Each queue has one partition, because a node would otherwise prefer its own and forward
  /// little.
  private static final int QUEUES = 3;

  private static final int LEASE_MILLIS = 30_000;
  private static final int DEAD_LEASE_MILLIS = 3_000;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /// A call that outlasts a pause can still get the items that were leased for it before.
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(10);

  private static final int PRODUCE_BATCH = 5;

  /// With these two, items wait at 50 items a second, so that most calls lease something at once.
  private static final int LEASE_BATCH_MAX = 2;

  private static final int WORK_MAX_MILLIS = 600;

  /// The other workloads have lower client numbers.
  private static final int FIRST_CLIENT = 10_000;

  private final List<QueratorClient> nodes;
  private final QueratorClient operator;
  private final List<Run> runs;
  private final List<Entry.Queue> queues = new ArrayList<>();
  private final History history;
  private final CountDownLatch end = new CountDownLatch(1);
  private final Tasks tasks = new Tasks();
  private int clients = FIRST_CLIENT;

  /// @param uris of the nodes, without the load balancer, which hangs up on a paused node
  /// @param clock nanoseconds since the run began
  /// @param startedAt when that was, by the wall clock
  public SingleAttemptWorkload(
      List<URI> uris, Mix mix, History history, LongSupplier clock, Instant startedAt) {
    this.history = history;
    operator = new QueratorClient(ClientSettings.builder(uris).callTimeout(PATIENCE).build());
    nodes =
        uris.stream()
            .map(uri -> ClientSettings.builder(List.of(uri)).keys(false).answerMargin(PATIENCE))
            .map(settings -> new QueratorClient(settings.build()))
            .toList();
    runs =
        nodes.stream()
            .map(node -> new Run(new Caller(node, clock), history, clock, startedAt, end, mix))
            .toList();
  }

  /// Starts a producer and two workers for each node and queue. The producers spread up to `items`
  /// items over `time`.
  public void start(int items, Duration time, long seed) {
    SplittableRandom seeds = new SplittableRandom(seed);
    int share = Math.ceilDiv(items, QUEUES * runs.size());
    for (int i = 0; i < QUEUES; i++) {
      Entry.Queue dead = create(new Entry.Queue("single-dead-" + i, 1, DEAD_LEASE_MILLIS, "", 0));
      Entry.Queue queue = create(new Entry.Queue("single-" + i, 1, LEASE_MILLIS, dead.name(), 1));
      for (Run run : runs) {
        int producer = ++clients;
        tasks.start(() -> produce(run, producer, queue, share, time));
        startWorker(run, queue, seeds.split());
        startWorker(run, dead, seeds.split());
      }
    }
  }

  private Entry.Queue create(Entry.Queue queue) {
    SetUp.createQueue(operator, queue);
    history.add(queue);
    queues.add(queue);
    return queue;
  }

  private void startWorker(Run run, Entry.Queue queue, RandomGenerator random) {
    Calls calls = new Calls(run, ++clients);
    tasks.start(() -> work(run, calls, queue, random));
  }

  private static void produce(Run run, int client, Entry.Queue queue, int items, Duration time)
      throws InterruptedException {
    Calls calls = new Calls(run, client);
    for (int first = 0; first < items && run.goesOn(); first += PRODUCE_BATCH) {
      List<String> payloads =
          IntStream.range(first, Math.min(items, first + PRODUCE_BATCH))
              .mapToObj(number -> client + "-" + number)
              .toList();
      calls.produce(queue, null, payloads, Due.NOW);
      run.pause(time.toMillis() * payloads.size() / items);
    }
  }

  /// Rejects half of the items that have one attempt, so that the dead-letter queue has work too.
  private static void work(Run run, Calls calls, Entry.Queue queue, RandomGenerator random)
      throws InterruptedException {
    boolean isDeadQueue = queue.deadQueue().isEmpty();
    QueueLeaseResponse held = null;
    while (held != null || run.goesOn()) {
      run.pause(random.nextInt(WORK_MAX_MILLIS));
      int batch = isDeadQueue ? 1 : random.nextInt(1, LEASE_BATCH_MAX + 1);
      if (held == null) {
        held = calls.lease(queue, batch, LEASE_TIMEOUT);
        continue;
      }
      List<QueueLeaseItem> items = held.getItemsList();
      held = null;
      if (!isDeadQueue && random.nextBoolean()) {
        calls.retry(queue, 0, items, Due.NOW, true);
      } else if (run.goesOn() && random.nextInt(8) > 0) {
        held = calls.next(queue, 0, items, List.of(), batch);
      } else {
        calls.complete(queue, 0, items);
      }
    }
  }

  /// Ends the clients, waits until all leases have ended, and records what the queues contain.
  public void finish() throws InterruptedException {
    end.countDown();
    tasks.finish();
    new Inventory(operator).atRest(queues, PATIENCE).forEach(history::add);
  }

  @Override
  public void close() {
    end.countDown();
    tasks.close();
    nodes.forEach(QueratorClient::close);
    operator.close();
  }
}
