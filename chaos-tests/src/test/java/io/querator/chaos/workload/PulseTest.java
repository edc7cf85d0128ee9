package io.querator.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PulseTest {
  private static final long SECOND = 1_000_000_000;
  private static final long BEAT = 20_000_000;

  @Test
  void recordsAStallBetweenAnyTwoReadingsOfTheClock(@TempDir Path directory)
      throws IOException, InterruptedException {
    AtomicLong readings = new AtomicLong();
    Path file = directory.resolve("history.jsonl");

    try (History history = new History(file)) {
      Pulse pulse = new Pulse(history, () -> nextSecond(readings));
      Thread.ofPlatform().start(pulse::watch).join();
    }

    assertThat(History.read(file))
        .containsExactly(
            new Entry.Standstill(new Span(BEAT, SECOND), true),
            new Entry.Standstill(new Span(SECOND + BEAT, 2 * SECOND), true));
  }

  /// Advances by a second with each reading, and stops the pulse at the third.
  private static long nextSecond(AtomicLong readings) {
    long seconds = readings.getAndIncrement();
    if (seconds == 2) {
      Thread.currentThread().interrupt();
    }
    return seconds * SECOND;
  }
}
