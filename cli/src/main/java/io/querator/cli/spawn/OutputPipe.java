package io.querator.cli.spawn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.cli.shell.Shell;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries a program's stdout or stderr to a consumer. Owned by the thread that runs the program.
///
/// The JDK closes the pipes of [Redirect#PIPE] as soon as the program exits. That would cut off
/// what its children still write, such as the `tee` of `exec > >(tee log)`.
final class OutputPipe implements AutoCloseable {
  private static final Duration BACKLOG_CHECK = Duration.ofMillis(10);

  private final Consumer<byte[]> taker;
  private final FileInputStream readEnd;
  private final int writeEnd;
  private final AtomicLong bytesRead = new AtomicLong();
  private @Nullable CompletableFuture<Void> reader;

  OutputPipe(Consumer<byte[]> taker) throws IOException {
    this.taker = taker;
    int[] ends = Libc.pipe();
    writeEnd = ends[1];
    try {
      readEnd = new FileInputStream(file(ends[0]));
    } catch (IOException e) {
      Libc.close(writeEnd);
      throw e;
    } finally {
      Libc.close(ends[0]);
    }
  }

  private static File file(int descriptor) {
    return new File("/dev/fd/" + descriptor);
  }

  Redirect redirect() {
    return Redirect.to(file(writeEnd));
  }

  /// Called once the program has started.
  void startReading(Executor threads) {
    reader = CompletableFuture.runAsync(this::read, threads);
    Libc.close(writeEnd);
  }

  private void read() {
    ByteBuffer buffer = ByteBuffer.allocate(Streams.READ_BYTES);
    // Unlike a read from the stream, a read from its channel ends when another thread closes it.
    try (readEnd) {
      while (readEnd.getChannel().read(buffer.clear()) >= 0) {
        bytesRead.addAndGet(buffer.position());
        taker.accept(Arrays.copyOf(buffer.array(), buffer.position()));
      }
    } catch (ClosedChannelException _) {
      // A background process has kept the pipe open for too long.
    } catch (IOException e) {
      taker.accept(("(cannot read the rest: " + e.getMessage() + ")").getBytes(UTF_8));
    }
  }

  /// Waits until all writers have closed the pipe. After the deadline, which is a value of
  /// [System#nanoTime], it waits only for what is in the pipe already.
  void awaitEnd(long deadlineNanos) throws InterruptedException {
    if (reader == null
        || Shell.endsWithin(reader, Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
      return;
    }
    long enough = bytesRead.get() + 2L * Streams.READ_BYTES;
    try {
      while (readEnd.available() > 0 && bytesRead.get() < enough) {
        Shell.endsWithin(reader, BACKLOG_CHECK);
      }
    } catch (IOException _) {
      // The reader has come to the end, and closed the pipe.
    }
  }

  /// The consumer gets nothing after this has returned.
  @Override
  public void close() throws IOException {
    readEnd.close();
    if (reader == null) {
      Libc.close(writeEnd);
    } else {
      // A consumer that fails has lost its own output, and must not change the program's verdict.
      reader.exceptionally(_ -> null).join();
    }
  }
}
