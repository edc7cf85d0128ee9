package io.querator.client.task;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorClient;
import io.querator.client.work.NewItem;
import io.querator.client.work.OutboxRow;
import io.querator.client.work.Producer;
import io.querator.client.work.Strictness;
import io.querator.client.work.TaskRules;
import io.querator.client.work.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Enqueues the jobs of [Task]s, and builds their workers. Share one instance among all threads, so
/// that their jobs are batched. Close it before its client, which it leaves open.
public final class Tasks implements AutoCloseable {
  private final QueratorClient client;
  private final boolean strict;
  private final @Nullable Strictness strictness;
  private final TaskRules rules;
  private final ArgumentChecks checks;

  /// Guarded by this object's lock, as is `closed`.
  private final Map<String, Producer> producers = new HashMap<>();

  private boolean closed;

  /// Creates tasks that only log a warning for what [#strict] refuses.
  public Tasks(QueratorClient client) {
    this(client, false, null);
  }

  private Tasks(QueratorClient client, boolean strict, @Nullable Strictness strictness) {
    this.client = requireNonNull(client, "client");
    this.strict = strict;
    this.strictness = strictness;
    this.rules = strictness == null ? TaskRules.NONE : TaskRules.of(strictness);
    this.checks = new ArgumentChecks(strict);
  }

  /// Creates tasks that refuse what could silently change a value. Their workers are
  /// [strict][Worker.Builder#strict], and an argument that is declared as `Object` or with a raw
  /// type may contain only strings, numbers, booleans, lists, and maps with string keys. The unique
  /// jobs that they enqueue [protect a workflow that has begun][NewItem#protectStarted].
  public static Tasks strict(QueratorClient client) {
    return new Tasks(client, true, null);
  }

  /// Creates tasks with all checks of a release. Use this in new programs.
  public static Tasks strict(QueratorClient client, Strictness strictness) {
    return new Tasks(client, true, requireNonNull(strictness, "strictness"));
  }

  /// Blocks until the job is stored durably. A missing queue is created, but an existing queue is
  /// never changed.
  public <P extends Record, R> Job<R> enqueue(Task<P, R> task, P payload) {
    return enqueueAll(task, List.of(payload)).get(0);
  }

  /// Enqueues up to 1,000 jobs in one request. See [Producer#produceAll].
  public <P extends Record, R> List<Job<R>> enqueueAll(Task<P, R> task, List<P> payloads) {
    List<NewItem> items = payloads.stream().map(payload -> item(task, payload)).toList();
    return producer(task).produceAll(items).stream()
        .map(produced -> job(task, produced.id()))
        .toList();
  }

  /// Like [#enqueue], but does not wait for the response. See [Producer#produceAsync].
  public <P extends Record, R> CompletableFuture<Job<R>> enqueueAsync(Task<P, R> task, P payload) {
    NewItem item = item(task, payload);
    return producer(task).produceAsync(item).thenApply(produced -> job(task, produced.id()));
  }

  private <P extends Record> NewItem item(Task<P, ?> task, P payload) {
    NewItem item = task.itemWithoutQueue(payload, strict, rules);
    if (!rules.since06()) {
      checks.check(payload);
    }
    return rules.check(item, task.queue());
  }

  /// Returns a job as a row for the outbox table.
  ///
  /// @throws IllegalArgumentException if a node with the default limits would refuse the row, or,
  ///   with [Strictness#V0_6], if the payload would not arrive unchanged
  public <P extends Record> OutboxRow outboxRow(Task<P, ?> task, P payload) {
    return task.outboxRow(payload, strict, rules);
  }

  /// Returns the handle of a job whose [Job#id()] you have stored. It contacts no node.
  public <R> Job<R> job(Task<?, R> task, String id) {
    return Job.withId(client, task.queue(), id, task.signature.result())
        .with("", rules.plus(task.signature.rules()));
  }

  /// Returns the handle of the latest job with an alias. The job may still be in the outbox. With
  /// [Strictness#V0_6], the handle throws [IllegalStateException] if that job has another kind.
  public <R> Job<R> jobByAlias(Task<?, R> task, String alias) {
    return Job.withAlias(client, task.queue(), alias, task.signature.result())
        .with(task.kind(), rules.plus(task.signature.rules()));
  }

  /// Begins a worker for the queues of the tasks that you then give it.
  public TaskWorkerBuilder worker() {
    TaskWorkerBuilder builder = new TaskWorkerBuilder(client, rules);
    if (strictness != null) {
      return builder.configure(worker -> worker.strict(strictness));
    }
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
