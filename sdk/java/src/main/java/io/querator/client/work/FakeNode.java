package io.querator.client.work;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.QueratorClient;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.client.ProduceChecks;
import io.querator.client.internal.testing.FakeCalls;
import io.querator.client.internal.testing.FakeJob;
import io.querator.client.internal.testing.FakeJobs;
import io.querator.client.internal.worker.Handlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A node for unit tests, with a simulated clock and without a network. Give its [#client()] to
/// your start-up code, producers and workers. Like a real node, it refuses a queue that was not
/// declared, and checkpoints in a queue without `keep`. Thread-safe.
///
/// ```java
/// try (FakeNode node = new FakeNode().crashAfterEachStep()) {
///   Shop shop = new Shop(node.client());
///   shop.place(order).signal("approval", true);
///   node.run(shop.worker());
/// }
/// ```
///
/// It only [records][#requests] schedules, subscriptions and push settings. It has no rate limits
/// or back-off between the attempts of a job, and does not deliver dead letters. Use a [LocalNode]
/// to test those. Jobs expire only if you have changed the queue's `expire_timeout` from its
/// default.
public final class FakeNode implements AutoCloseable {
  /// Leaves room for a loop of 100,000 rounds, each of which sleeps and wakes.
  private static final int ROUNDS_MAX = 250_000;

  private static final Instant NO_END = Instant.MAX.minusNanos(1);

  private final FakeJobs jobs = new FakeJobs();
  private final FakeCalls calls = new FakeCalls(jobs);
  private final QueratorClient client = calls.newClient();

  public FakeNode() {
    jobs.strict = true;
    jobs.client = client;
  }

  /// Returns a client whose calls this fake executes.
  public QueratorClient client() {
    return client;
  }

  /// Returns a declared queue, so that you can inspect its items.
  public FakeQueue queue(String name) {
    return jobs.queue(name).view;
  }

  /// Returns the successful requests of a call, such as [Call#SCHEDULES_PUT], in order.
  public <Q extends Message> List<Q> requests(Call<Q, ?> call) {
    return calls.requests(call);
  }

  /// Enqueues an outbox row, as a node does after the row's transaction has committed.
  public Produced insert(OutboxRow row) {
    ProduceChecks.require(!row.isOversized(), OutboxRow.OVERSIZED);
    return queue(row.queue()).produce(row.toItem());
  }

  /// Restarts a handler after each checkpoint that it stores, without using an attempt. This
  /// reveals side effects outside of steps.
  public FakeNode crashAfterEachStep() {
    synchronized (jobs) {
      jobs.crashes = true;
    }
    return this;
  }

  /// Checks that a crash or a wait cannot change what a handler does. [#run] throws an
  /// [AssertionError] if it can, for example because steps race or depend on a saved cursor.
  ///
  /// Each handler runs straight through on its own thread, and blocks while its job waits. For each
  /// of its steps and waits, the fake starts the handler again with the checkpoints of that moment,
  /// and compares what it would do next. These replays run no steps, but repeat the code around
  /// them.
  public FakeNode compareReplays() {
    jobs.comparesReplays = true;
    return this;
  }

  /// Runs jobs on this thread until none can continue. Whenever all jobs are waiting, the clock
  /// jumps to the end of the next delay, pause, hold or timeout. Do not start the workers.
  ///
  /// A job that blocks its group in a queue with `strict_order` is left for the next run, so that a
  /// test can deploy a fix. A batch has the jobs that are due, with one job of each group.
  ///
  /// @return the outcome of each attempt, in order. An attempt that starts a wait counts as
  ///   completed
  /// @throws IllegalStateException if the jobs never come to an end
  public List<Ending> run(Worker... workers) {
    synchronized (jobs) {
      jobs.queues
          .values()
          .forEach(queue -> queue.byId.values().forEach(job -> job.blocksGroup = false));
    }
    return runUntil(NO_END, workers);
  }

  /// Like [#run], but advances the clock by exactly `time`, so that you can act while a job waits.
  public List<Ending> runFor(Duration time, Worker... workers) {
    Instant end = jobs.after("").plus(Ranges.check("time", time, Duration.ZERO, Limits.KEEP_MAX));
    List<Ending> endings = runUntil(end, workers);
    // A part that has expired can end a join, and a job that nobody can read may be overdue.
    jobs.advanceTo(end);
    endings.addAll(runUntil(end, workers));
    return endings;
  }

  private List<Ending> runUntil(Instant end, Worker... workers) {
    List.of(workers).forEach(worker -> worker.declarations().runOnThisThread());
    List<Ending> endings = new ArrayList<>();
    for (int round = 0; round < ROUNDS_MAX; round++) {
      int before = endings.size();
      for (Worker worker : workers) {
        for (String queue : worker.queueNames()) {
          endings.addAll(
              jobs.drain(queue, queue, worker.settings(), job -> isDue(job, worker, end)));
        }
      }
      if (endings.size() == before && !advance(end)) {
        return endings;
      }
    }
    throw new IllegalStateException(
        "the jobs do not come to an end; use runFor() for an endless workflow. The last outcome was "
            + endings.subList(Math.max(0, endings.size() - 1), endings.size()));
  }

  /// A worker gives back a job that it cannot handle or read only once, or the run would never end.
  private boolean isDue(FakeJob job, Worker worker, Instant end) {
    Handlers handlers = worker.settings().handlers();
    return !job.dueAt.isAfter(jobs.now)
        && !isLeftForNextRun(job, end)
        && !job.declinedBy.getOrDefault(handlers, Instant.MIN).isAfter(jobs.now)
        && (job.item.getReleases() == 0 || handlers.has(job.queue, job.item.getKind()));
  }

  private static boolean isLeftForNextRun(FakeJob job, Instant end) {
    return job.blocksGroup && end.equals(NO_END);
  }

  /// Moves the clock to the next event, and returns false if there is none up to `end`.
  private boolean advance(Instant end) {
    synchronized (jobs) {
      List<FakeJob> pending =
          jobs.queues.values().stream()
              .flatMap(queue -> queue.byId.values().stream())
              .filter(job -> job.isSuspended() || (!job.hasEnded() && job.dueAt.isAfter(jobs.now)))
              .filter(job -> !job.dueAt.isAfter(end) && !isLeftForNextRun(job, end))
              .sorted(Comparator.comparing(job -> job.dueAt))
              .toList();
      Stream<Instant> holdEnds =
          jobs.queues.values().stream()
              .map(queue -> queue.heldUntil)
              .filter(time -> time.isAfter(jobs.now) && !time.isAfter(end));
      Optional<Instant> next =
          Stream.concat(pending.stream().limit(1).map(job -> job.dueAt), holdEnds)
              .min(Comparator.naturalOrder());
      if (next.isEmpty()) {
        return false;
      }
      jobs.advanceTo(Collections.max(List.of(jobs.now, next.get())));
      pending.stream()
          .filter(job -> job.isSuspended() && !job.dueAt.isAfter(jobs.now))
          .forEach(jobs::wake);
      return true;
    }
  }

  @Override
  public void close() {
    synchronized (jobs) {
      jobs.queues.values().forEach(queue -> queue.byId.values().forEach(FakeJob::abandonRun));
    }
    client.close();
  }
}
