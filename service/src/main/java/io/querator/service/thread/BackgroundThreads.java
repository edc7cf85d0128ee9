package io.querator.service.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs each task on its own virtual thread, and limits how many tasks run concurrently. Further
/// tasks wait until a running task ends. Exceptions from tasks are logged.
public final class BackgroundThreads implements Executor {
  private static final Logger log = LoggerFactory.getLogger(BackgroundThreads.class);

  private final Semaphore permits;

  public BackgroundThreads(int atOnce) {
    permits = new Semaphore(atOnce);
  }

  @Override
  public void execute(Runnable task) {
    Thread.ofVirtual()
        .name("partition-background")
        .uncaughtExceptionHandler(
            (_, e) -> log.atError().setCause(e).log("a background task of a partition failed"))
        .start(() -> {
          permits.acquireUninterruptibly();
          try {
            task.run();
          } finally {
            permits.release();
          }
        });
  }
}
