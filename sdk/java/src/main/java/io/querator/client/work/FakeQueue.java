package io.querator.client.work;

import io.querator.client.QueratorException;
import io.querator.client.internal.base.DroppedWork;
import io.querator.client.internal.client.LongLists;
import io.querator.client.internal.testing.FakeBatches;
import io.querator.client.internal.testing.FakeJob;
import io.querator.client.internal.testing.FakeJobs;
import io.querator.client.internal.testing.FakeQueueState;
import io.querator.client.internal.values.Json;
import io.querator.client.message.QueueSignalRequest;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A queue for tests, without a network: it records what is produced, and runs handlers on the
/// caller's thread. It has no leases and no clock, but refuses the items that a node refuses. An
/// item that is unique for a time stays so. Use a [FakeNode] for tasks, timeouts and start-up code.
/// Thread-safe.
///
/// ```java
/// FakeQueue mails = new FakeQueue();
/// new SignUp(mails).register("ada@example.com");
/// assertEquals(List.of(new Mail("ada@example.com")), mails.payloads(Mail.class));
/// ```
public final class FakeQueue implements Producer {
  private static final String NAME = FakeJob.DEFAULT_QUEUE;

  private final FakeJobs jobs;
  private final String name;

  public FakeQueue() {
    this(new FakeJobs(), NAME);
    jobs.queues.put(NAME, new FakeQueueState(jobs, NAME, this));
  }

  FakeQueue(FakeJobs jobs, String name) {
    this.jobs = jobs;
    this.name = name;
  }

  /// Returns the fake queue that gets the follow-ups and parts for the queue `other`. An item that
  /// has split waits until its parts have ended in the drains of those queues. Timeouts never pass.
  public FakeQueue queue(String other) {
    return jobs.queue(other).view;
  }

  /// Reads the result of a completed item as JSON. Returns empty if it has none yet.
  public <R> Optional<R> result(String id, Class<R> type) {
    synchronized (jobs) {
      return jobs.queue(name)
          .find(id, "")
          .filter(job -> job.state == FakeJob.State.COMPLETED && !job.outcome.isEmpty())
          .map(job -> Json.parse(job.outcome, type));
    }
  }

  /// Cancels a job and its parts, and returns the `state` that a node would report.
  public String cancel(String id, String reason) {
    synchronized (jobs) {
      return jobs.queue(name).find(id, "").map(job -> jobs.cancel(job, reason)).orElse("gone");
    }
  }

  /// Sends a signal to a job, and returns whether this value was stored.
  public boolean signal(String id, String signal, Object value) {
    return jobs.signal(
            QueueSignalRequest.newBuilder()
                .setQueueName(name)
                .setId(id)
                .setName(signal)
                .setValue(Json.text(value))
                .build())
        .getCreated();
  }

  /// Runs a handler once, and returns what a worker would do with the item.
  public static <T> Ending runItem(Handler<T> handler, T payload) {
    DroppedWork.refuse(handler);
    return FakeJobs.attempt(handler, FakeJob.newItem(1).with(payload));
  }

  /// Runs a batch handler on these payloads as a worker would, with further calls for the halves of
  /// a call that throws. If a call has changed a payload, the next one gets a copy that is read
  /// from the payload's original JSON.
  ///
  /// @return what a worker would do with each item, in order
  public static <T> List<Ending> runBatch(BatchHandler<T> handler, List<T> payloads) {
    DroppedWork.refuse(handler);
    return FakeBatches.run(handler, payloads);
  }

  /// Runs each waiting item through the middleware, decoding and handlers of a worker, which need
  /// not be started. Items that are retried, released or produced during the call wait for the next
  /// call regardless of their delay, and so does the rest of their group. A pause also ends at the
  /// next call. A [hold][GiveBack#holding] ends the call. A batch has the waiting items, with one
  /// item of each group, and does not wait for more.
  ///
  /// @return the outcome of each item, in order
  public List<Ending> drain(Worker worker) {
    return drain(worker, name);
  }

  /// Like [#drain(Worker)], as if the items came from the queue of that name.
  public List<Ending> drain(Worker worker, String queue) {
    synchronized (jobs) {
      jobs.queue(name).heldUntil = Instant.MIN;
      for (FakeJob job : jobs.queue(name).byId.values()) {
        if (job.state == FakeJob.State.SLEEPING) {
          jobs.now = Collections.max(List.of(jobs.now, job.dueAt));
          jobs.wake(job);
        }
      }
    }
    return jobs.drain(name, queue, worker.settings(), job -> true);
  }

  /// Returns all items ever added, in order. It includes replaced items, but not dropped
  /// duplicates.
  public List<NewItem> items() {
    synchronized (jobs) {
      return List.copyOf(jobs.queue(name).added);
    }
  }

  /// The payloads of [#items()], read as JSON.
  public <T> List<T> payloads(Class<T> type) {
    return items().stream()
        .map(item -> Json.decode(item.message().getBytes().toByteArray(), type))
        .toList();
  }

  @Override
  public List<Produced> produceAll(List<NewItem> given) {
    synchronized (jobs) {
      return LongLists.produce(given, jobs.queue(name)::produce);
    }
  }

  @Override
  public CompletableFuture<Produced> produceAsync(NewItem item) {
    try {
      return CompletableFuture.completedFuture(produce(item));
    } catch (QueratorException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Does nothing, so that the items can still be inspected.
  @Override
  public void close() {}
}
