package io.querator.node.http.transport;

import io.querator.api.Disconnect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a connection's input, and detects a client disconnect while a handler is running.
///
/// Normally the connection's thread reads the socket. When a handler asks to be notified of a
/// disconnect, a second virtual thread takes over. It buffers any data for the next request, and
/// treats the end of the stream as the disconnect. It stops after the first read that returns once
/// the handler has finished. Until then the connection's thread waits for it, so there is never
/// more than one reader.
///
/// Helidon does not report disconnects to a waiting handler. This class replaces Helidon's reader
/// and depends on its order of reads, so run `ConnectionIT` after upgrading Helidon.
public final class ReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);

  /// Reading ahead stops at this many buffered bytes, after which a disconnect goes unnoticed.
  private static final int AHEAD_BYTES_MAX = 64 * 1024;

  /// It also stops at this many pieces, because each costs memory however small it is.
  private static final int AHEAD_PIECES_MAX = 1024;

  private final Supplier<byte @Nullable []> socket;

  /// Guards everything below. Never held while reading or while an action runs.
  private final Lock lock = new ReentrantLock();

  private final Condition arrived = lock.newCondition();
  private final Queue<byte[]> ahead = new ArrayDeque<>();
  private int aheadBytes;
  private boolean reading;
  private boolean ended;
  private @Nullable RuntimeException failure;
  private @Nullable Watch watch;

  /// See [#takeAwaited]. Used by the thread of the connection only.
  private boolean awaited;

  /// Whether the lock is needed. False while only the connection's thread uses this object.
  private volatile boolean shared;

  /// @param socket blocks for the next bytes; null at the end of the stream
  ReadAhead(Supplier<byte @Nullable []> socket) {
    this.socket = socket;
  }

  /// The next bytes; null at the end of the stream. Called by the thread of the connection only,
  /// and never while a handler runs.
  ///
  /// @throws InterruptedException if it had to wait and was interrupted; the stream cannot be used
  ///   any more
  byte @Nullable [] next() throws InterruptedException {
    if (shared) {
      lock.lockInterruptibly();
      try {
        while (reading && ahead.isEmpty()) {
          arrived.await();
        }
        byte[] first = ahead.poll();
        if (first != null) {
          aheadBytes -= first.length;
          return first;
        }
        if (failure != null) {
          throw failure;
        }
        if (ended) {
          return null;
        }
        shared = false;
      } finally {
        lock.unlock();
      }
    }
    return socket.get();
  }

  /// Whether the end of the stream has been seen.
  boolean hasEnded() {
    if (!shared) {
      return false;
    }
    lock.lock();
    try {
      return ended;
    } finally {
      lock.unlock();
    }
  }

  /// Returns true, once, if a handler must be told when its response does not reach the client.
  boolean takeAwaited() {
    boolean was = awaited;
    awaited = false;
    return was;
  }

  /// Creates a disconnect watch for one handler. It must be ended when the handler returns.
  Watch watch() {
    return new Watch();
  }

  private void read() {
    boolean more = true;
    while (more) {
      byte[] bytes = null;
      RuntimeException problem = null;
      try {
        bytes = socket.get();
      } catch (RuntimeException e) {
        problem = e;
      }
      more = bytes != null ? keep(bytes) : end(problem);
    }
  }

  private boolean keep(byte[] bytes) {
    lock.lock();
    try {
      ahead.add(bytes);
      aheadBytes += bytes.length;
      reading = watch != null && hasRoom();
      arrived.signalAll();
      return reading;
    } finally {
      lock.unlock();
    }
  }

  private boolean hasRoom() {
    return aheadBytes < AHEAD_BYTES_MAX && ahead.size() < AHEAD_PIECES_MAX;
  }

  private boolean end(@Nullable RuntimeException problem) {
    List<Runnable> actions = List.of();
    lock.lock();
    try {
      ended = true;
      failure = problem;
      reading = false;
      arrived.signalAll();
      if (watch != null) {
        actions = List.copyOf(watch.actions);
      }
    } finally {
      lock.unlock();
    }
    actions.forEach(ReadAhead::run);
    return false;
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("a handler's disconnect callback failed");
    }
  }

  /// Tells one handler of the disconnect.
  public final class Watch implements Disconnect {
    private final List<Runnable> actions = new ArrayList<>(1);
    private volatile boolean over;

    /// Used by the thread of the connection only.
    private Runnable unanswered = () -> {};

    private Watch() {}

    @Override
    public void onDisconnect(Runnable action) {
      shared = true; // Write before reading `over`, because end() uses the opposite order.
      lock.lock();
      try {
        if (over) {
          return;
        }
        if (!ended) {
          actions.add(action);
          start();
          return;
        }
      } finally {
        lock.unlock();
      }
      action.run();
    }

    @Override
    public void onUnanswered(Runnable action) {
      unanswered = action;
      awaited = true;
    }

    /// Notifies the handler that its response did not reach the client.
    public void unanswered() {
      run(unanswered);
    }

    /// Stops watching for a disconnect.
    public void end() {
      over = true;
      if (!shared) {
        return;
      }
      lock.lock();
      try {
        watch = null;
        actions.clear();
      } finally {
        lock.unlock();
      }
    }

    private void start() {
      watch = this;
      if (!reading && hasRoom()) {
        reading = true;
        Thread.ofVirtual().name("http-read-ahead").start(ReadAhead.this::read);
      }
    }
  }
}
