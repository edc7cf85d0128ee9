package io.querator.node.log;

import io.querator.service.finding.Finding;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Keeps a reader of standard output or standard error from blocking the node, as the log driver of
/// a container does when its backend is down. The state is static, like the streams themselves.
///
/// The queues are below `System.out` and `System.err`, and not in Logback's `AsyncAppender`. That
/// covers plain prints and custom Logback configurations too, and shows when a line was written.
public final class StandardStreams {
  /// The longest wait for the reader, by an audited call or at the end of the process.
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  /// How long an error message waits for earlier log lines, since both often go to one terminal.
  private static final Duration ORDER_WAIT = Duration.ofMillis(500);

  private static final QueuedOutput OUT = new QueuedOutput(4 << 20, System::nanoTime);
  private static final QueuedOutput ERR = new QueuedOutput(1 << 20, System::nanoTime);

  private StandardStreams() {}

  /// Replaces both streams for the rest of the process. Call this at most once.
  public static void install() {
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    FileOutputStream err = new FileOutputStream(FileDescriptor.err);
    start("standard-output", OUT, out::write);
    start(
        "standard-error",
        ERR,
        line -> {
          boolean _ = OUT.confirm(() -> {}, ORDER_WAIT);
          err.write(line);
        });
    System.setOut(new PrintStream(OUT, false, System.out.charset()));
    System.setErr(new PrintStream(ERR, false, System.err.charset()));
    Runtime.getRuntime().addShutdownHook(new Thread(StandardStreams::flush, "flush-output"));
  }

  private static void start(String name, QueuedOutput queue, QueuedOutput.Destination to) {
    Thread.ofPlatform().daemon().name(name).start(() -> queue.run(to, StandardStreams::report));
  }

  private static void report(long dropped) {
    LoggerFactory.getLogger(StandardStreams.class)
        .atWarn()
        .addKeyValue("lines", dropped)
        .log("dropped log lines that could not be written in time");
  }

  /// Waits up to two seconds for the queued lines. An exit does this by itself, but a halt does
  /// not.
  public static void flush() {
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    for (QueuedOutput queue : List.of(OUT, ERR)) {
      boolean _ = queue.awaitEmpty(Duration.ofNanos(deadline - System.nanoTime()));
    }
  }

  /// Runs `logging`, and waits up to two seconds until its lines have left the process.
  ///
  /// @return false if a line may have been dropped, or is still queued
  public static boolean confirm(Runnable logging) {
    return OUT.confirm(logging, WAIT_MAX);
  }

  /// Counts the lines that have been dropped.
  public static long dropped() {
    return OUT.dropped() + ERR.dropped();
  }

  /// Reports a blocked log, which the log itself cannot do.
  public static List<Finding> findings() {
    Duration blocked = OUT.blockedFor();
    return blocked.compareTo(WAIT_MAX) < 0
        ? List.of()
        : List.of(
            Finding.warning(
                    "log_blocked",
                    "Nothing reads the node's standard output. The node keeps serving, but drops log and audit lines when its buffer is full.",
                    "Check the log driver or the program that collects this node's log.")
                .lasting(blocked));
  }
}
