package io.querator.cli.shell;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// SIGTERM, SIGINT (Ctrl-C) and SIGHUP ask the process to stop; a Ctrl-C after that ends it at
/// once.
///
/// A shutdown hook cannot do this, because the JVM ignores a second signal while hooks are running.
/// The handlers run on threads of the JVM.
public final class StopSignals {
  /// Wrappers such as `timeout` and `npm run` forward a signal that a command has already got.
  private static final Duration ECHO = Duration.ofSeconds(1);

  private final boolean logged;
  private final Duration echo;
  private final Runnable beforeHalt;

  /// When the first signal arrived, by [System#nanoTime()].
  private final AtomicReference<@Nullable Long> first = new AtomicReference<>();

  private final CompletableFuture<Void> asked = new CompletableFuture<>();

  private StopSignals(boolean logged, Duration echo, Runnable beforeHalt) {
    this.logged = logged;
    this.echo = echo;
    this.beforeHalt = beforeHalt;
  }

  /// Installs handlers that log the signal.
  ///
  /// @param beforeHalt runs before a Ctrl-C ends the process at once
  public static StopSignals install(Runnable beforeHalt) {
    return install(new StopSignals(true, Duration.ZERO, beforeHalt));
  }

  /// Installs handlers that do not log, for commands: they print their own message, and start
  /// faster without logging. A second Ctrl-C within a second counts as the same one.
  public static StopSignals installSilently() {
    return install(new StopSignals(false, ECHO, () -> {}));
  }

  private static Logger log() {
    return LoggerFactory.getLogger(StopSignals.class);
  }

  private static StopSignals install(StopSignals signals) {
    for (String name : new String[] {"TERM", "INT", "HUP"}) {
      signals.take(name);
    }
    return signals;
  }

  private void take(String name) {
    try {
      Signal signal = new Signal(name);
      SignalHandler before = Signal.handle(signal, this::handle);
      if (before == SignalHandler.SIG_IGN) {
        // The parent (nohup, or a shell's background job) wants this signal to be ignored.
        Signal.handle(signal, SignalHandler.SIG_IGN);
      }
    } catch (IllegalArgumentException e) {
      log()
          .atWarn()
          .addKeyValue("signal", name)
          .addKeyValue("problem", e.getMessage())
          .log("the JVM does not give us a signal, so it ends the process at once");
    }
  }

  private void handle(Signal signal) {
    if (first.compareAndSet(null, System.nanoTime())) {
      asked.complete(null);
      if (logged) {
        log()
            .atInfo()
            .addKeyValue("signal", signal.getName())
            .log("stopping, Ctrl-C to end at once");
      }
    } else if (signal.getName().equals("INT")
        && System.nanoTime() - requireNonNull(first.get()) >= echo.toNanos()) {
      beforeHalt.run();
      Runtime.getRuntime().halt(ExitStatus.FORCED);
    }
  }

  /// Completes when the process is asked to stop.
  public CompletableFuture<Void> asked() {
    return asked.copy();
  }
}
