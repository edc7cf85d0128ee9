package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.storage.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random [RepairHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N` repeats
/// one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class RepairModelTest {
  private static final int STEPS = 300;

  @Test
  void keepsAllInvariants() {
    Seeds.histories(50, seed -> run(seed, RepairDefect.NONE));
  }

  @Test
  @Tag("long")
  void includesEveryKindOfRepair() {
    // Only about one history in a hundred has all four.
    assertThat(
            LongStream.range(0, 2_000)
                .mapToObj(seed -> run(seed, RepairDefect.NONE))
                .anyMatch(ledger ->
                    ledger.resumedWithResults > 0
                        && ledger.repairedParts > 0
                        && ledger.notices > 0
                        && ledger.refusals > 0))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "RECORD_NOT_REPLACED,superseded outcomes in one partition",
    "NOTICE_IGNORED,superseded outcomes in other partitions",
    "DEATH_REPORTED,required parts that have reported a death",
    "REPORTED_AGAIN,each part reports once",
    "STEP_LOST,the step and memo",
    "RESULTS_LOST,the results of the last split",
    "RESULTS_STAY,rows at rest"
  })
  @Tag("long")
  void findsAPlantedDefect(RepairDefect defect, String message) {
    // In some histories, another check notices the defect first.
    boolean found =
        LongStream.range(0, 200)
            .mapToObj(seed -> catchThrowable(() -> run(seed, defect)))
            .anyMatch(failure ->
                failure instanceof AssertionError && failure.toString().contains(message));

    assertThat(found).isTrue();
  }

  private static RepairLedger run(long seed, RepairDefect defect) {
    RepairHistory history = new RepairHistory(seed, defect);
    history.run(STEPS);
    return history.ledger;
  }
}
