package io.querator.chaos.job;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.JobEntry;
import io.querator.chaos.workload.SetUp;
import io.querator.chaos.workload.Tasks;
import io.querator.client.QueratorClient;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueStatsRequest;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.Subscription;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Produces jobs for the [CancellingWorker]s, cancels some of them at random times, redrives all
/// dead letters, and changes the queues' partition counts. Used by one thread.
public final class CancelWorkload implements AutoCloseable {
  private static final List<JobQueue> QUEUES =
      List.of(
          JobQueue.DEAD,
          JobQueue.KEPT,
          JobQueue.PLAIN,
          JobQueue.PARTS,
          JobQueue.SUBPARTS,
          JobQueue.OUTPUT);
  private static final List<JobQueue> REPARTITIONED =
      List.of(JobQueue.KEPT, JobQueue.PLAIN, JobQueue.PARTS, JobQueue.SUBPARTS);
  private static final List<JobQueue> SPLITTING =
      List.of(JobQueue.KEPT, JobQueue.PLAIN, JobQueue.PARTS);

  /// The jobs of one produce. In half of the calls, they form a group.
  private static final int BATCH = 3;

  private static final int PRODUCERS_MAX = 5;
  private static final int ATTEMPTS_MAX = 30;
  private static final int PLAIN_ONE_IN = 3;
  private static final int CANCELLED_ONE_IN = 5;
  private static final int CANCEL_DELAY_MAX_MILLIS = 2_000;
  private static final int DEAD_LETTERS_MAX = 200;
  private static final int POLL_MILLIS = 500;
  private static final int REPARTITION_MILLIS = 4_000;
  private static final int EMPTY_POLLS = 3;
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

  private final JobCalls calls;
  private final QueratorClient client;

  /// Open when the faults are over.
  private final CountDownLatch end = new CountDownLatch(1);

  /// Open when the queues are empty.
  private final CountDownLatch stop = new CountDownLatch(1);

  private final Tasks untilEnd = new Tasks();
  private final Tasks untilStop = new Tasks();
  private final Tasks producers = new Tasks();
  private final Tasks attempts = new Tasks();

  /// The origins of the jobs in [JobQueue#KEPT].
  private final Queue<String> kept = new ConcurrentLinkedQueue<>();

  /// @param startNanos the [System#nanoTime] at which the run began
  public CancelWorkload(URI nodes, History history, long startNanos) {
    calls = JobCalls.to(nodes, history, startNanos);
    client = calls.client();
  }

  /// Creates the queues and the workers, and starts `count` jobs evenly over `time`.
  public void start(int count, Duration time, long seed) {
    SplittableRandom seeds = new SplittableRandom(seed);
    QUEUES.forEach(queue -> SetUp.createQueue(client, queue.definition()));
    for (JobQueue queue : QUEUES) {
      if (queue.keeps) {
        client.subscribe(
            Subscription.newBuilder()
                .setQueueName(queue.text)
                .setName("copies")
                .setTo(JobQueue.OUTPUT.text)
                .build());
      }
      SplittableRandom random = seeds.split();
      untilStop.start(
          queue == JobQueue.DEAD
              ? () -> redriveAll(random)
              : () -> new CancellingWorker(calls, queue, attempts, end).work(random, stop));
    }
    untilStop.start(this::watchOutgoing);
    RandomGenerator changes = seeds.split();
    untilEnd.start(() -> repartition(changes));
    untilEnd.start(() -> produceAll(count, time.dividedBy(count).multipliedBy(BATCH), seeds));
  }

  private void produceAll(int count, Duration pause, SplittableRandom seeds)
      throws InterruptedException {
    for (int first = 0; first < count; first += BATCH) {
      RandomGenerator random = seeds.split();
      QueueProduceItem item =
          QueueProduceItem.newBuilder()
              .setUtf8("job")
              .setGroup(random.nextBoolean() ? "group-" + first : "")
              .build();
      List<QueueProduceItem> items = Collections.nCopies(Math.min(BATCH, count - first), item);
      producers.awaitFewerThan(PRODUCERS_MAX);
      attempts.awaitFewerThan(ATTEMPTS_MAX);
      producers.start(() -> produce(items, random));
      boolean _ = end.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void produce(List<QueueProduceItem> items, RandomGenerator random)
      throws InterruptedException {
    JobQueue queue = random.nextInt(PLAIN_ONE_IN) == 0 ? JobQueue.PLAIN : JobQueue.KEPT;
    for (String job : calls.produce(queue, items)) {
      if (queue.keeps) {
        kept.add(job);
      }
      if (random.nextInt(CANCELLED_ONE_IN) == 0) {
        boolean _ = end.await(random.nextInt(CANCEL_DELAY_MAX_MILLIS), TimeUnit.MILLISECONDS);
        calls.cancel(queue, job);
        calls.cancel(queue, job); // Repeating the call must be safe.
      }
    }
  }

  private void repartition(RandomGenerator random) throws InterruptedException {
    while (!end.await(REPARTITION_MILLIS, TimeUnit.MILLISECONDS)) {
      calls
          .operator()
          .repartition(
              REPARTITIONED.get(random.nextInt(REPARTITIONED.size())).definition(), random);
    }
  }

  /// Restarts or resumes the dead jobs, and asks for their states before and afterwards. A job that
  /// cannot be resumed is restarted in a later round.
  private void redriveAll(RandomGenerator random) throws InterruptedException {
    StorageItemsSearchRequest search =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(JobQueue.DEAD.text)
            .setState("waiting")
            .setLimit(DEAD_LETTERS_MAX)
            .build();
    while (!stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      long start = calls.now();
      List<StorageItem> letters =
          calls.repeat(() -> client.searchItems(search)).getItemsList().stream()
              .map(FoundItem::getItem)
              .toList();
      List<String> jobs = letters.stream().map(StorageItem::getOrigin).toList();
      jobs.forEach(job -> calls.history().add(new JobEntry.DeadLetter(calls.since(start), job)));
      if (!jobs.isEmpty()) {
        askAbout(letters);
        calls.redrive(
            QueueRedriveRequest.newBuilder()
                .setDeadQueue(JobQueue.DEAD.text)
                .addAllIds(jobs)
                .setResume(random.nextBoolean())
                .build());
        askAbout(letters);
      }
    }
  }

  private void askAbout(List<StorageItem> letters) throws InterruptedException {
    try (Tasks questions = new Tasks()) {
      for (StorageItem letter : letters) {
        JobQueue source = JobQueue.named(letter.getDeadFrom());
        if (source.keeps) {
          questions.start(() -> calls.ask(source, letter.getOrigin()));
        }
      }
      questions.finish(DRAIN_TIMEOUT);
    }
  }

  private void watchOutgoing() throws InterruptedException {
    while (!stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      for (JobQueue queue : SPLITTING) {
        long start = calls.now();
        QueueStatsRequest request = QueueStatsRequest.newBuilder().setQueueName(queue.text).build();
        if (calls
            .repeat(() -> client.stats(request))
            .getLogicalQueues(0)
            .getPartitionsList()
            .stream()
            .allMatch(one -> one.getFailures() == 0 && one.getOutgoing() == 0)) {
          calls.history().add(new Entry.NothingOutgoing(calls.since(start), queue.text));
        }
      }
    }
  }

  /// Lets the queues run empty, without waiting for that.
  public void beginDrain() {
    end.countDown();
  }

  /// Waits until the queues are empty, and asks for the outcome of each kept job.
  public void finish() throws InterruptedException {
    end.countDown();
    untilEnd.finish();
    producers.finish(DRAIN_TIMEOUT);
    awaitEmpty().forEach(queue -> calls.history().add(new Entry.Backlog(queue.text)));
    stop.countDown();
    untilStop.finish(DRAIN_TIMEOUT);
    attempts.finish(DRAIN_TIMEOUT);
    for (String job : kept) {
      calls.ask(JobQueue.KEPT, job);
    }
  }

  /// Returns the queues that still have work after the timeout. One poll is not enough, because it
  /// can miss an item that is moving between two queues.
  private List<JobQueue> awaitEmpty() throws InterruptedException {
    long deadline = calls.now() + DRAIN_TIMEOUT.toNanos();
    List<JobQueue> busy = QUEUES;
    for (int empty = 0; empty < EMPTY_POLLS && calls.now() < deadline; ) {
      Thread.sleep(POLL_MILLIS); // The nodes send no notification when the queues are empty.
      busy = QUEUES.stream().filter(queue -> !calls.operator().isEmpty(queue.text)).toList();
      empty = busy.isEmpty() ? empty + 1 : 0;
    }
    return busy;
  }

  @Override
  public void close() {
    end.countDown();
    stop.countDown();
    List.of(untilEnd, untilStop, producers, attempts).forEach(Tasks::close);
    client.close();
  }
}
