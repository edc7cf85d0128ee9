package io.querator.service.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.service.finding.Finding;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClockWatchTest {
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long systemSeconds;
  private long databaseSeconds;

  private final NodeClock clock = new NodeClock(() -> now, () -> now.plusSeconds(systemSeconds));
  private final Storage storage =
      new Storage("main", new MemoryPartitionStore(() -> now.plusSeconds(databaseSeconds)), 1);
  private final ClockWatch watch =
      new ClockWatch(new DatabaseClocks(clock, Duration.ZERO), storage);
  private final List<Storage> woken = new ArrayList<>();

  @BeforeEach
  void begin() {
    watch.onJump(woken::add);
    watch.compare(storage);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 0, 0, ''",
    "3600, 3599, 3600, 1, clock_jumped",
    "3600, 0, 0, 0, system_clock_jumped",
    "-3600, 0, 0, 0, system_clock_jumped",
    "0, 3600, 0, 1, clock_skew",
    "0, -3600, 0, 1, clock_skew",
    "-3600, -3600, 0, 1, clock_set_back",
    "3600, 60, 60, 1, system_clock_jumped clock_jumped",
    "60, 3600, 60, 1, clock_skew clock_jumped"
  })
  void followsOnlyWhatBothClocksShow(
      int system, int database, int followed, int wakes, String kinds) {
    set(system, database);
    watch.compare(storage);

    assertThat(clock.calendar().instant()).isEqualTo(now.plusSeconds(followed));
    assertThat(woken).hasSize(wakes);
    assertThat(String.join(" ", watch.findings().stream().map(Finding::kind).toList()))
        .isEqualTo(kinds);
  }

  @Test
  void followsWhenTheSystemClockOfAPausedMachineCatchesUp() {
    set(0, 3600);
    assertThat(watch.findings())
        .extracting(Finding::cause)
        .containsExactly("The database's clock is 1h0m0s ahead of the node's time.");

    set(3600, 3600);
    now = now.plus(Duration.ofMinutes(10));

    assertThat(clock.calendar().instant()).isEqualTo(now.plusSeconds(3600));
    assertThat(watch.findings()).isEmpty();
    assertThat(watch.troubles()).isEmpty();
  }

  @Test
  void letsOnlyTheFirstStorageConfirmAJump() {
    set(3600, 0);

    watch.compare(new Storage("local", new MemoryPartitionStore(clock.system()), 1));

    assertThat(clock.jumpedMicros()).isZero();
  }

  private void set(long system, long database) {
    systemSeconds = system;
    databaseSeconds = database;
    watch.compare(storage);
  }
}
