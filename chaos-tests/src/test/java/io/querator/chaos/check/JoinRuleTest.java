package io.querator.chaos.check;

import static io.querator.chaos.check.WorkflowHistory.continued;
import static io.querator.chaos.check.WorkflowHistory.listed;
import static io.querator.chaos.history.Result.FAILED;
import static io.querator.chaos.history.Result.OK;
import static io.querator.chaos.history.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Entry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JoinRuleTest {
  private final WorkflowHistory history = new WorkflowHistory();
  private final Attempt split = history.split(history.start(), UNKNOWN, 2, "");
  private final Attempt firstPart = history.complete(history.arrival(split, 0), UNKNOWN);
  private final Attempt.Delivery second = history.arrival(split, 1);

  private Attempt.Delivery joined() {
    return continued(split, listed(firstPart), listed(history.complete(second, OK)));
  }

  private void assertFinds(String text) {
    assertThat(history.broken(Rule.A_JOIN_FIRES_ONCE)).anyMatch(one -> one.contains(text));
  }

  private void assertLegal() {
    assertThat(history.broken(Rule.A_JOIN_FIRES_ONCE)).isEmpty();
  }

  @Test
  void acceptsAJoinThatIsDeliveredAgainAfterALateWorker() {
    Attempt.Delivery joined =
        continued(split, listed(firstPart), listed(history.reject(second, OK)));
    history.complete(joined, UNKNOWN);
    history.complete(joined, OK);
    history.complete(continued(split, 1, 1, List.of()), FAILED);

    assertLegal();
  }

  @Test
  void acceptsAPartThatSplitsToo() {
    Attempt inner = history.split(second, OK, 1, "");
    Attempt leaf = history.complete(history.arrival(inner, 0), OK);
    Attempt innerEnd = history.complete(continued(inner, listed(leaf)), UNKNOWN);
    history.complete(continued(split, listed(firstPart), listed(innerEnd)), OK);

    assertLegal();
  }

  @Test
  void acceptsAMissingPartAfterTheTimeout() {
    history.pass(Duration.ofHours(1));
    history.complete(continued(split, listed(firstPart)), OK);
    history.complete(second, OK);

    assertLegal();
  }

  @Test
  void findsAMissingPartBeforeTheTimeout() {
    history.complete(continued(split, listed(firstPart)), OK);

    assertFinds("before its timeout, with 1 of 2 parts");
  }

  @Test
  void acceptsAnEarlyTimeoutIfClocksWereMoved() {
    history.add(new Entry.Setup(1, 3, null, 0, "move-clock"));
    history.complete(continued(split, listed(firstPart)), OK);

    assertLegal();
  }

  @Test
  void findsThatNoTimeoutFires() {
    history.complete(joined(), OK);
    waitForAnOverduePart();
    waitForAnOverduePart();
    assertLegal();

    waitForAnOverduePart();
    assertFinds("none of 3 splits with overdue parts has timed out");

    Attempt timedOut = history.split(history.start(), OK, 1, "");
    history.completeSlowly(history.arrival(timedOut, 0));
    history.complete(continued(timedOut), OK);
    assertLegal();
  }

  private void waitForAnOverduePart() {
    Attempt patient = history.split(history.start(), OK, 1, "");
    Attempt part = history.completeSlowly(history.arrival(patient, 0));
    history.complete(continued(patient, listed(part)), OK);
  }

  @Test
  void findsAJoinThatHangs() {
    history.complete(second, OK);

    assertFinds("has not continued");
  }

  @Test
  void findsAJoinThatFiresTwice() {
    Attempt.Delivery joined = joined();
    history.complete(history.arrival(history.complete(joined, UNKNOWN, 1), 0), OK);
    history.complete(joined, OK);

    assertFinds("has continued more than once");
  }

  @Test
  void findsAJoinOfARefusedSplit() {
    history.complete(continued(history.split(history.start(), FAILED, 0, "")), OK);

    assertFinds("without a split");
  }

  @Test
  void findsAPartThatIsCountedTwice() {
    history.complete(continued(split, listed(firstPart), listed(firstPart)), OK);

    assertFinds("lists part 0 twice");
  }

  @Test
  void findsMoreEndsThanParts() {
    history.complete(continued(split, 2, 1, List.of()), UNKNOWN);

    assertFinds("has split into 2 parts, but counts 3");
  }

  @Test
  void findsCountsThatDifferFromTheList() {
    history.complete(continued(split, 2, 0, List.of(listed(firstPart))), OK);

    assertFinds("differ from its listed parts");
  }

  @Test
  void findsCountsThatChange() {
    history.pass(Duration.ofHours(1));
    history.complete(continued(split, listed(firstPart)), UNKNOWN);
    history.complete(joined(), OK);

    assertFinds("have changed after it continued");
  }

  @Test
  void findsTheResultOfALateWorker() {
    history.complete(second, OK);
    Attempt late = history.complete(second, FAILED);
    history.complete(continued(split, listed(firstPart), listed(late)), OK);

    assertFinds("an end that it did not have");
  }

  @Test
  void findsARejectedPartThatIsListedAsCompleted() {
    String error = history.reject(second, OK).decision().text();
    Attempt.Part wrong = new Attempt.Part(1, second.origin(), true, error);
    history.complete(continued(split, listed(firstPart), wrong), OK);

    assertFinds("an end that it did not have");
  }
}
