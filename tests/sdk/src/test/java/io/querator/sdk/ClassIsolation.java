package io.querator.sdk;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Lets the classes with `@Execution(CONCURRENT)` run beside each other, and every other class
/// alone, because scenarios have leases of seconds or kill the shared nodes. JUnit's `@Isolated`
/// and `@ResourceLock` would also run the tests within such a class one at a time.
///
/// JUnit finds this extension by itself, and calls both methods for a class on the same thread.
public final class ClassIsolation implements BeforeAllCallback, AfterAllCallback {
  private final ReadWriteLock lock = new ReentrantReadWriteLock(true);

  @Override
  public void beforeAll(ExtensionContext context) {
    if (!isConcurrent(context)) {
      lock.writeLock().lock();
    } else if (!lock.readLock().tryLock()) { // Only tryLock overtakes a class that is waiting.
      lock.readLock().lock();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    (isConcurrent(context) ? lock.readLock() : lock.writeLock()).unlock();
  }

  private static boolean isConcurrent(ExtensionContext context) {
    return context.getExecutionMode() == ExecutionMode.CONCURRENT;
  }
}
