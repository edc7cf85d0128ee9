package io.querator.chaos.job;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.history.WorkerKill;
import io.querator.chaos.job.SagaPlan.Trouble;
import io.querator.chaos.process.Processes;
import io.querator.chaos.workload.Operator;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.chaos.workload.WorkerProcesses;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsFindRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Starts [Saga]s, and acts as their approver and their operator. The sagas run in
/// [WorkerProcesses], which are killed in turn. Used by one thread.
public final class SagaWorkload implements AutoCloseable {
  private static final JobQueue QUEUE = JobQueue.SAGAS;
  private static final int APPROVAL_DELAY_MAX_MILLIS = 5_000;
  private static final int RACE_MILLIS = 500;
  private static final int REPARTITION_MILLIS = 11_000;
  private static final int REDRIVE_PAUSE_MILLIS = 2_000;
  private static final int READERS = 8;
  private static final int SAGAS_MAX = 80;
  private static final Duration HEAD_START = Duration.ofSeconds(2);

  /// The run stops waiting for the last sagas when none has ended for this long.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final JobCalls calls;
  private final QueratorClient client;
  private final Path directory;
  private final WorkerProcesses processes;
  private final SagaRedrives redrives;

  /// Open when the faults are over.
  private final CountDownLatch end = new CountDownLatch(1);

  /// On a slow machine, this opens long after [#end].
  private final CountDownLatch allStarted = new CountDownLatch(1);

  private final Tasks untilEnd = new Tasks();
  private final Tasks sagas = new Tasks();
  private final Tasks redriver = new Tasks();

  /// The origins of the sagas whose checkpoints must exist in the end.
  private final Set<String> kept = ConcurrentHashMap.newKeySet();

  /// @param directory for the logs of the worker processes. It is created if necessary
  /// @param startNanos the [System#nanoTime] at which the run began
  public SagaWorkload(
      URI nodes, Processes launcher, Path directory, History history, long startNanos)
      throws IOException {
    this.directory = Files.createDirectories(directory);
    calls = JobCalls.to(nodes, history, startNanos);
    client = calls.client();
    redrives = new SagaRedrives(calls);
    processes =
        new WorkerProcesses(
            new WorkerProcesses.Program(
                launcher, SagaWorkerMain.class, WorkerKill.SAGA_PREFIX, nodes, directory),
            history,
            startNanos);
  }

  /// Creates the queues and the workers, and starts `count` sagas evenly over `time`.
  public void start(int count, Duration time, long seed) throws IOException {
    SetUp.createQueue(client, JobQueue.SAGAS_DEAD.definition());
    SetUp.createQueue(client, QUEUE.definition());
    processes.start();
    SplittableRandom seeds = new SplittableRandom(seed);
    RandomGenerator kills = seeds.split();
    RandomGenerator changes = seeds.split();
    redriver.start(redrives::work);
    untilEnd.start(() -> processes.killInTurn(kills, allStarted));
    untilEnd.start(() -> repartition(changes));
    untilEnd.start(() -> startAll(count, time.dividedBy(count), seeds));
  }

  /// A job cannot be resumed in a draining partition, so the last change makes all of them active.
  private void repartition(RandomGenerator random) throws InterruptedException {
    while (!end.await(REPARTITION_MILLIS, TimeUnit.MILLISECONDS)) {
      calls.operator().repartition(QUEUE.definition(), random);
    }
    QueueInfo all =
        QUEUE.definition().toBuilder().setRequestedPartitions(Operator.PARTITIONS_MAX).build();
    calls
        .operator()
        .change(QUEUE.text, Entry.Change.Setting.PARTITIONS, nodes -> nodes.updateQueue(all));
  }

  private void startAll(int count, Duration pause, SplittableRandom seeds)
      throws InterruptedException {
    long start = calls.now();
    for (int number = 0; number < count; number++) {
      SagaPlan plan = new SagaPlan(number);
      RandomGenerator random = seeds.split();
      sagas.awaitFewerThan(SAGAS_MAX);
      sagas.start(() -> follow(plan, random));
      boolean _ =
          end.await(start + (number + 1) * pause.toNanos() - calls.now(), TimeUnit.NANOSECONDS);
    }
    allStarted.countDown();
  }

  private void follow(SagaPlan plan, RandomGenerator random)
      throws IOException, InterruptedException {
    String job = produce(plan);
    if (plan.trouble() == Trouble.RESTARTED) {
      repair(job, plan);
    }
    switch (plan.timing()) {
      case AT_ONCE -> decide(job, plan, 0);
      case LATER -> decide(job, plan, random.nextInt(APPROVAL_DELAY_MAX_MILLIS));
      case AT_THE_TIMEOUT ->
          decide(job, plan, SagaPlan.TIMEOUT.toMillis() + random.nextInt(RACE_MILLIS));
      case BEFORE_THE_WAIT, NEVER -> {}
    }
    if (plan.trouble() == Trouble.RESUMED) {
      repair(job, plan);
    }
    Thread.sleep(HEAD_START); // Waiting for a running job costs the nodes a read for each change.
    JobEntry.Answer last = calls.awaitEnd(QUEUE, job);
    if (plan.trouble() == Trouble.FORGOTTEN && last.dead()) {
      forgetAndRedrive(job);
    }
  }

  private String produce(SagaPlan plan) throws InterruptedException {
    long start = calls.now();
    QueueProduceItem item =
        QueueProduceItem.newBuilder()
            .setUtf8(Integer.toString(plan.number()))
            .setAlias(plan.alias())
            .setGroup(plan.group())
            .build();
    List<String> ids = calls.produce(QUEUE, List.of(item));
    StorageItemsFindRequest find =
        StorageItemsFindRequest.newBuilder()
            .setQueueName(QUEUE.text)
            .setAlias(plan.alias())
            .build();
    String job =
        ids.isEmpty()
            ? calls.repeat(() -> client.findItem(find)).getItem().getOrigin()
            : ids.getFirst();
    calls.history().add(new SagaEntry.Order(calls.since(start), job, plan.toString()));
    kept.add(job);
    return job;
  }

  private void decide(String job, SagaPlan plan, long delayMillis) throws InterruptedException {
    boolean _ = end.await(delayMillis, TimeUnit.MILLISECONDS);
    long start = calls.now();
    try {
      calls.history().add(calls.repeat(() -> calls.signal(job, plan.decision())));
    } catch (QueratorException e) {
      if (!JobCalls.isInvalid(e)) {
        throw e;
      }
      calls.history().add(new SagaEntry.Signal(calls.since(start), job, plan.decision(), ""));
    }
  }

  /// Waits for the saga's death, fixes its bug, and redrives it until it is back.
  private void repair(String job, SagaPlan plan) throws IOException, InterruptedException {
    JobEntry.Answer death = calls.awaitEnd(QUEUE, job);
    Files.writeString(SagaPlan.fix(directory, job), "");
    while (death.dead()) {
      redrives.redrive(job, plan.trouble());
      if (!calls.ask(QUEUE, job).id().equals(death.id())) {
        return;
      }
      Thread.sleep(REDRIVE_PAUSE_MILLIS); // The saga's partition may be draining.
    }
  }

  /// Deletes the kept record of a dead saga, as the end of `keep` would, and then redrives it.
  private void forgetAndRedrive(String job) throws InterruptedException {
    // The deletion would also remove a dead letter that is still on its way.
    while (!hasDeadLetter(job)) {
      Thread.sleep(JobCalls.PAUSE); // The nodes send no notification when it arrives.
    }
    kept.remove(job);
    calls.history().add(new JobEntry.Deletion(calls.since(calls.now()), job));
    calls.repeat(() -> {
      client.deleteItems(
          StorageItemsDeleteRequest.newBuilder().setQueueName(QUEUE.text).addIds(job).build());
      return true;
    });
    while (!redrives.redrive(job, Trouble.FORGOTTEN) && hasDeadLetter(job)) {
      Thread.sleep(JobCalls.PAUSE); // A fault may have interrupted the redrive.
    }
  }

  private boolean hasDeadLetter(String job) throws InterruptedException {
    StorageItemsFindRequest request =
        StorageItemsFindRequest.newBuilder()
            .setQueueName(JobQueue.SAGAS_DEAD.text)
            .setId(job)
            .build();
    return ifKnown(() -> client.findItem(request)).isPresent();
  }

  /// Returns the response, or empty if the node does not know the job.
  private <T> Optional<T> ifKnown(Supplier<T> call) throws InterruptedException {
    try {
      return Optional.of(calls.repeat(call));
    } catch (QueratorException e) {
      if (!JobCalls.isInvalid(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Waits for the sagas, and records their outcomes and checkpoints. Sagas that do not end are
  /// left for the checker to find.
  public void finish() throws IOException, InterruptedException {
    end.countDown();
    untilEnd.finish();
    sagas.finishUnlessStuck(PATIENCE);
    redriver.finish(Duration.ZERO);
    processes.finish();
    for (String job : kept) {
      sagas.awaitFewerThan(READERS);
      sagas.start(() -> recordFinalState(job));
    }
    sagas.finishUnlessStuck(PATIENCE);
  }

  private void recordFinalState(String job) throws IOException, InterruptedException {
    Files.deleteIfExists(SagaPlan.fix(directory, job));
    calls.ask(QUEUE, job);
    long start = calls.now();
    QueueCheckpointsRequest request =
        QueueCheckpointsRequest.newBuilder().setQueueName(QUEUE.text).setId(job).build();
    Map<String, String> values =
        ifKnown(() -> client.checkpoints(request).getItemsList()).orElse(List.of()).stream()
            .collect(Collectors.toMap(Checkpoint::getName, JobCalls::value));
    calls.history().add(new SagaEntry.Stored(calls.since(start), job, values));
  }

  @Override
  public void close() throws IOException {
    end.countDown();
    List.of(untilEnd, sagas, redriver).forEach(Tasks::close);
    processes.close();
    client.close();
  }
}
