package io.querator.client.task;

import static java.util.Objects.requireNonNull;

import io.querator.client.QueratorClient;
import io.querator.client.internal.base.TaskRules;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.work.BatchHandler;
import io.querator.client.work.Failed;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.TaskWiring;
import io.querator.client.work.Worker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds a [Worker] from tasks and their handlers. The worker gives back jobs of kinds that it
/// does not know, without using an attempt. Not thread-safe.
public final class TaskWorkerBuilder {

  private final QueratorClient client;
  private final TaskRules rules;
  private final List<ObjectTask<?, ?>> tasks = new ArrayList<>();
  private final Map<String, QueuesPutRequest> queues = new LinkedHashMap<>();
  private final Map<String, Registration> registrations = new LinkedHashMap<>();
  private final List<Consumer<Worker.Builder>> settings = new ArrayList<>();
  private boolean inBackground;

  /// Like a [Handler], but returns the job's result, or null for none. A result that is or contains
  /// an exception or a failed future fails the attempt. Unfinished work, such as a `Stream` or a
  /// running future, rejects the job.
  @FunctionalInterface
  public interface ResultHandler<P, R> {
    @Nullable R handle(Item<P> item) throws Exception;
  }

  TaskWorkerBuilder(QueratorClient client, TaskRules rules) {
    this.rules = rules;
    this.client = client;
  }

  /// Sets the handler of a task.
  ///
  /// @throws IllegalArgumentException if the queue already has a task of that kind
  public <P extends Record, R> TaskWorkerBuilder handle(
      Task<P, R> task, ResultHandler<P, ? extends R> handler) {
    return handle((ObjectTask<P, R>) task, handler);
  }

  /// The same, for a payload of any class.
  public <P, R> TaskWorkerBuilder handle(
      ObjectTask<P, R> task, ResultHandler<P, ? extends R> handler) {
    return add(
        task,
        item -> {
          Object result = handler.handle(item);
          if (result != null) {
            item.setResult(result);
          }
        });
  }

  /// Sets the handler of a task that has no result.
  public <P extends Record> TaskWorkerBuilder handleVoid(Task<P, Void> task, Handler<P> handler) {
    return handleVoid((ObjectTask<P, Void>) task, handler);
  }

  /// The same, for a payload of any class.
  public <P> TaskWorkerBuilder handleVoid(ObjectTask<P, Void> task, Handler<P> handler) {
    return add(task, handler);
  }

  /// Sets a handler that takes many jobs of a task at once. All handlers of the worker must be such
  /// handlers, and it needs `configure(worker -> worker.batches(size, wait))`.
  ///
  /// @throws IllegalArgumentException if the task has a result, `maxAttempts` or `retryOn`
  public <P> TaskWorkerBuilder handleBatch(ObjectTask<P, Void> task, BatchHandler<P> handler) {
    if (!task.retries.equals(Retries.DEFAULT) || task.signature.result() != Void.class) {
      throw new IllegalArgumentException(
          "a batch handler has no result, maxAttempts or retryOn; use the queue's settings");
    }
    addTask(task);
    return configure(worker ->
        new TaskWiring(worker)
            .handleBatch(task.queue(), task.kind(), task.signature.payload(), handler));
  }

  private void addTask(ObjectTask<?, ?> task) {
    if (tasks.stream()
        .anyMatch(
            other -> other.queue().equals(task.queue()) && other.kind().equals(task.kind()))) {
      throw new IllegalArgumentException(task + " is defined twice; give each task its own kind");
    }
    task.checkDefinition(rules);
    addQueueOf(task).addTask(task.kind());
    tasks.add(task);
  }

  private <P> TaskWorkerBuilder add(ObjectTask<P, ?> task, Handler<P> handler) {
    Handler<P> limited =
        task.retries.applyTo(task.signature.rules().applyTo(handler, task.signature.result()));
    addTask(task);
    return configure(worker ->
        new TaskWiring(worker)
            .handle(task.queue(), task.kind(), task.signature.payload(), limited));
  }

  /// Sets the handler that runs when a job of the task dies or is cancelled, and that undoes none
  /// of its steps. A redrive may resume the failed job.
  ///
  /// The queue needs `keep`. It adds one job of the kind `KIND.on_failure` for each failure, which
  /// has the queue's retries and steps of its own.
  ///
  /// @throws IllegalArgumentException if the task already has a failure handler
  public <P> TaskWorkerBuilder onFailureResumable(
      ObjectTask<P, ?> task, Failed.Handler<P> handler) {
    return addFailureHandler(task, handler, false);
  }

  /// Like [#onFailureResumable], for a handler that undoes steps. A failed job can then be
  /// restarted, but not resumed.
  public <P extends Record> TaskWorkerBuilder onFailureFinal(
      Task<P, ?> task, Failed.Handler<P> handler) {
    return onFailureFinal((ObjectTask<P, ?>) task, handler);
  }

  /// The same, for a payload of any class.
  public <P> TaskWorkerBuilder onFailureFinal(ObjectTask<P, ?> task, Failed.Handler<P> handler) {
    return addFailureHandler(task, handler, true);
  }

  private <P> TaskWorkerBuilder addFailureHandler(
      ObjectTask<P, ?> task, Failed.Handler<P> handler, boolean isFinal) {
    task.checkDefinition(rules);
    Failed.Handler<P> withRules = task.signature.rules().applyTo(handler);
    String kind = addQueueOf(task).addHandler(task, isFinal);
    return configure(worker ->
        new TaskWiring(worker)
            .handleFailures(task.queue(), kind, task.signature.payload(), withRules));
  }

  private Registration addQueueOf(ObjectTask<?, ?> task) {
    QueuesPutRequest queue = task.signature.queue().declaration();
    if (!queues.computeIfAbsent(task.queue(), absent -> queue).equals(queue)) {
      throw new IllegalArgumentException(
          task + " has other queue settings than an earlier task; define both from one TaskQueue");
    }
    return registrations.computeIfAbsent(task.queue(), Registration::new);
  }

  /// Changes the worker's settings, as in `configure(worker -> worker.concurrency(50))`.
  public TaskWorkerBuilder configure(Consumer<Worker.Builder> change) {
    settings.add(change);
    return this;
  }

  /// Makes [#build()] return without contacting a node, so that an application can start while none
  /// is available. The started worker declares its queues and schedules before its first lease. If
  /// a node refuses them, the worker logs that and stops. See [Worker#awaitDeclarations].
  public TaskWorkerBuilder declareInBackground() {
    inBackground = true;
    return this;
  }

  /// Declares the tasks' queues and schedules, and returns the worker without starting it. This
  /// waits while no node is available. If the API key may not declare them, it only logs a warning.
  ///
  /// @throws IllegalStateException if a task has more attempts than its queue allows, or if a
  ///   failure handler cannot be registered
  public Worker build() {
    if (queues.isEmpty()) {
      throw new IllegalStateException("a worker needs a handler; call handle() before build()");
    }
    Declarations declarations = new Declarations(client, rules);
    Worker.Builder worker =
        Worker.builder(client, List.copyOf(queues.keySet()))
            .afterMissingQueue(
                queue -> declarations.registerAgain(requireNonNull(registrations.get(queue))));
    TaskWiring wiring = new TaskWiring(worker);
    wiring.addRules(rules);
    queues.values().forEach(wiring::assume);
    settings.forEach(change -> change.accept(worker));
    if (inBackground) {
      List<QueuesPutRequest> allQueues = List.copyOf(queues.values());
      List<ObjectTask<?, ?>> allTasks = List.copyOf(tasks);
      allQueues.forEach(queue -> Declarations.checkAttempts(queue, allTasks));
      wiring.declareAtStart(() -> declarations.declare(allQueues, allTasks, registrations));
      return worker.build();
    }
    // The health probes must already answer while the declarations wait for a node.
    Worker built = worker.build();
    try {
      declarations.declare(queues.values(), tasks, registrations);
    } catch (RuntimeException e) {
      built.close();
      throw e;
    }
    return built;
  }
}
