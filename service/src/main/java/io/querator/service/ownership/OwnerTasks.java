package io.querator.service.ownership;

import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts, repeats and stops the jobs of [OwnerTask]s. Its state belongs to the [ServiceThread],
/// and the steps of jobs run on virtual threads.
public final class OwnerTasks {
  private static final Logger log = LoggerFactory.getLogger(OwnerTasks.class);

  private final ServiceThread thread;
  private final Queues queues;
  private final InstantSource clock;

  public OwnerTasks(ServiceThread thread, Queues queues, InstantSource clock) {
    this.thread = thread;
    this.queues = queues;
    this.clock = clock;
  }

  /// Runs the task until the service closes. Any thread may call this.
  public void schedule(OwnerTask task) {
    thread.run(() -> new Scheduled(task).pollLater());
  }

  private record Failures(int count, Instant retryAt) {}

  private final class Scheduled {
    private final OwnerTask task;
    private final Collection<ServedQueue> candidates;
    private final Set<PartitionKey> running = new HashSet<>();
    private final Map<PartitionKey, Failures> failures = new HashMap<>();

    Scheduled(OwnerTask task) {
      this.task = task;
      candidates = queues.select(task::appliesTo);
    }

    void pollLater() {
      thread.runOnBeat(task.interval(), this::poll);
    }

    private void poll() {
      pollLater();
      Instant longAgo = clock.instant().minus(task.backoff().max());
      failures.values().removeIf(failed -> failed.retryAt().isBefore(longAgo));
      for (ServedQueue queue : candidates) {
        for (PartitionSlot slot : task.partitionsWithWork(queue)) {
          if (mayStart(slot)) {
            OwnerTask.Job job = task.start(queue, slot);
            running.add(slot.key());
            thread.runInBackground(() -> step(slot, job));
          }
        }
      }
    }

    private boolean mayStart(PartitionSlot slot) {
      Failures failed = failures.get(slot.key());
      return slot.isServedHere()
          && slot.health() == PartitionSlot.Health.SERVING
          && !running.contains(slot.key())
          && running.size() < task.jobsMax()
          && (failed == null || !failed.retryAt().isAfter(clock.instant()));
    }

    private void step(PartitionSlot slot, OwnerTask.Job job) {
      Optional<Duration> pause = Optional.empty();
      try {
        if (slot.isServedHere()) {
          pause = job.step();
          thread.run(() -> failures.remove(slot.key()));
        }
      } catch (RuntimeException e) {
        thread.run(() -> failed(slot, e));
      } finally {
        pause.ifPresentOrElse(
            delay -> thread.runAfter(delay, () -> thread.runInBackground(() -> step(slot, job))),
            () -> stop(slot, job));
      }
    }

    private void stop(PartitionSlot slot, OwnerTask.Job job) {
      try {
        job.stop();
      } finally {
        thread.run(() -> running.remove(slot.key()));
      }
    }

    private void failed(PartitionSlot slot, RuntimeException cause) {
      Failures before = failures.get(slot.key());
      int count = before == null ? 1 : before.count() + 1;
      Duration delay = task.backoff().after(count);
      failures.put(slot.key(), new Failures(count, clock.instant().plus(delay)));
      log.atWarn()
          .addKeyValue("task", task.name())
          .addKeyValue("queue", slot.queue())
          .addKeyValue("index", slot.index())
          .addKeyValue("again", delay)
          .setCause(cause)
          .log("a background task failed and will be retried");
    }
  }
}
