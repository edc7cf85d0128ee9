package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.querator.storage.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/// Runs random [TransferHistory]s. `-Dquerator.transfer.histories=N` runs more of them, and
/// `-Dseed=N` repeats one.
final class TransferModelTest {
  private static final int STEPS = 300;
  private static final Logger log = (Logger) LoggerFactory.getLogger("io.querator.queue");

  /// The histories cause thousands of faults on purpose.
  @BeforeAll
  static void turnLogOff() {
    log.setLevel(Level.OFF);
  }

  @AfterAll
  static void turnLogOn() {
    log.setLevel(null);
  }

  @Test
  @Tag("histories")
  void deliversEveryItemOnceAndInOrder() {
    Seeds.histories(
        "querator.transfer.histories",
        50,
        seed -> new TransferHistory(seed, TransferHistory.Defect.NONE).run(STEPS));
  }

  @Test
  void includesCronRuns() {
    assertThat(LongStream.range(0, 100).boxed().anyMatch(TransferModelTest::deliversCronRun))
        .isTrue();
  }

  private static boolean deliversCronRun(long seed) {
    TransferHistory history = new TransferHistory(seed, TransferHistory.Defect.NONE);
    history.run(STEPS);
    return history.ledger.hasSeenCronRunArrive();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsAPlantedDefect(TransferHistory.Defect defect) {
    assertThatThrownBy(() ->
            LongStream.range(0, 5_000)
                .forEach(seed -> new TransferHistory(seed, defect).run(STEPS)))
        .hasMessageContaining("has arrived twice");
  }
}
