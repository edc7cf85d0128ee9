package io.querator.client.task;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorClient;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.work.NewItem;
import io.querator.client.work.OutboxRow;
import io.querator.client.work.Producer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/// Enqueues the jobs of [Task]s, and builds their workers. Share one instance among all threads, so
/// that their jobs are batched. Close it before its client, which it leaves open.
public final class Tasks implements AutoCloseable {
  private final QueratorClient client;
  private final TaskRules rules;

  /// Guarded by this object's lock, as is `closed`.
  private final Map<String, Producer> producers = new HashMap<>();

  private boolean closed;

  public Tasks(QueratorClient client) {
    this(client, TaskRules.NONE);
  }

  /// Uses the modules and settings of your own mapper for payloads, results, signals and the values
  /// of steps and loops. Producers and workers need the same settings. Changing them changes how
  /// waiting jobs are read.
  ///
  /// @throws IllegalArgumentException if the mapper has default typing
  public Tasks(QueratorClient client, JsonMapper mapper) {
    this(client, TaskRules.NONE.with(JsonValues.of(mapper)));
  }

  private Tasks(QueratorClient client, TaskRules rules) {
    this.client = requireNonNull(client, "client");
    this.rules = rules;
  }

  /// Blocks until the job is stored durably. A missing queue is created, but an existing queue is
  /// never changed.
  ///
  /// @throws IllegalArgumentException if the payload would not arrive as it was sent
  public <P extends Record, R> Job<R> enqueue(Task<P, R> task, P payload) {
    return enqueue((ObjectTask<P, R>) task, payload);
  }

  /// The same, for a payload of any class.
  public <P, R> Job<R> enqueue(ObjectTask<P, R> task, P payload) {
    return enqueueAll(task, List.of(payload)).get(0);
  }

  /// Enqueues any number of jobs. See [Producer#produceAll].
  public <P extends Record, R> List<Job<R>> enqueueAll(Task<P, R> task, List<P> payloads) {
    return enqueueAll((ObjectTask<P, R>) task, payloads);
  }

  /// The same, for a payload of any class.
  public <P, R> List<Job<R>> enqueueAll(ObjectTask<P, R> task, List<P> payloads) {
    List<NewItem> items =
        payloads.stream().map(payload -> task.itemWithoutQueue(payload, rules)).toList();
    return producer(task).produceAll(items).stream()
        .map(produced -> job(task, produced.id()))
        .toList();
  }

  /// Like [#enqueue], but does not wait for the response. See [Producer#produceAsync].
  ///
  /// This method blocks while 10,000 jobs or 32 MiB wait to be sent to the task's queue, as they
  /// may while a node hangs. If there is still no room after the client's request timeout, which is
  /// a minute by default, the job is not sent.
  public <P extends Record, R> CompletableFuture<Job<R>> enqueueAsync(Task<P, R> task, P payload) {
    return enqueueAsync((ObjectTask<P, R>) task, payload);
  }

  /// The same, for a payload of any class.
  public <P, R> CompletableFuture<Job<R>> enqueueAsync(ObjectTask<P, R> task, P payload) {
    return send(task, task.itemWithoutQueue(payload, rules));
  }

  private <R> CompletableFuture<Job<R>> send(ObjectTask<?, R> task, NewItem item) {
    return producer(task).produceAsync(item).thenApply(produced -> job(task, produced.id()));
  }

  /// Checks and serializes a job now, and returns a function that enqueues it as [#enqueueAsync]
  /// does, for example after a commit.
  ///
  /// @throws IllegalArgumentException if a node with the default limits would refuse the job
  public <P, R> Supplier<CompletableFuture<Job<R>>> prepare(ObjectTask<P, R> task, P payload) {
    NewItem item = task.itemWithoutQueue(payload, rules);
    TaskRules.checkLimits(item);
    return () -> send(task, item);
  }

  /// Returns a job for use as a part or a follow-up, written with this object's mapper.
  public <P> NewItem item(ObjectTask<P, ?> task, P payload) {
    return task.item(payload, rules);
  }

  /// Returns a job as a row for the outbox table.
  ///
  /// @throws IllegalArgumentException if a node with the default limits would refuse the row, or if
  ///   the payload would not arrive unchanged
  public <P> OutboxRow outboxRow(ObjectTask<P, ?> task, P payload) {
    return task.outboxRow(payload, rules);
  }

  /// Returns the handle of a job whose [Job#id()] you have stored. It contacts no node.
  public <R> Job<R> job(Task<?, R> task, String id) {
    return job((ObjectTask<?, R>) task, id);
  }

  /// The same, for a payload of any class.
  public <R> Job<R> job(ObjectTask<?, R> task, String id) {
    return Job.withId(client, task.queue(), id, task.signature.result())
        .with("", rules.plus(task.signature.rules()));
  }

  /// Returns the handle of the latest job with an alias. The job may still be in the outbox. The
  /// handle throws [IllegalStateException] if that job has another kind.
  public <R> Job<R> jobByAlias(Task<?, R> task, String alias) {
    return jobByAlias((ObjectTask<?, R>) task, alias);
  }

  /// The same, for a payload of any class.
  public <R> Job<R> jobByAlias(ObjectTask<?, R> task, String alias) {
    return Job.withAlias(client, task.queue(), alias, task.signature.result())
        .with(task.kind(), rules.plus(task.signature.rules()));
  }

  /// Begins a worker for the queues of the tasks that you then give it.
  public TaskWorkerBuilder worker() {
    return new TaskWorkerBuilder(client, rules);
  }

  private synchronized Producer producer(ObjectTask<?, ?> task) {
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
