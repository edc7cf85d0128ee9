package io.querator.client.task;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorClient;
import io.querator.client.work.NewItem;
import io.querator.client.work.Producer;
import io.querator.client.work.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Enqueues the jobs of [Task]s, and builds their workers. Share one instance among all threads, so
/// that their jobs are batched. Close it before its client, which it leaves open.
public final class Tasks implements AutoCloseable {
  private final QueratorClient client;
  private final boolean strict;
  private final ArgumentChecks checks;

  /// Guarded by this object's lock, as is `closed`.
  private final Map<String, Producer> producers = new HashMap<>();

  private boolean closed;

  /// Creates tasks that only log a warning for what [#strict] refuses.
  public Tasks(QueratorClient client) {
    this(client, false);
  }

  private Tasks(QueratorClient client, boolean strict) {
    this.client = requireNonNull(client, "client");
    this.strict = strict;
    this.checks = new ArgumentChecks(strict);
  }

  /// Creates tasks that refuse what could silently change a value. Their workers are
  /// [strict][Worker.Builder#strict], and an argument that is declared as `Object` or with a raw
  /// type may contain only strings, numbers, booleans, lists, and maps with string keys. The unique
  /// jobs that they enqueue [protect a workflow that has begun][NewItem#protectStarted].
  public static Tasks strict(QueratorClient client) {
    return new Tasks(client, true);
  }

  /// Blocks until the job is stored durably. A missing queue is created, but an existing queue is
  /// never changed.
  public <P extends Record, R> Job<R> enqueue(Task<P, R> task, P payload) {
    return enqueueAll(task, List.of(payload)).get(0);
  }

  /// Enqueues up to 1,000 jobs in one request. See [Producer#produceAll].
  public <P extends Record, R> List<Job<R>> enqueueAll(Task<P, R> task, List<P> payloads) {
    List<NewItem> items =
        payloads.stream().map(payload -> task.itemWithoutQueue(payload, strict)).toList();
    payloads.forEach(checks::check);
    return producer(task).produceAll(items).stream()
        .map(produced -> job(task, produced.id()))
        .toList();
  }

  /// Like [#enqueue], but does not wait for the response. See [Producer#produceAsync].
  public <P extends Record, R> CompletableFuture<Job<R>> enqueueAsync(Task<P, R> task, P payload) {
    NewItem item = task.itemWithoutQueue(payload, strict);
    checks.check(payload);
    return producer(task).produceAsync(item).thenApply(produced -> job(task, produced.id()));
  }

  /// Returns the handle of a job whose [Job#id()] you have stored. It contacts no node.
  public <R> Job<R> job(Task<?, R> task, String id) {
    return Job.withId(client, task.queue(), id, task.signature.result());
  }

  /// Returns the handle of the latest job with an alias. The job may still be in the outbox.
  public <R> Job<R> jobByAlias(Task<?, R> task, String alias) {
    return Job.withAlias(client, task.queue(), alias, task.signature.result());
  }

  /// Begins a worker for the queues of the tasks that you then give it.
  public TaskWorkerBuilder worker() {
    TaskWorkerBuilder builder = new TaskWorkerBuilder(client);
    return strict ? builder.configure(Worker.Builder::strict) : builder;
  }

  private synchronized Producer producer(Task<?, ?> task) {
    if (closed) {
      throw new IllegalStateException("cannot enqueue a job after close()");
    }
    return producers.computeIfAbsent(
        task.queue(), queue -> Producer.creating(client, task.signature.queue().declaration()));
  }

  /// Waits until every pending job has been stored or has failed.
  @Override
  public void close() {
    List<Producer> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(producers.values());
    }
    open.forEach(Producer::close);
  }
}
