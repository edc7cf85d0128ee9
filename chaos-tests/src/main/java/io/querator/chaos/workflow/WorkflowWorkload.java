package io.querator.chaos.workflow;

import io.querator.chaos.history.History;
import io.querator.chaos.history.WorkflowStart;
import io.querator.chaos.process.Processes;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.chaos.workload.WorkerProcesses;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueProduceRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Starts workflows of the five [Programs], and waits for their results. The items are handled by
/// two [WorkerProcesses], which are killed in turn, and by a [LateWorker] for each queue. Used by
/// one thread.
public final class WorkflowWorkload implements AutoCloseable {
  private static final Duration REPARTITION_PAUSE = Duration.ofSeconds(13);
  private static final int PARTITIONS_MAX = 3;
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

  private final QueratorClient client;
  private final History history;
  private final WorkflowCalls calls;
  private final Topic topic;

  /// Open when no more workflows are started, and no more workers are killed or late.
  private final CountDownLatch end = new CountDownLatch(1);

  /// Open when the late workers stop leasing.
  private final CountDownLatch stop = new CountDownLatch(1);

  /// The tasks that run until [#end].
  private final Tasks drivers = new Tasks();

  private final Tasks lateWorkers = new Tasks();
  private final Tasks attempts = new Tasks();
  private final Tasks waiters = new Tasks();

  private final WorkerProcesses processes;
  private final Queue<WorkflowStart> started = new ConcurrentLinkedQueue<>();

  /// @param directory for the logs of the worker processes; created
  /// @param startNanos the [System#nanoTime] at which the run began
  public WorkflowWorkload(
      URI nodes, Processes launcher, Path directory, History history, long startNanos)
      throws IOException {
    this.history = history;
    processes =
        new WorkerProcesses(
            new WorkerProcesses.Program(
                launcher, WorkerMain.class, "w", nodes, Files.createDirectories(directory)),
            history,
            startNanos);
    client =
        new QueratorClient(
            ClientSettings.builder(List.of(nodes)).callTimeout(CALL_TIMEOUT).build());
    calls = new WorkflowCalls(client, history, () -> System.nanoTime() - startNanos);
    topic = new Topic(calls);
  }

  /// Creates the queues and the workers, and starts `count` workflows evenly over `time`.
  public void start(int count, Duration time, long seed) throws IOException, InterruptedException {
    SetUp.createQueue(client, WorkflowQueues.definition(WorkflowQueues.DEAD).build());
    WorkflowQueues.ALL.forEach(
        queue -> SetUp.createQueue(client, WorkflowQueues.definition(queue).build()));
    topic.subscribe();
    processes.start();
    SplittableRandom seeds = new SplittableRandom(seed);
    for (String queue : WorkflowQueues.WORKED) {
      RandomGenerator random = seeds.split();
      lateWorkers.start(() -> new LateWorker(calls, queue, attempts, end).work(random, stop));
    }
    RandomGenerator kills = seeds.split();
    drivers.start(() -> processes.killInTurn(kills, end));
    drivers.start(() -> repartition(seeds));
    drivers.start(() -> topic.subscribeMore(time, end));
    drivers.start(() -> startWorkflows(count, time.dividedBy(count)));
  }

  private void repartition(RandomGenerator random) throws InterruptedException {
    while (!end.await(REPARTITION_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
      List<String> queues = WorkflowQueues.REPARTITIONED;
      try {
        client.updateQueue(
            WorkflowQueues.definition(queues.get(random.nextInt(queues.size())))
                .setRequestedPartitions(random.nextInt(1, PARTITIONS_MAX + 1))
                .build());
      } catch (QueratorException e) {
        // Faults make calls fail, and any partition count is fine.
      }
    }
  }

  private void startWorkflows(int count, Duration pause) throws InterruptedException {
    int index = 0;
    do {
      Programs.First first = Programs.first(index);
      waiters.start(() -> startAndFollow(first));
    } while (++index < count && !end.await(pause.toNanos(), TimeUnit.NANOSECONDS));
  }

  private void startAndFollow(Programs.First first) throws InterruptedException {
    long start = calls.clock().getAsLong();
    String queue = first.item().queue();
    String origin = produce(first);
    WorkflowStart entry =
        new WorkflowStart(
            calls.since(start), queue, first.item().payload(), origin, first.expected());
    history.add(entry);
    if (!origin.isEmpty()) {
      started.add(entry);
      calls.follow(queue, origin);
    }
  }

  /// @return the item's id, or an empty string if it is not known
  private String produce(Programs.First first) {
    try {
      return client
          .produceWithIds(
              QueueProduceRequest.newBuilder()
                  .setQueueName(first.item().queue())
                  .addItems(WorkflowCalls.item(first.item()).setReference(first.item().payload()))
                  .build())
          .getIdsList()
          .stream()
          .findFirst()
          .orElse("");
    } catch (QueratorException e) {
      // Faults make calls fail. This workflow may or may not run.
      return "";
    }
  }

  /// Waits until all workflows have ended, asks for each result again, and records what the queues
  /// contain. Workflows that do not end in time are left for the checker to find.
  public void finish() throws IOException, InterruptedException {
    end.countDown();
    drivers.finish(DRAIN_TIMEOUT);
    long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
    waiters.finish(DRAIN_TIMEOUT);
    FinalState state = new FinalState(client, topic);
    state.awaitRest(Duration.ofNanos(deadline - System.nanoTime()));
    stop.countDown();
    processes.finish();
    lateWorkers.finish(Duration.ZERO);
    attempts.finish(DRAIN_TIMEOUT);
    started.forEach(calls::askOnce);
    for (String queue : WorkflowQueues.ALL) {
      history.add(state.of(queue));
    }
  }

  @Override
  public void close() throws IOException {
    end.countDown();
    List.of(drivers, lateWorkers, attempts, waiters).forEach(Tasks::close);
    processes.close();
    client.close();
  }
}
