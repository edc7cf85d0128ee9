package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Seeds;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random [CancelHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N` repeats
/// one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class CancelModelTest {
  private static final int STEPS = 400;

  @Test
  void keepsThePromise() {
    Seeds.histories(30, seed -> assertThat(run(seed, CancelDefect.NONE, "")).isEmpty());
  }

  @Test
  void stopsAFormerOwnerThatIsAskedToCancelARowOfItsSuccessor() {
    assertThat(run(-340237723079263856L, CancelDefect.NONE, "")).isEmpty();
  }

  @Test
  void includesJobsThatAreRedrivenAfterTheirPartsWereCancelled() {
    assertThat(
            LongStream.range(0, 200)
                .anyMatch(seed -> {
                  CancelHistory history = new CancelHistory(seed, CancelDefect.NONE);
                  IntStream.range(0, STEPS).forEach(_ -> history.step());
                  return history.ledger.arrived.stream()
                      .anyMatch(name ->
                          name.contains(" run ")
                              && history.ledger.runsOf(name.split(" ", 2)[0]).size() > 1);
                }))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "RETRY_UNCHECKED,was delivered",
    "COMPLETE_UNCHECKED,added follow-ups",
    "COMPLETE_UNCHECKED,was copied",
    "SPLIT_UNCHECKED,added parts",
    "REJECT_UNCHECKED,was dead-lettered",
    "LEASE_ENDED_EARLY,has lost its group",
    "MARKS_LOST,was not reported to its worker",
    "CANCELLATIONS_LOST,a cancelled part was delivered",
    "KEYS_LOST,a cancelled part was delivered",
    "REPORTS_LOST,waits for ever"
  })
  @Tag("long")
  void findsAPlantedDefect(CancelDefect defect, String problem) {
    assertThat(LongStream.range(0, 200).anyMatch(seed -> !run(seed, defect, problem).isEmpty()))
        .isTrue();
  }

  /// Runs a history until it has problems that contain `wanted`, and returns those.
  private static List<String> run(long seed, CancelDefect defect, String wanted) {
    CancelHistory history = new CancelHistory(seed, defect);
    Supplier<List<String>> found =
        () -> history.ledger.problems.stream().filter(problem -> problem.contains(wanted)).toList();
    for (int step = 0; step < STEPS && found.get().isEmpty(); step++) {
      history.step();
    }
    if (found.get().isEmpty()) {
      history.finish();
    }
    return found.get();
  }
}
