package io.querator.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.JobEntry.Action;
import io.querator.chaos.history.JobEntry.DeadLetter;
import io.querator.chaos.history.JobEntry.Delivery;
import io.querator.chaos.history.JobEntry.Role;
import io.querator.chaos.history.JobEntry.Source;
import io.querator.chaos.history.Result;
import org.junit.jupiter.api.Test;

final class CancelRulesTest extends JobHistory {
  @Test
  void findsADeliveryOnlyIfItsCallBeganAfterTheCancel() {
    cancel(100, "cancelling");
    deliver(105, "job");
    assertThat(broken()).isEmpty();

    deliver(200, "job");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_IS_NOT_DELIVERED);
  }

  @Test
  void expectsNothingOfACancelThatFailedOrCameTooLate() {
    cancel(100, "");
    cancel(120, "dead");
    deliver(200, "job");
    settle(300, "job", Action.COMPLETE, Result.OK);
    deliver(400, "next", Role.FOLLOW_UP, "job");
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsTheFollowUpOfACompleteWithAnUnknownOutcome() {
    cancel(100, "cancelling");
    settle(200, "job", Action.COMPLETE, Result.UNKNOWN);
    assertThat(broken()).isEmpty();

    deliver(300, "next", Role.FOLLOW_UP, "job");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_ADDS_NOTHING);
  }

  @Test
  void findsThePartOfASplitWithAnUnknownOutcome() {
    cancel(100, "cancelling");
    settle(200, "job", Action.SPLIT, Result.UNKNOWN);
    assertThat(broken()).isEmpty();

    deliver(300, "part", Role.PART, "job");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_ADDS_NOTHING);
  }

  @Test
  void findsASplitOnlyIfItBeganAfterTheCancel() {
    cancel(100, "cancelled");
    settle(105, "job", Action.SPLIT, Result.OK);
    assertThat(broken()).isEmpty();

    settle(200, "job", Action.SPLIT, Result.OK);
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_ADDS_NOTHING);
  }

  @Test
  void findsACopy() {
    cancel(100, "cancelled");
    deliver(200, "copy", Role.COPY, "job");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_IS_NOT_COPIED);
  }

  @Test
  void findsADeadLetterOnlyAfterTheCancel() {
    history.add(new DeadLetter(at(0), "job"));
    cancel(100, "cancelling");
    assertThat(broken()).isEmpty();

    history.add(new DeadLetter(at(200), "job"));
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_IS_NOT_DEAD_LETTERED);
  }

  @Test
  void findsACompleteAndACancelThatBothWon() {
    cancel(100, "cancelling");
    settle(95, "job", Action.COMPLETE, Result.OK);
    assertThat(broken()).containsExactly(Rule.A_CANCEL_IS_FINAL);
  }

  @Test
  void findsAnotherEnd() {
    cancel(100, "cancelling");
    answer(200, "cancelled", "1");
    assertThat(broken()).isEmpty();

    answer(300, "dead", "2");
    assertThat(broken()).containsExactly(Rule.A_CANCEL_IS_FINAL);
  }

  @Test
  void findsAKeptJobThatARepeatedCancelDoesNotKnow() {
    cancel(100, "cancelled");
    cancel(200, "gone");
    assertThat(broken()).containsExactly(Rule.A_CANCEL_IS_FINAL);
  }

  @Test
  void findsAGroupThatContinuesBeforeTheRelease() {
    deliverInGroup(0, "job");
    cancel(100, "cancelling");
    settle(500, "job", Action.RELEASE, Result.UNKNOWN);
    deliverInGroup(495, "later");
    assertThat(broken()).isEmpty();

    deliverInGroup(300, "early");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_KEEPS_ITS_GROUP);
  }

  @Test
  void findsAGroupThatContinuesBeforeTheExpiry() {
    deliverInGroup(0, "job");
    cancel(100, "cancelling");
    settle(200, "job", Action.ABANDON, Result.OK);
    deliverInGroup(4_000, "later");
    assertThat(broken()).isEmpty();

    deliverInGroup(3_000, "early");
    assertThat(broken()).containsExactly(Rule.A_CANCELLED_JOB_KEEPS_ITS_GROUP);
  }

  @Test
  void findsANestedPartOnlyAfterTheCancellationHasArrived() {
    cancelWithPart(Role.PART);
    deliver(4_000, "nested", Role.PART, "part");
    assertThat(broken()).isEmpty();

    deliver(6_000, "nested", Role.PART, "part");
    assertThat(broken()).containsExactly(Rule.A_CANCEL_REACHES_ALL_PARTS);
  }

  @Test
  void findsALeasedPartThatWasCompleted() {
    cancelWithPart(Role.PART);
    settle(6_000, "part", Action.COMPLETE, Result.OK);
    assertThat(broken()).containsExactly(Rule.A_CANCEL_REACHES_ALL_PARTS);
  }

  @Test
  void findsARequiredPartThatRunsAfterARedrive() {
    cancelWithPart(Role.REQUIRED_PART);
    history.add(new DeadLetter(at(50), "part"));
    deliver(6_000, "part");
    assertThat(broken()).containsExactly(Rule.A_CANCEL_REACHES_ALL_PARTS);
  }

  @Test
  void letsOtherRedrivenPartsAndFollowUpsRun() {
    cancelWithPart(Role.PART);
    history.add(new DeadLetter(at(50), "part"));
    deliver(6_000, "part");
    deliver(0, "completed", Role.PART, "job");
    deliver(6_000, "next", Role.FOLLOW_UP, "completed");
    assertThat(broken()).isEmpty();
  }

  @Test
  void ignoresStatisticsDuringAFault() {
    cancelWithPart(Role.PART);
    history.add(new Entry.Fault(at(5_000), "pause-node", "n1", false));
    deliver(6_000, "part");
    assertThat(broken()).isEmpty();
  }

  private void deliverInGroup(long millis, String job) {
    history.add(new Delivery(at(millis), job, job, "group", new Source(Role.ROOT, "", "")));
  }

  /// The cancellation has arrived after five seconds.
  private void cancelWithPart(Role role) {
    deliver(0, "part", role, "job");
    cancel(100, "cancelled");
    history.add(new Entry.NothingOutgoing(at(5_000), "queue"));
  }
}
