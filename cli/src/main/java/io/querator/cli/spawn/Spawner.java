package io.querator.cli.spawn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
    Family family = new Family();
    Consumer<byte[]> stdout = streams.stdout();
    try (OutputPipe errors = new OutputPipe(streams.stderr());
        OutputPipe output = stdout == null ? null : new OutputPipe(stdout);
        Orphans.Registration job = orphans.register()) {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectError(errors.redirect())
              .redirectOutput(output == null ? Redirect.INHERIT : output.redirect());
      builder.environment().putAll(family.mark(variables));
      Process process = builder.start();
      job.started(process.pid());
      List<OutputPipe> outputs = output == null ? List.of(errors) : List.of(errors, output);
      outputs.forEach(pipe -> pipe.startReading(pipes));
      Executor feeder = streams.stdin().length <= Streams.WRITE_BYTES ? Runnable::run : pipes;
      feeder.execute(() -> feed(process, streams.stdin()));
      return await(process, family, outputs);
    }
  }

  private static int await(Process process, Family family, List<OutputPipe> outputs)
      throws InterruptedException {
    try {
      int status = process.waitFor();
      awaitEnd(outputs);
      return status;
    } catch (InterruptedException e) {
      family.end(process.toHandle());
      // The program may have written something as it stopped.
      awaitEnd(outputs);
      throw e;
    }
  }

  private static void awaitEnd(List<OutputPipe> outputs) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + Streams.LAG.toNanos();
    for (OutputPipe output : outputs) {
      output.awaitEnd(deadlineNanos);
    }
  }

  private static void feed(Process process, byte[] payload) {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(payload);
    } catch (IOException e) {
      // a program need not read its input; its exit status decides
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
