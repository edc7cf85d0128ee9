package io.querator.cli.shell;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The process environment of a command.
///
/// @param terminal whether both `in` and `out` are a terminal
/// @param signals installs the handlers for stop signals; the future completes on the first signal
/// @param divertLog redirects the warnings that libraries log from stdout to a consumer
public record Shell(
    Map<String, String> environment,
    InputStream in,
    OutputStream out,
    OutputStream err,
    boolean terminal,
    Supplier<CompletableFuture<Void>> signals,
    Consumer<Consumer<String>> divertLog) {
  public Shell {
    environment = Map.copyOf(environment);
  }

  public static Shell ofProcess(Consumer<Consumer<String>> divertLog) {
    Console console = System.console();
    // not System.out, which hides a full disk and a closed pipe
    return new Shell(
        System.getenv(),
        System.in,
        new FileOutputStream(FileDescriptor.out),
        System.err,
        console != null && console.isTerminal(),
        () -> StopSignals.installSilently().asked(),
        divertLog);
  }

  /// Empty if the variable is not set, or set to nothing.
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
  }

  /// Whether the terminal understands escape sequences.
  public boolean ansi() {
    return terminal && !variable("TERM").orElse("dumb").equals("dumb");
  }

  public boolean coloured() {
    return ansi() && variable("NO_COLOR").isEmpty();
  }

  /// Waits for `end` for at most `time`.
  ///
  /// @return whether it has completed, normally or exceptionally
  public static boolean endsWithin(Future<?> end, Duration time) throws InterruptedException {
    try {
      end.get(time.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return end.isDone();
    }
  }
}
