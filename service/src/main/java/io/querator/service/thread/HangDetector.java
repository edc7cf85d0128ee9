package io.querator.service.thread;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;

/// Tells a [ServiceThread] that hangs from one that is only busy. Used by one other thread.
///
/// A long backlog is no hang as long as tasks end. Neither is a long task that uses the processor,
/// unless it seems to be an endless loop. Time is counted in checks, so that a pause of the whole
/// process does not count.
public final class HangDetector {
  static final int BLOCKED_CHECKS_MAX = 10;
  static final int RUNNING_CHECKS_MAX = 120;

  private final ServiceThread thread;
  private long tasks = -1;
  private long processorNanos;
  private int checksInTask;
  private int blockedChecks;
  private boolean hangs;

  public HangDetector(ServiceThread thread) {
    this.thread = thread;
  }

  /// Must be called once a second.
  ///
  /// @return the stack of the thread if it hangs
  public Optional<List<StackTraceElement>> check() {
    long ended = thread.tasksEnded();
    if (ended != tasks || thread.isClosed()) {
      tasks = ended;
      checksInTask = 0;
      blockedChecks = 0;
      hangs = false;
      return Optional.empty();
    }
    if (checksInTask++ == 0) {
      thread.run(() -> {}); // The thread may only be idle.
    }
    Thread running = thread.thread();
    long used = ManagementFactory.getThreadMXBean().getThreadCpuTime(running.threadId());
    blockedChecks = used == processorNanos ? blockedChecks + 1 : 0;
    processorNanos = used;
    hangs |= blockedChecks >= BLOCKED_CHECKS_MAX || checksInTask >= RUNNING_CHECKS_MAX;
    return hangs ? Optional.of(List.of(running.getStackTrace())) : Optional.empty();
  }
}
