package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs random [TransferHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N`
/// repeats one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class TransferModelTest {
  private static final int STEPS = 300;

  @Test
  void deliversEveryItemOnceAndInOrder() {
    Seeds.histories(50, seed -> new TransferHistory(seed, TransferHistory.Defect.NONE).run(STEPS));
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
  @Tag("long")
  void findsAPlantedDefect(TransferHistory.Defect defect) {
    assertThatThrownBy(() ->
            LongStream.range(0, 5_000)
                .forEach(seed -> new TransferHistory(seed, defect).run(STEPS)))
        .hasMessageContaining("has arrived twice");
  }
}
