package io.querator.spring;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.task.ObjectTask;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/// A serialized job that is sent when its transaction has committed. Owned by the transaction's
/// thread.
final class PendingJob implements TransactionSynchronization {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  private final ObjectTask<?, ?> task;
  private final Supplier<? extends CompletableFuture<?>> send;
  private final AtomicLong lost;
  private final Set<Object> laterSavepoints = new HashSet<>();
  private boolean rolledBack;
  private @Nullable CompletableFuture<?> sent;

  PendingJob(
      ObjectTask<?, ?> task, Supplier<? extends CompletableFuture<?>> send, AtomicLong lost) {
    this.task = task;
    this.send = send;
    this.lost = lost;
  }

  @Override
  public void savepoint(Object savepoint) {
    laterSavepoints.add(savepoint);
  }

  @Override
  public void savepointRollback(Object savepoint) {
    rolledBack |= !laterSavepoints.contains(savepoint);
  }

  /// Makes the commit throw if the job is not stored. Spring skips the callbacks after one that
  /// throws, so this one is registered as late as possible.
  @Override
  public void beforeCompletion() {
    if (!rolledBack) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              awaitSent();
            }
          });
    }
  }

  private void awaitSent() {
    try {
      sendOnce().join();
    } catch (CompletionException e) {
      throw new JobNotSentException(
          "the transaction has committed, but a job of the %s may not have been stored; querator.outbox.enabled prevents this"
              .formatted(task),
          requireNonNullElse(e.getCause(), e));
    }
  }

  /// Starts sending without waiting, so that the jobs of a transaction share requests.
  @Override
  public void afterCommit() {
    if (!rolledBack) {
      sendOnce();
    }
  }

  private CompletableFuture<?> sendOnce() {
    if (sent == null) {
      try {
        sent = send.get();
      } catch (RuntimeException e) {
        sent = CompletableFuture.failedFuture(e);
      }
    }
    return sent;
  }

  /// Unlike [#afterCommit], this runs even if another callback has thrown.
  @Override
  public void afterCompletion(int status) {
    if (rolledBack || status == STATUS_ROLLED_BACK) {
      return;
    }
    try {
      // A method that has joined an ended transaction gets afterCommit, and then an unknown status.
      Assert.state(
          status == STATUS_COMMITTED || sent != null, "the outcome of the transaction is unknown");
      sendOnce().join();
    } catch (RuntimeException e) {
      lost.incrementAndGet();
      LOG.error(
          "cannot enqueue a job of the {} after its transaction; querator.outbox.enabled prevents this loss",
          task,
          e);
    }
  }
}
