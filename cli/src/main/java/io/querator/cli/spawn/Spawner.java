package io.querator.cli.spawn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.shell.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Runs programs. Called by many platform threads at once.
public final class Spawner implements AutoCloseable {
  /// The grace period between SIGTERM and SIGKILL.
  public static final Duration KILL_AFTER = Duration.ofSeconds(2);

  /// The encoding of arguments and variables.
  public static final Charset LOCALE =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8);

  private final ExecutorService pipes =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("pipe").factory());
  private final Orphans orphans = new Orphans();

  /// Runs a program until it exits.
  ///
  /// @param command the path of the program, and its arguments
  /// @param variables additional environment variables, which must not contain NUL
  /// @return the exit status, or 128 plus the number of the signal that ended the program
  /// @throws IOException if the program cannot be run
  /// @throws InterruptedException after the program and its descendants have been stopped
  public int run(List<String> command, Map<String, String> variables, Streams streams)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(streams.stdout() == null ? Redirect.INHERIT : Redirect.PIPE);
    Family family = new Family();
    builder.environment().putAll(family.mark(variables));
    try (Orphans.Registration job = orphans.register()) {
      Process process = builder.start();
      job.started(process.pid());
      return await(process, family, streams);
    }
  }

  private int await(Process process, Family family, Streams streams) throws InterruptedException {
    Future<Void> output = readOutput(process, streams);
    Executor feeder = streams.stdin().length <= Streams.WRITE_BYTES ? Runnable::run : pipes;
    feeder.execute(() -> feed(process, streams.stdin()));
    try {
      int status = process.waitFor();
      Shell.endsWithin(output, Streams.LAG);
      return status;
    } catch (InterruptedException e) {
      family.end(process.toHandle());
      // The program may have written something as it stopped.
      Shell.endsWithin(output, Streams.LAG);
      throw e;
    }
  }

  private Future<Void> readOutput(Process process, Streams streams) {
    CompletableFuture<Void> errors =
        CompletableFuture.runAsync(() -> read(process.getErrorStream(), streams.stderr()), pipes);
    Consumer<byte[]> stdout = streams.stdout();
    return stdout == null
        ? errors
        : CompletableFuture.allOf(
            errors,
            CompletableFuture.runAsync(() -> read(process.getInputStream(), stdout), pipes));
  }

  private static void feed(Process process, byte[] payload) {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(payload);
    } catch (IOException e) {
      // a program need not read its input; its exit status decides
    }
  }

  private static void read(InputStream stream, Consumer<byte[]> taker) {
    try (stream) {
      byte[] buffer = new byte[Streams.READ_BYTES];
      for (int read = stream.read(buffer); read >= 0; read = stream.read(buffer)) {
        taker.accept(Arrays.copyOf(buffer, read));
      }
    } catch (IOException e) {
      taker.accept(("(cannot read on: " + e.getMessage() + ")").getBytes(UTF_8));
    }
  }

  /// Whether the stdout of this process, which programs inherit, has lost its reader.
  public static boolean isStdoutClosed() {
    return Libc.isStdoutClosed();
  }

  @Override
  public void close() {
    pipes.shutdown();
    orphans.close();
  }
}
