package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Result;
import io.querator.chaos.history.SagaEntry.LateWrite;
import io.querator.chaos.history.SagaEntry.Stored;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StepRulesTest extends JobHistory {
  @Test
  void findsAnAcknowledgedStepThatRunsAgain() {
    store();
    assertThat(broken()).isEmpty();

    run(300, "3", "pay", "second");
    assertThat(broken()).containsExactly(Rule.A_STORED_STEP_NEVER_RUNS_AGAIN);
  }

  @Test
  void findsAStepThatRunsAgainAfterItsAcknowledgementWasLost() {
    run(0, "1", "pay", "first");
    run(100, "2", "pay", "second");
    assertThat(broken()).isEmpty();

    read(200, "pay", "first");
    assertThat(broken()).containsExactly(Rule.A_STORED_STEP_NEVER_RUNS_AGAIN);
  }

  @Test
  void acceptsAStepThatRunsAgainBecauseNothingWasStored() {
    run(0, "1", "pay", "first");
    run(100, "2", "pay", "second");
    read(200, "pay", "second");
    assertThat(broken()).isEmpty();
  }

  @Test
  void acceptsALateRunUnderAnEarlierLease() {
    store();
    run(300, "1", "pay", "late");
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAStepThatARedriveRepeats() {
    store();
    answer(200, "dead", "3");
    run(300, "4", "pay", "second");
    assertThat(broken()).containsExactly(Rule.A_REDRIVE_REPEATS_NO_STEP);
  }

  @Test
  void findsAChangedValue() {
    store();
    read(200, "pay", "stray");
    assertThat(broken()).containsExactly(Rule.A_CHECKPOINT_KEEPS_ITS_VALUE);
  }

  @Test
  void findsACheckpointThatIsMissingInTheEnd() {
    store();
    history.add(new Stored(at(200), "job", Map.of()));
    assertThat(broken()).containsExactly(Rule.A_CHECKPOINT_KEEPS_ITS_VALUE);
  }

  @Test
  void findsAnAcknowledgedLateWrite() {
    history.add(new LateWrite(at(0), "job", Result.FAILED));
    assertThat(broken()).isEmpty();

    history.add(new LateWrite(at(100), "job", Result.OK));
    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_WRITES_CHECKPOINTS);
  }

  @Test
  void findsALateWriteWithAnUnknownOutcomeOnlyIfItIsStored() {
    history.add(new LateWrite(at(0), "job", Result.UNKNOWN));
    assertThat(broken()).isEmpty();

    history.add(new Stored(at(100), "job", Map.of("late", "stray")));
    assertThat(broken()).containsExactly(Rule.ONLY_THE_HOLDER_WRITES_CHECKPOINTS);
  }

  private void store() {
    run(0, "2", "pay", "first");
    read(100, "pay", "first");
  }
}
