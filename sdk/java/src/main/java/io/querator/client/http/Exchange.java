package io.querator.client.http;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The state of one request in flight, through which another thread can cancel it. Thread-safe.
public final class Exchange {
  private final long deadlineNanos;
  private @Nullable Runnable abort;
  private boolean cancelled;
  private boolean timedOut;
  private volatile boolean sent;

  /// @param timeout for connecting, sending and receiving together
  public Exchange(Duration timeout) {
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /// Ends the exchange and closes its connection, which tells the server that nobody is waiting.
  public void cancel() {
    end(false);
  }

  /// Whether the server may have received the request. It is final once the send has returned.
  public boolean wasSent() {
    return sent;
  }

  void markSent() {
    sent = true;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  void timeOut() {
    end(true);
  }

  private void end(boolean byTimeout) {
    Runnable action;
    synchronized (this) {
      if (cancelled || timedOut) {
        return;
      }
      timedOut = byTimeout;
      cancelled = !byTimeout;
      action = abort;
    }
    if (action != null) {
      action.run();
    }
  }

  /// Sets what unblocks the sending thread, and runs it at once if the exchange has already ended.
  void onAbort(Runnable action) {
    synchronized (this) {
      if (!cancelled && !timedOut) {
        abort = action;
        return;
      }
    }
    action.run();
  }

  /// Removes the action of [#onAbort].
  ///
  /// @return false if the action has run or is about to
  synchronized boolean detach() {
    abort = null;
    return !cancelled && !timedOut;
  }

  /// Reports why an operation was aborted. Returns normally if it was not.
  synchronized void throwIfEnded() throws TimeoutException {
    if (timedOut) {
      throw new TimeoutException();
    }
    if (cancelled) {
      throw new CancellationException();
    }
  }
}
