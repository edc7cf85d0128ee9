package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.JobEntry.Deletion;
import io.querator.chaos.history.JobEntry.Redrive;
import org.junit.jupiter.api.Test;

final class LatestOutcomeRuleTest extends JobHistory {
  @Test
  void findsADeathOnlyAfterItsRedriveHasEnded() {
    answer(0, "dead", "1");
    history.add(new Redrive(at(100), "job", true));
    answer(105, "dead", "1");
    assertThat(broken()).isEmpty();

    answer(200, "dead", "1");
    assertThat(broken()).containsExactly(Rule.A_WAIT_REPORTS_THE_LATEST_OUTCOME);
  }

  @Test
  void findsADeathAfterALaterDelivery() {
    answer(0, "dead", "1");
    deliver(100, "job");
    answer(200, "dead", "1");
    assertThat(broken()).containsExactly(Rule.A_WAIT_REPORTS_THE_LATEST_OUTCOME);
  }

  @Test
  void findsADeathAfterALaterOutcome() {
    answer(0, "dead", "1");
    answer(100, "completed", "2");
    answer(200, "dead", "1");
    assertThat(broken()).containsExactly(Rule.A_WAIT_REPORTS_THE_LATEST_OUTCOME);
  }

  @Test
  void acceptsASecondDeath() {
    answer(0, "dead", "1");
    history.add(new Redrive(at(100), "job", true));
    answer(200, "dead", "2");
    answer(300, "dead", "2");
    assertThat(broken()).isEmpty();
  }

  @Test
  void acceptsADeathThatARedriveMayHaveLeft() {
    answer(0, "dead", "1");
    history.add(new Redrive(at(100), "job", false));
    answer(200, "dead", "1");
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAJobThatIsGoneUnlessItWasDeleted() {
    answer(100, "gone", "job");
    assertThat(broken()).containsExactly(Rule.A_WAIT_REPORTS_THE_LATEST_OUTCOME);

    history.add(new Deletion(at(0), "job"));
    assertThat(broken()).isEmpty();
  }
}
