package io.querator.client.internal.worker;

import io.querator.client.internal.base.Log;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// Stops a worker on SIGTERM and SIGINT, until this object is closed.
///
/// A shutdown hook would not see a second signal, and would race with the hooks that close
/// resources that handlers still need. JEP 260 keeps [Signal] for such uses. Signals are
/// process-wide, so the state is static, and the class's lock guards it.
public final class Signals implements AutoCloseable {
  private static final List<Signals> OPEN = new ArrayList<>();
  private static final Map<Signal, SignalHandler> REPLACED = new HashMap<>();

  /// A wrapper such as `timeout` forwards a signal that the whole process group has already got.
  private static final Duration SAME_SIGNAL = Duration.ofSeconds(1);

  private final Worker worker;
  private boolean signalled;
  private long signalledAtNanos;

  private Signals(Worker worker) {
    this.worker = worker;
  }

  public static synchronized Signals stopping(Worker worker) {
    if (OPEN.isEmpty()) {
      try {
        for (Signal signal : List.of(new Signal("TERM"), new Signal("INT"))) {
          REPLACED.put(signal, Signal.handle(signal, Signals::received));
        }
      } catch (IllegalArgumentException e) {
        Log.noSignals(e);
      }
    }
    Signals signals = new Signals(worker);
    OPEN.add(signals);
    return signals;
  }

  private static void received(Signal signal) {
    SignalHandler before;
    synchronized (Signals.class) {
      OPEN.forEach(Signals::stopWorker);
      before = REPLACED.get(signal);
    }
    // The JVM's own handler is not called, because it would exit before the grace period is over.
    if (before != null && !before.getClass().getModule().equals(Signal.class.getModule())) {
      before.handle(signal);
    }
  }

  private void stopWorker() {
    if (!signalled) {
      signalled = true;
      signalledAtNanos = System.nanoTime();
      worker.stop();
    } else if (System.nanoTime() - signalledAtNanos >= SAME_SIGNAL.toNanos()) {
      worker.stopNow();
    }
  }

  @Override
  public void close() {
    synchronized (Signals.class) {
      OPEN.remove(this);
      if (OPEN.isEmpty()) {
        REPLACED.forEach(Signal::handle);
      }
    }
  }
}
