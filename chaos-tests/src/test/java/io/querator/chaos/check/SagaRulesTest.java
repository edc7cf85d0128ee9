package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.JobEntry.Deletion;
import io.querator.chaos.history.SagaEntry.Order;
import io.querator.chaos.history.SagaEntry.Run;
import io.querator.chaos.history.SagaEntry.Signal;
import io.querator.chaos.history.SagaEntry.Stored;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SagaRulesTest extends JobHistory {
  @Test
  void acceptsASenderThatLearnsOfTheTimeout() {
    order("timed out", "dead", "release");
    approve("timed out");
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsASignalAndATimeoutThatBothWon() {
    order("timed out", "dead", "release");
    approve("yes");
    assertThat(broken()).containsExactly(Rule.NO_SIGNAL_IS_LOST);
  }

  @Test
  void findsARefusedSignal() {
    order("timed out", "dead", "release");
    approve("");
    assertThat(broken()).containsExactly(Rule.NO_SIGNAL_IS_LOST);
  }

  @Test
  void findsALostWakeUp() {
    history.add(new Order(at(0), "job", ""));
    approve("yes");
    answer(900, "waiting_for_signal", "2");
    assertThat(broken())
        .containsExactly(Rule.NO_SIGNAL_IS_LOST, Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);
  }

  @Test
  void findsASignalThatIsMissingInTheEnd() {
    order("yes", "completed", "charge");
    approve("yes");
    assertThat(broken()).isEmpty();

    history.add(new Stored(at(1_000), "job", Map.of("charge", "done")));
    assertThat(broken()).containsExactly(Rule.NO_SIGNAL_IS_LOST);
  }

  @Test
  void findsAnOrderThatWasChargedAndReleased() {
    order("yes", "completed", "charge", "release");
    assertThat(broken()).containsExactly(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);
  }

  @Test
  void findsAnOrderThatWasNeitherChargedNorReleased() {
    order("no", "dead");
    assertThat(broken()).containsExactly(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);
  }

  @Test
  void findsAChargeWithoutApproval() {
    order("no", "completed", "charge");
    assertThat(broken()).containsExactly(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);
  }

  @Test
  void findsAnApprovedOrderThatWasReleasedUnlessItsChargeWasDeclined() {
    order("yes", "dead", "release");
    assertThat(broken()).containsExactly(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);

    history.add(new Run(at(250), "job", "1", "charge", "declined", true));
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAChargedOrderThatStayedDeadUnlessItsCheckpointsWereDeleted() {
    order("yes", "dead", "charge");
    assertThat(broken()).containsExactly(Rule.AN_ORDER_IS_CHARGED_OR_RELEASED);

    history.add(new Deletion(at(1_000), "job"));
    assertThat(broken()).isEmpty();
  }

  private void order(String approval, String status, String... steps) {
    history.add(new Order(at(0), "job", ""));
    read(200, "approval", approval);
    for (String step : steps) {
      run(300, "1", step, "done");
    }
    answer(900, status, "2");
  }

  private void approve(String stored) {
    history.add(new Signal(at(100), "job", "yes", stored));
  }
}
