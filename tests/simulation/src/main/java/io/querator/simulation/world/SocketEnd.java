package io.querator.simulation.world;

import static io.querator.simulation.kernel.Scheduler.RANDOM;
import static java.util.Objects.requireNonNull;

import io.querator.simulation.kernel.Machine;
import io.querator.simulation.kernel.Scheduler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A listener, or one end of a TCP connection in memory. Bytes arrive in order after a random
/// delay, and buffers have no limit. The faults of the network come from the chaos tests' proxies.
final class SocketEnd {
  private static final long DELAY_MIN_NANOS = 20_000;
  private static final long DELAY_MAX_NANOS = 200_000;
  private static final long RARE_DELAY_MAX_NANOS = 20_000_000;
  private static final int RARE_ONE_IN = 300;
  private static final Map<Integer, SocketEnd> listeners = new HashMap<>();

  private final Machine machine;
  private final Runnable closer = this::close;
  private final Deque<SocketEnd> backlog = new ArrayDeque<>();
  private final Deque<ByteBuffer> received = new ArrayDeque<>();
  private final List<Thread> waiters = new ArrayList<>();
  private @Nullable SocketEnd peer;
  private int listensOn;
  private long lastArrival;
  private boolean connected;

  /// Whether the peer will send nothing more.
  private boolean ended;

  private boolean wasReset;
  private boolean closed;

  /// Whether closing resets the connection, as with `SO_LINGER` set to 0.
  boolean resetsOnClose;

  SocketEnd(Machine machine) {
    this.machine = machine;
  }

  static boolean isListenedOn(int port) {
    return listeners.containsKey(port);
  }

  void listen(int port) {
    listensOn = port;
    listeners.put(port, this);
    machine.onExit(closer);
  }

  SocketEnd accept(int timeoutMillis) throws IOException {
    await(() -> !backlog.isEmpty(), timeoutMillis);
    return backlog.remove();
  }

  void connect(int port, int timeoutMillis) throws IOException {
    SocketEnd listener = listeners.get(port);
    SocketEnd far = new SocketEnd(listener == null ? machine : listener.machine);
    far.peer = this;
    peer = far;
    machine.onExit(closer);
    send(_ -> {
      if (listener == null || listener.closed) {
        far.closed = true;
        far.send(near -> near.wasReset = true);
        return;
      }
      far.machine.onExit(far.closer);
      far.send(near -> near.connected = true);
      listener.backlog.add(far);
      listener.wake();
    });
    await(() -> connected || wasReset, timeoutMillis);
    if (!connected) {
      throw new ConnectException("Connection refused");
    }
  }

  int read(byte[] bytes, int offset, int length, int timeoutMillis) throws IOException {
    await(() -> length == 0 || isReadable(), timeoutMillis);
    ByteBuffer first = received.peek();
    if (first == null) {
      checkNotReset();
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, first.remaining());
    if (!first.get(bytes, offset, count).hasRemaining()) {
      received.remove();
    }
    return count;
  }

  void write(byte[] bytes) throws IOException {
    await(() -> true, 0);
    checkNotReset();
    Scheduler.record(Arrays.hashCode(bytes));
    if (bytes.length > 0) {
      send(far -> {
        if (far.closed) {
          far.send(near -> near.wasReset = true);
        } else {
          far.received.add(ByteBuffer.wrap(bytes));
        }
      });
    }
  }

  private void checkNotReset() throws SocketException {
    if (wasReset) {
      throw new SocketException("Connection reset");
    }
  }

  boolean isReadable() {
    return ended || wasReset || !received.isEmpty();
  }

  int available() {
    return received.stream().mapToInt(ByteBuffer::remaining).sum();
  }

  /// Wakes a thread that is blocked in a read, as Linux does.
  void shutdownInput() {
    ended = true;
    wake();
  }

  void shutdownOutput() {
    send(far -> far.ended = true);
  }

  void close() {
    if (closed) {
      return;
    }
    closed = true;
    machine.cancelOnExit(closer);
    listeners.remove(listensOn, this);
    backlog.forEach(SocketEnd::close);
    wake();
    if (peer != null) {
      boolean resets = resetsOnClose || !received.isEmpty();
      send(resets ? far -> far.wasReset = true : far -> far.ended = true);
    }
  }

  private void send(Consumer<SocketEnd> arrival) {
    SocketEnd far = requireNonNull(peer);
    long delayMax = RANDOM.nextInt(RARE_ONE_IN) == 0 ? RARE_DELAY_MAX_NANOS : DELAY_MAX_NANOS;
    lastArrival =
        Math.max(lastArrival, Scheduler.now() + RANDOM.nextLong(DELAY_MIN_NANOS, delayMax));
    var _ =
        Scheduler.after(
            lastArrival - Scheduler.now(),
            () -> {
              arrival.accept(far);
              far.wake();
            });
  }

  private void wake() {
    waiters.forEach(LockSupport::unpark);
  }

  /// An interrupt closes the socket, as it does for a virtual thread.
  ///
  /// @param timeoutMillis 0 means no timeout
  private void await(BooleanSupplier condition, int timeoutMillis) throws IOException {
    long deadline = Scheduler.now() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (!closed && !condition.getAsBoolean()) {
      if (Thread.currentThread().isInterrupted()) {
        close();
        throw new SocketException("Closed by interrupt");
      }
      if (timeoutMillis > 0 && Scheduler.now() >= deadline) {
        throw new SocketTimeoutException("timed out");
      }
      waiters.add(Thread.currentThread());
      if (timeoutMillis > 0) {
        LockSupport.parkNanos(deadline - Scheduler.now());
      } else {
        LockSupport.park();
      }
      waiters.remove(Thread.currentThread());
    }
    if (closed) {
      throw new SocketException("Socket closed");
    }
  }
}
