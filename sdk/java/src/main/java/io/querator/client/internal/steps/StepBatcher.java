package io.querator.client.internal.steps;

import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.CheckpointResult;
import io.querator.client.message.QueueCheckpointBatchRequest;
import io.querator.client.message.QueueCheckpointRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets the concurrent steps of one queue share requests. Thread-safe.
///
/// The thread of a batch's first step sends the batch. Whatever a batch has not stored is repeated
/// as a single call by its own thread, so no job gets the error or the interrupt of another job.
public final class StepBatcher {
  /// A full batch of such values fits into a request.
  private static final int VALUE_CHARS_MAX = 8192;

  private static final Duration WAIT_MAX = Duration.ofMillis(10);
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final QueratorClient client;
  private final LongSupplier clock;
  private final Duration waitMax;
  private final Map<Integer, Lane> lanes = new ConcurrentHashMap<>();

  /// No batches are sent before this time, because a proxy has refused one.
  private volatile long pausedUntil;

  public StepBatcher(QueratorClient client) {
    this(client, System::nanoTime, WAIT_MAX);
  }

  /// @param waitMax how long a batch waits for an earlier request
  StepBatcher(QueratorClient client, LongSupplier clock, Duration waitMax) {
    this.client = client;
    this.clock = clock;
    this.waitMax = waitMax;
    pausedUntil = clock.getAsLong();
  }

  public Lane of(int partition) {
    return lanes.computeIfAbsent(partition, Lane::new);
  }

  private static final class Batch {
    final List<QueueCheckpointRequest> requests = new ArrayList<>();
    final CountDownLatch ended = new CountDownLatch(1);
    final CountDownLatch mayStart;

    /// Empty if the call has failed. Other threads read it after [#ended].
    List<CheckpointResult> results = List.of();

    Batch(CountDownLatch mayStart) {
      this.mayStart = mayStart;
    }
  }

  /// The requests for one partition. Two are in flight, so that one travels while the node commits
  /// the other. The lane's lock guards its fields and the open batch.
  public final class Lane {
    private final int partition;
    private @Nullable Batch open;
    private CountDownLatch last = new CountDownLatch(0);
    private CountDownLatch beforeLast = last;

    private Lane(int partition) {
      this.partition = partition;
    }

    /// Like [QueratorClient#checkpoint].
    Checkpoint write(QueueCheckpointRequest request) {
      // If the sender of a batch is interrupted, the batch may still arrive and overwrite a later
      // value.
      if (request.getReplace()
          || request.getValue().length() > VALUE_CHARS_MAX
          || clock.getAsLong() - pausedUntil < 0
          || Thread.currentThread().isInterrupted()) {
        return client.checkpoint(request);
      }
      try {
        Checkpoint stored = share(request);
        return stored == null ? client.checkpoint(request) : stored;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new QueratorException(
            "call not finished; its thread was interrupted", Outcome.UNKNOWN);
      }
    }

    /// Returns null if the request must be repeated.
    private @Nullable Checkpoint share(QueueCheckpointRequest request) throws InterruptedException {
      Batch batch;
      int index;
      synchronized (this) {
        batch = withRoom();
        index = batch.requests.size();
        batch.requests.add(request);
      }
      if (index > 0) {
        batch.ended.await();
      } else {
        try {
          fill(batch);
          if (batch.requests.size() == 1) {
            return client.checkpoint(request);
          }
          batch.results = send(batch.requests);
        } finally {
          batch.ended.countDown();
        }
      }
      return index < batch.results.size() && batch.results.get(index).hasCheckpoint()
          ? batch.results.get(index).getCheckpoint()
          : null;
    }

    private Batch withRoom() {
      if (open == null || open.requests.size() == Limits.CHECKPOINT_BATCH_MAX) {
        open = new Batch(beforeLast);
        beforeLast = last;
        last = open.ended;
      }
      return open;
    }

    /// Lets other steps join until it is time to send the batch.
    private void fill(Batch batch) throws InterruptedException {
      try {
        boolean unused = batch.mayStart.await(waitMax.toNanos(), TimeUnit.NANOSECONDS);
      } finally {
        synchronized (this) {
          if (batch.equals(open)) {
            open = null;
          }
        }
      }
    }

    private List<CheckpointResult> send(List<QueueCheckpointRequest> requests) {
      QueueCheckpointBatchRequest batch =
          QueueCheckpointBatchRequest.newBuilder()
              .setQueueName(requests.get(0).getQueueName())
              .setPartition(partition)
              .setRequestTimeout(requests.get(0).getRequestTimeout())
              .addAllItems(requests)
              .build();
      try {
        return client.checkpointBatch(batch).getItemsList();
      } catch (QueratorException e) {
        if (e.code() != QueratorException.NO_ANSWER && e.code() != ReplyCode.RETRY_REQUEST.code()) {
          pausedUntil = clock.getAsLong() + PAUSE.toNanos();
        }
        return List.of(); // If the problem lasts, the single calls report it.
      }
    }
  }
}
