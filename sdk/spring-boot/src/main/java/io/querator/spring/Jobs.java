package io.querator.spring;

import io.querator.client.task.Job;
import io.querator.client.task.ObjectTask;
import io.querator.client.task.Tasks;
import io.querator.client.work.NewItem;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Enqueues jobs. The class of the payload selects the [OnJob] method. Thread-safe.
///
/// In a transaction, a job is enqueued only if the transaction commits. With the outbox, the job is
/// part of that commit. Without it, the job is sent afterwards, and the commit throws
/// [JobNotSentException] if that fails. Outside a transaction, a call blocks until a node has
/// stored the job, or else the outbox has.
public final class Jobs {
  private final Tasks tasks;
  private final JobRegistry registry;
  private final Observations observations;
  private final Transactions transactions;
  private final @Nullable OutboxWriter outbox;
  private final @Nullable OutboxFallback fallback;
  private final AtomicLong lost = new AtomicLong();

  Jobs(
      Tasks tasks,
      JobRegistry registry,
      Observations observations,
      Transactions transactions,
      @Nullable OutboxWriter outbox,
      @Nullable OutboxFallback fallback) {
    this.tasks = tasks;
    this.registry = registry;
    this.observations = observations;
    this.transactions = transactions;
    this.outbox = outbox;
    this.fallback = fallback;
  }

  /// @throws IllegalArgumentException if no method takes the payload, or it would not arrive
  ///   unchanged
  public void enqueue(Object payload) {
    enqueueTask(registry.methods().task(payload.getClass()), payload);
  }

  /// Enqueues a job with options, such as `job -> job.delay(Duration.ofHours(1))`.
  public void enqueue(Object payload, UnaryOperator<NewItem> options) {
    enqueueTask(registry.methods().task(payload.getClass()).using(options), payload);
  }

  /// Enqueues a job whose handler may be in another application or language.
  public <P> void enqueueTask(ObjectTask<P, ?> task, P payload) {
    observations.enqueue(task, trace -> submit(task.using(trace), payload));
  }

  private <P> void submit(ObjectTask<P, ?> task, P payload) {
    // For a listener that runs after the commit, the transaction is still active, but its
    // synchronization is not.
    boolean active = TransactionSynchronizationManager.isActualTransactionActive();
    boolean synchronizing = TransactionSynchronizationManager.isSynchronizationActive();
    try {
      if (!active || !synchronizing || (outbox == null && transactions.hasCommitted())) {
        sendNow(task, payload);
      } else if (outbox != null) {
        outbox.insert(tasks.outboxRow(task, payload), lost);
      } else {
        TransactionSynchronizationManager.registerSynchronization(
            new PendingJob(task, tasks.prepare(task, payload), lost));
      }
    } catch (RuntimeException e) {
      // Spring only logs what a listener throws after the end of its transaction.
      if ((active && !synchronizing) || (outbox != null && outbox.isAfterTransaction())) {
        lost.incrementAndGet();
      }
      throw e;
    }
  }

  private <P> void sendNow(ObjectTask<P, ?> task, P payload) {
    OutboxWriter table = outbox;
    if (table == null || fallback == null) {
      tasks.enqueue(task, payload);
    } else {
      fallback.enqueue(
          () -> tasks.enqueue(task, payload),
          () -> table.insertAlone(tasks.outboxRow(task, payload)));
    }
  }

  /// Returns the handle of the latest job with an [alias][NewItem#alias], for its result, signals
  /// and cancellation.
  ///
  /// @param <R> the return type of the job's method
  @SuppressWarnings("unchecked") // The result is read as that return type.
  public <R> Job<R> byAlias(Class<?> payload, String alias) {
    return (Job<R>) tasks.jobByAlias(registry.methods().task(payload), alias);
  }

  /// Returns a job for use as a part or a follow-up of another job.
  public NewItem item(Object payload) {
    return tasks.item(registry.methods().task(payload.getClass()), payload);
  }

  long lost() {
    return lost.get();
  }
}
