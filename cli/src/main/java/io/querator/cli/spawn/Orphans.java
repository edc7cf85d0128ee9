package io.querator.cli.spawn;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// Reaps orphaned processes when this is process 1, as in a container. Thread-safe.
///
/// Linux makes process 1 the parent of everything that a job leaves running. Unless their exit
/// statuses are collected, they stay as zombies until the container has no process ids left. The
/// status of a job itself must not be taken from the thread that waits for it, so jobs are
/// registered, and a lock keeps a sweep out between the start of a job and its registration.
final class Orphans implements AutoCloseable {
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(500);

  private final Set<Long> jobs = ConcurrentHashMap.newKeySet();
  private final ReadWriteLock starts = new ReentrantReadWriteLock();
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("orphans").factory());

  Orphans() {
    if (ProcessHandle.current().pid() == 1 && System.getProperty("os.name").equals("Linux")) {
      sweeper.scheduleWithFixedDelay(
          this::sweep, 0, SWEEP_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /// Called before a job is started. Close the result after the job's status has been collected.
  Registration register() {
    starts.readLock().lock();
    return new Registration();
  }

  /// Owned by the thread that runs the job.
  final class Registration implements AutoCloseable {
    private long pid;

    void started(long jobPid) {
      pid = jobPid;
      jobs.add(jobPid);
      starts.readLock().unlock();
    }

    @Override
    public void close() {
      if (pid == 0) {
        starts.readLock().unlock();
      } else {
        jobs.remove(pid);
      }
    }
  }

  private void sweep() {
    List<Long> children = ProcessHandle.current().children().map(ProcessHandle::pid).toList();
    if (jobs.containsAll(children)) {
      return;
    }
    starts.writeLock().lock();
    try {
      for (long child : children) {
        if (!jobs.contains(child)) {
          Libc.reap(child);
        }
      }
    } finally {
      starts.writeLock().unlock();
    }
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
  }
}
