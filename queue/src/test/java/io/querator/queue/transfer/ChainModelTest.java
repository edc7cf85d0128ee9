package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random [ChainHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N` repeats
/// one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class ChainModelTest {
  private static final int STEPS = 300;

  @Test
  void keepsAllInvariants() {
    Seeds.run(Seeds.count(10), seed -> run(seed, ChainHistory.Defect.NONE));
  }

  @Test
  void keepsAllInvariantsWhenSummariesAreDamaged() {
    Seeds.run(
        Seeds.count(10),
        seed -> new ChainHistory(seed, ChainHistory.Defect.NONE).withDamage().run(STEPS));
  }

  @Test
  void reportsAPartThatExpiresWhileItemsAreAssigned() {
    run(-5892219607423844046L, ChainHistory.Defect.NONE);
  }

  @Test
  void stopsAFormerOwnerThatGivesUpARowWhichIsGone() {
    run(5530993813444464103L, ChainHistory.Defect.NONE);
  }

  @Test
  void includesJoinsAndCopies() {
    assertThat(
            LongStream.range(0, 100)
                .mapToObj(seed -> run(seed, ChainHistory.Defect.NONE))
                .anyMatch(ledger ->
                    ledger.joinsContinued > 5
                        && ledger.joinsRemembered > 3
                        && ledger.copies() > 5
                        && ledger.copyBatches > 2
                        && ledger.copyBatchesRewritten > 0))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "REFUSALS_NOT_STORED,(has arrived twice|each part has ended once)",
    "PART_RESULTS_LOST,the counts match the parts",
    "KEPT_RESULTS_LOST,the end of an acknowledged complete",
    "LOCATIONS_LOST,the location of a moved item",
    "CURSORS_LOST,(has arrived twice in copies|the count of copies)",
    "COPY_BATCHES_LOST,(has arrived twice in copies|the count of copies)",
    "SENDING_LOST,(has been overtaken in copies|the kept rows of an open batch)",
    "SUMMARY_LOST,the count of (kept|outgoing) rows"
  })
  @Tag("long")
  void findsAPlantedDefect(ChainHistory.Defect defect, String message) {
    assertThatThrownBy(() -> LongStream.range(0, 2_000).forEach(seed -> run(seed, defect)))
        .hasMessageFindingMatch(message);
  }

  @ParameterizedTest
  @CsvSource({
    "RESULTS_SWAPPED,the part that has a result",
    "LOCAL_PARTS_LOST,(arrivals and deaths|rows at rest)",
    "COUNTS_NOT_STORED,(the counts match the parts|rows at rest|keys at rest)"
  })
  @Tag("long")
  void findsADefectInAJoin(JoinDefect defect, String message) {
    assertThatThrownBy(() ->
            LongStream.range(0, 2_000)
                .forEach(seed ->
                    new ChainHistory(seed, ChainHistory.Defect.NONE).with(defect).run(STEPS)))
        .hasMessageFindingMatch(message);
  }

  private static ChainLedger run(long seed, ChainHistory.Defect defect) {
    ChainHistory history = new ChainHistory(seed, defect);
    history.run(STEPS);
    return history.ledger;
  }
}
