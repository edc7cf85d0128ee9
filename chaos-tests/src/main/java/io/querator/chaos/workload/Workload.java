package io.querator.chaos.workload;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.FlowItem;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Result;
import io.querator.client.Backoff;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.StorageItem;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// All clients of a run. It makes the same calls for the same seed, as far as the answers are the
/// same.
public final class Workload implements AutoCloseable {
  private static final int PRODUCERS = 4;
  private static final int GROUP_PRODUCERS = 2;
  private static final int CONSUMERS = 10;
  private static final int DAWDLERS = 6;
  private static final int STRICT_CONSUMERS = 3;
  private static final int QUITTERS = 3;
  private static final int SLEEPERS = 6;
  private static final int PROBES_PER_NODE = 2;
  private static final int PRODUCE_PAUSE_MILLIS = 150;
  private static final int BURST_PAUSE_MILLIS = 3_000;
  private static final int DRAIN_BATCH = 1_000;
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

  /// How long the last leases and calls may take to be over; many times what is needed.
  private static final Duration DRAIN = Duration.ofMinutes(1);

  private static final Duration OPERATOR_TIMEOUT = Duration.ofMinutes(1);

  private final QueratorClient client;

  /// For the calls before and after the faults, which must succeed on a busy machine too.
  private final QueratorClient operator;

  private final Inventory inventory;
  private final Run run;
  private final long seed;
  private final List<Entry.Queue> probes;
  private final List<Entry.Queue> idle;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> workers = new ArrayList<>();

  /// Numbers of clients; used by one thread at a time.
  private int clients;

  /// @param nodes where calls go
  /// @param clock nanoseconds since the run began
  /// @param startedAt when that was, by the wall clock
  public Workload(
      URI nodes, Mix mix, long seed, History history, LongSupplier clock, Instant startedAt) {
    this.seed = seed;
    probes = Queues.probes(PROBES_PER_NODE * mix.nodes());
    idle = Queues.idle(mix.replicated() ? SLEEPERS : 0);
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(nodes))
                .keys(false)
                .requestTimeout(Duration.ofSeconds(5))
                .callTimeout(Duration.ofSeconds(8))
                .connectTimeout(Duration.ofSeconds(2))
                .backoff(new Backoff(Duration.ofMillis(20), Duration.ofMillis(100)))
                .build());
    operator =
        new QueratorClient(
            ClientSettings.builder(List.of(nodes)).callTimeout(OPERATOR_TIMEOUT).build());
    inventory = new Inventory(operator);
    Caller caller = new Caller(client, clock);
    run = new Run(caller, history, clock, startedAt, new CountDownLatch(1), mix);
  }

  /// Creates the queues, and produces a first item, so that even the earliest fault on a busy
  /// machine comes after an acknowledgement.
  public void prepare() {
    if (isOff()) {
      return;
    }
    for (Entry.Queue queue : Queues.worked()) {
      create(queue);
    }
    probes.forEach(this::create);
    idle.forEach(this::create);
    if (pauses()) {
      create(Queues.PAUSED);
    }
    create(FlowItem.QUEUE);
    operator.updateQueue(
        QueueInfo.newBuilder()
            .setQueueName(FlowItem.QUEUE.name())
            .setFlow(FlowClient.FLOW)
            .build());
    create(Schedules.QUEUE);
    Schedules.ALL.forEach(operator::putSchedule);
    create(FlowItem.STRICT);
    operator.updateQueue(FlowClient.STRICT_SETTINGS);
    produceOne(0);
  }

  /// Produces items as the client `number`, until one of them is acknowledged.
  private void produceOne(int number) {
    Calls calls = new Calls(run, number);
    long end = System.nanoTime() + OPERATOR_TIMEOUT.toNanos();
    for (int i = 0; calls.produce(Queues.ONE, number + "-" + i) != Result.OK; i++) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("the nodes accept no item");
      }
    }
  }

  private boolean isOff() {
    return run.mix().loadPercent() == 0;
  }

  private boolean pauses() {
    return run.mix().replicated();
  }

  private void create(Entry.Queue queue) {
    create(operator, queue);
  }

  private void create(QueratorClient by, Entry.Queue queue) {
    SetUp.createQueue(by, queue);
    run.history().add(queue);
  }

  @FunctionalInterface
  private interface Work {
    void work() throws InterruptedException;
  }

  /// Has all clients begin.
  public void start() {
    threads.execute(new Pulse(run.history(), run.clock())::watch);
    if (isOff()) {
      return;
    }
    for (int i = 0; i < PRODUCERS; i++) {
      begin(new Producer(run, ++clients, random(clients), PRODUCE_PAUSE_MILLIS)::work);
    }
    for (int i = 0; i < CONSUMERS; i++) {
      begin(new Consumer(run, threads, ++clients, random(clients))::work);
    }
    for (Entry.Queue probe : probes) {
      begin(new Prober(run, threads, probe, ++clients)::work);
    }
    RandomGenerator random = random(++clients);
    begin(() -> bursts(random));
    for (int i = 0; i < QUITTERS; i++) {
      begin(new Quitter(run, Queues.LEFT, ++clients, random(clients))::work);
    }
    begin(flowClient()::produceForTenants);
    for (int i = 0; i < GROUP_PRODUCERS; i++) {
      begin(flowClient()::produceForGroups);
    }
    begin(flowClient()::repartition);
    for (int i = 0; i < DAWDLERS; i++) {
      begin(flowClient()::dawdle);
    }
    for (int i = 0; i < CONSUMERS; i++) {
      begin(flowClient()::consume);
    }
    for (Entry.Queue queue : idle) {
      begin(new Sleeper(run, queue, ++clients, random(clients))::work);
    }
    if (pauses()) {
      begin(new Pauser(run, Queues.PAUSED, ++clients)::work);
    }
    begin(strictClient()::produceForFewGroups);
    begin(strictClient()::repartition);
    for (int i = 0; i < STRICT_CONSUMERS; i++) {
      begin(strictClient()::failOften);
    }
  }

  private FlowClient flowClient() {
    return new FlowClient(run, FlowItem.QUEUE, ++clients, random(clients));
  }

  private FlowClient strictClient() {
    return new FlowClient(run, FlowItem.STRICT, ++clients, random(clients));
  }

  private RandomGenerator random(int client) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed * 1_000 + client);
  }

  private void begin(Work work) {
    workers.add(
        threads.submit(() -> {
          work.work();
          return null;
        }));
  }

  private void bursts(RandomGenerator random) throws InterruptedException {
    for (int number = 1; run.goesOn(); number++) {
      burst(client, number, random);
      run.pace(BURST_PAUSE_MILLIS);
    }
  }

  /// @param admin creates and deletes the queue
  private void burst(QueratorClient admin, int number, RandomGenerator random)
      throws InterruptedException {
    Entry.Queue queue = Queues.burst(number);
    try {
      create(admin, queue);
      new Burst(run, threads, queue, Integer.MAX_VALUE / 2 + 10 * number).work(random);
      admin.deleteQueue(
          QueuesDeleteRequest.newBuilder().setQueueName(queue.name()).setForce(true).build());
    } catch (QueratorException e) {
      // A fault has kept the queue from being created or deleted. Other clients notice that too.
      run.pause(BURST_PAUSE_MILLIS);
    }
  }

  /// Whether a client has come to an end, which none does before [#finish].
  public boolean hasFailed() {
    return workers.stream().anyMatch(Future::isDone);
  }

  /// Has all clients end, waits until all leases have run out, records what is there, completes all
  /// of it, and records what is there then.
  public void finish() throws InterruptedException {
    run.end().countDown();
    if (isOff()) {
      return;
    }
    for (Future<?> worker : workers) {
      try {
        worker.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a client failed", e.getCause());
      }
    }
    // On a busy machine, the last fault may have lasted until the clients ended.
    produceOne(++clients);
    List<Entry.Queue> worked = new ArrayList<>(Queues.worked());
    worked.addAll(idle);
    List<Entry.Queue> all = new ArrayList<>(worked);
    if (pauses()) {
      all.add(Queues.PAUSED);
    }
    all.addAll(probes);
    all.add(FlowItem.QUEUE);
    all.add(FlowItem.STRICT);
    recordRest(all);
    List<Future<?>> drains = new ArrayList<>();
    for (Entry.Queue queue : worked) {
      Calls calls = new Calls(run, ++clients);
      drains.add(threads.submit(() -> drain(calls, queue)));
    }
    for (Future<?> drain : drains) {
      try {
        drain.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("the rest cannot be leased", e.getCause());
      }
    }
    // Draining the other queues may have dead-lettered items.
    drain(new Calls(run, ++clients), Queues.DEAD);
    worked.forEach(queue -> run.history().add(new Entry.Drained(queue.name())));
    recordRest(all);
    recordScheduled();
    // A last burst runs without faults, because a fault exempts a burst from the check of order.
    burst(operator, 0, random(++clients));
  }

  private void recordScheduled() {
    for (int partition = 0; partition < Schedules.QUEUE.partitions(); partition++) {
      for (StorageItem item : inventory.items(Schedules.QUEUE, partition)) {
        run.history().add(Schedules.entry(partition, item));
      }
    }
  }

  private void recordRest(List<Entry.Queue> queues) {
    inventory.atRest(queues, DRAIN).forEach(run.history()::add);
  }

  private void drain(Calls calls, Entry.Queue queue) {
    new Drain(run.clock(), DRAIN).run(() -> inventory.isEmpty(queue), () -> consume(calls, queue));
  }

  /// Leases and completes one batch, and returns its payloads.
  private static List<String> consume(Calls calls, Entry.Queue queue) {
    QueueLeaseResponse answer = calls.lease(queue, DRAIN_BATCH / queue.partitions(), POLL_TIMEOUT);
    if (answer == null) {
      return List.of();
    }
    calls.complete(queue, answer.getPartition(), answer.getItemsList());
    return answer.getItemsList().stream().map(item -> item.getBytes().toStringUtf8()).toList();
  }

  @Override
  public void close() {
    run.end().countDown();
    threads.shutdownNow();
    client.close();
    operator.close();
  }
}
