package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Seeds;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random [CheckpointHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N`
/// repeats one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class CheckpointModelTest {
  private static final int STEPS = 300;

  @Test
  void keepsAllPromises() {
    Seeds.histories(50, seed -> run(seed, CheckpointDefect.NONE));
  }

  @Test
  void includesJobsThatAreResumedTwice() {
    assertThat(
            LongStream.range(0, 100)
                .boxed()
                .flatMap(seed -> run(seed, CheckpointDefect.NONE).stream())
                .anyMatch(job -> job.resumes > 1))
        .isTrue();
  }

  @Test
  void includesResumedJobsWithClearedSteps() {
    assertThat(
            LongStream.range(0, 100)
                .boxed()
                .flatMap(seed -> run(seed, CheckpointDefect.NONE).stream())
                .anyMatch(job -> job.resumes > 0 && job.clearedSteps > 0))
        .isTrue();
  }

  @Test
  void includesEveryEventOfRerunStep() {
    Set<StepRerun.Event> missing = EnumSet.allOf(StepRerun.Event.class);

    for (long seed = 0; seed < 100 && !missing.isEmpty(); seed++) {
      run(seed, CheckpointDefect.NONE).forEach(job -> missing.removeAll(job.reruns));
    }

    assertThat(missing).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "INDEX_LOST,no acknowledged step runs again",
    "LEASE_LOST,only the holder of the lease writes",
    "WAIT_LOST,no signal is lost",
    "FLAG_LOST,a redrive never restarts a job silently",
    "DISCARD_LOST,no checkpoint outlives its job",
    "ROUND_LOST,a loop enters each round once",
    "RESET_LOST,rerun_step changes exactly the failed step",
    "LARGE_VALUE_LOST,every listed checkpoint exists"
  })
  @Tag("long")
  void findsAPlantedDefect(CheckpointDefect defect, String promise) {
    assertThat(LongStream.range(0, 500).anyMatch(seed -> violation(seed, defect).contains(promise)))
        .isTrue();
  }

  private static String violation(long seed, CheckpointDefect defect) {
    try {
      run(seed, defect);
      return "";
    } catch (AssertionError e) {
      return e.toString();
    }
  }

  private static Collection<CheckpointLedger> run(long seed, CheckpointDefect defect) {
    CheckpointHistory history = new CheckpointHistory(seed, defect);
    history.run(STEPS);
    return history.ledgers.values();
  }
}
