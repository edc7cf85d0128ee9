package io.querator.node;

import io.querator.queue.time.NodeClock;
import io.querator.service.thread.SteadyClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The system clock, which may jump at any time.
final class WallClock {
  /// A system property for tests. It names a file with an offset in milliseconds, which is read
  /// again and added whenever the clock is read.
  private static final String FILE = "querator.clock-offset-file";

  /// A system property for tests. It names a file with the milliseconds that the monotonic clock
  /// has missed. To simulate a sleep, a test stops the process, and adds the time for which it did
  /// so.
  private static final String SLEEP_FILE = "querator.sleep-file";

  private WallClock() {}

  /// Returns a clock that starts at the system clock's time.
  static NodeClock nodeClock() {
    return new NodeClock(new SteadyClock(system(), nanoTime()), system());
  }

  private static LongSupplier nanoTime() {
    String file = System.getProperty(SLEEP_FILE);
    if (file == null) {
      return System::nanoTime;
    }
    // The process may be stopped between the two readings, and time must not go back then.
    AtomicLong latest = new AtomicLong(Long.MIN_VALUE);
    return () ->
        latest.accumulateAndGet(
            System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(millisIn(file)), Math::max);
  }

  static InstantSource system() {
    String file = System.getProperty(FILE);
    return file == null ? InstantSource.system() : () -> Instant.now().plusMillis(millisIn(file));
  }

  private static long millisIn(String file) {
    try {
      return Long.parseLong(Files.readString(Path.of(file)).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
