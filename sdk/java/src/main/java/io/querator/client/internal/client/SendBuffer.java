package io.querator.client.internal.client;

import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The sends that wait for a producer's next call, in order. Many threads add, one takes; a lock
/// guards all state.
public final class SendBuffer {
  public static final int ITEMS_MAX = 10_000;
  private static final long BYTES_MAX = 32L * 1024 * 1024;

  /// Below the 1 MiB that nginx allows a request by default. A larger send goes alone.
  private static final long CALL_BYTES_MAX = 1_000_000;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();
  private final Condition emptied = lock.newCondition();
  private final Deque<PendingSend> pendingSends = new ArrayDeque<>();
  private int items;
  private long bytes;
  private boolean closed;

  /// @param timeout how long to wait for room
  /// @throws QueratorException if it is not added
  public void add(PendingSend pending, Duration timeout) {
    lock.lock();
    try {
      long leftNanos = timeout.toNanos();
      while (!closed && (items >= ITEMS_MAX || bytes >= BYTES_MAX)) {
        if (leftNanos <= 0) {
          throw notSent(items + " others wait to be sent");
        }
        leftNanos = emptied.awaitNanos(leftNanos);
      }
      if (closed) {
        throw notSent("the producer is closed");
      }
      pendingSends.add(pending);
      items += pending.items().size();
      bytes += pending.bytes();
      filled.signal();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw notSent("its thread was interrupted");
    } finally {
      lock.unlock();
    }
  }

  static QueratorException notSent(String reason) {
    return new QueratorException("item not sent; " + reason, Outcome.NOT_EXECUTED);
  }

  /// Waits for sends, and takes as many as fit in one call. Returns none once closed and drained.
  public List<PendingSend> take() {
    lock.lock();
    try {
      while (pendingSends.isEmpty() && !closed) {
        filled.awaitUninterruptibly();
      }
      emptied.signalAll();
      return gather();
    } finally {
      lock.unlock();
    }
  }

  private List<PendingSend> gather() {
    List<PendingSend> taken = new ArrayList<>();
    int callItems = 0;
    long callBytes = 0;
    while (!pendingSends.isEmpty()) {
      PendingSend next = pendingSends.getFirst();
      callItems += next.items().size();
      callBytes += next.bytes();
      boolean fits = callItems <= Limits.PRODUCE_ITEMS_MAX && callBytes <= CALL_BYTES_MAX;
      if (!taken.isEmpty() && !(fits && next.key().isEmpty() && taken.get(0).key().isEmpty())) {
        break;
      }
      taken.add(pendingSends.removeFirst());
      items -= next.items().size();
      bytes -= next.bytes();
    }
    return taken;
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      filled.signal();
      emptied.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
