package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.storage.Seeds;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random [HandlerHistory]s. `-Dquerator.histories=N` runs more of them, and `-Dseed=N`
/// repeats one.
@ExtendWith(SilentLog.class)
@Tag("slow")
final class HandlerModelTest {
  private static final int STEPS = 300;

  @Test
  void keepsAllInvariants() {
    Seeds.histories(30, seed -> run(seed, HandlerDefect.NONE));
  }

  @Test
  @Tag("long")
  void includesEveryWayToFail() {
    Set<String> missing =
        new TreeSet<>(
            List.of(
                "rejected failed",
                "attempts failed",
                "attempts leased",
                "expired waiting",
                "expired leased",
                "cancelled waiting",
                "cancelled failed",
                "cancelled leased",
                "cancelled suspended",
                "cancelled as a part"));

    for (int seed = 0; seed < 200 && !missing.isEmpty(); seed++) {
      missing.removeAll(run(seed, HandlerDefect.NONE).ways);
    }

    assertThat(missing).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "CANCEL_UNHANDLED,one handler for each failure",
    "NOT_RETAINED,that handlers need",
    "NEVER_RELEASED,at rest"
  })
  @Tag("long")
  void findsAPlantedDefect(HandlerDefect defect, String message) {
    boolean found =
        LongStream.range(0, 50)
            .mapToObj(seed -> catchThrowable(() -> run(seed, defect)))
            .anyMatch(failure ->
                failure instanceof AssertionError && failure.toString().contains(message));

    assertThat(found).isTrue();
  }

  private static HandlerLedger run(long seed, HandlerDefect defect) {
    HandlerHistory history = new HandlerHistory(seed, defect);
    history.run(STEPS);
    return history.ledger;
  }
}
