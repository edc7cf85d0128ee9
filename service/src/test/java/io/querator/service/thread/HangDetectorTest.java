package io.querator.service.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HangDetectorTest {
  @AutoClose private final ServiceThread thread = new ServiceThread();
  private final HangDetector detector = new HangDetector(thread);

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(1)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  @Test
  void findsABlockedTaskUntilItEnds() {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    thread.run(release::join);
    try {
      until(() -> thread.thread().getState() == Thread.State.WAITING);
      for (int i = 0; i < HangDetector.BLOCKED_CHECKS_MAX; i++) {
        assertThat(detector.check()).isEmpty();
      }

      until(() -> detector.check().isPresent());
      assertThat(detector.check().orElseThrow()).anyMatch(at -> at.getMethodName().equals("join"));
    } finally {
      release.complete(true);
    }
    until(() -> detector.check().isEmpty());
  }

  @Test
  void passesALongBacklogWhoseTasksEnd() {
    Semaphore steps = new Semaphore(0);
    int tasks = 2 * HangDetector.RUNNING_CHECKS_MAX;
    for (int i = 0; i < tasks; i++) {
      thread.run(steps::acquireUninterruptibly);
    }
    try {
      for (int i = 1; i <= tasks; i++) {
        long ended = i;
        steps.release();
        until(() -> thread.tasksEnded() >= ended);

        assertThat(detector.check()).isEmpty();
      }
    } finally {
      steps.release(tasks);
    }
  }

  @Test
  void givesATaskThatUsesTheProcessorMuchLonger() {
    thread.run(() -> {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
    });

    for (int i = 0; i < HangDetector.RUNNING_CHECKS_MAX; i++) {
      assertThat(detector.check()).isEmpty();
      long used = processorNanos();
      until(() -> processorNanos() > used);
    }

    assertThat(detector.check()).isPresent();
  }

  private long processorNanos() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.thread().threadId());
  }
}
