package io.querator.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.service.lease.InterestSchedule.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterestScheduleTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Map<NodeId, Integer> BOTH = Map.of(B, 1, C, 1);
  private static final Answer EMPTY = new Answer(true, true, false);
  private static final Answer WITH_WORKERS = new Answer(true, false, true);

  private final InterestSchedule schedule = new InterestSchedule();

  /// Returns one character for each refresh: `x` if B gets a message, and `.` if it is skipped.
  private String refreshes(int count, boolean waits, Answer answer) {
    StringBuilder sent = new StringBuilder();
    for (int i = 0; i < count; i++) {
      boolean sends = schedule.refresh(Map.of(B, 1), waits).contains(B);
      if (sends) {
        schedule.answered(B, answer);
      }
      sent.append(sends ? 'x' : '.');
    }
    return sent.toString();
  }

  @Test
  void announcesTheFirstWaitingRequestToAllOwners() {
    assertThat(schedule.beginWaiting()).isTrue();
    assertThat(schedule.announce(BOTH, true)).containsExactlyInAnyOrder(B, C);
    assertThat(schedule.beginWaiting()).isFalse();
  }

  @Test
  void announcesAgainOnlyToTheOwnerThatHasStoppedItsHints() {
    schedule.announce(BOTH, true);

    schedule.hinted(B, true);

    assertThat(schedule.beginWaiting()).isTrue();
    assertThat(schedule.announce(BOTH, true)).containsExactly(B);
  }

  @Test
  void announcesTheNextRequestIfTheFirstWasServedInTheMeantime() {
    schedule.beginWaiting();

    assertThat(schedule.announce(BOTH, false)).isEmpty();
    assertThat(schedule.beginWaiting()).isTrue();
  }

  @Test
  void skipsUpToThreeRefreshesWhileTheOwnerWouldSendAHint() {
    assertThat(refreshes(15, true, EMPTY)).isEqualTo("xx.x..x...x...x");
  }

  @Test
  void skipsRefreshesWhileBothNodesHaveWorkForTheirOwnWorkers() {
    assertThat(refreshes(11, false, WITH_WORKERS)).isEqualTo("xx.x..x...x");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 10})
  void sendsOneMessageASecondWhileItIsBusyHoweverManyOwnersThereAre(int count) {
    Map<NodeId, Integer> owners = new HashMap<>();
    IntStream.range(0, count).forEach(i -> owners.put(new NodeId("n" + i), 1));
    int seconds = 100;
    int messages = 0;

    for (int refresh = -100; refresh < 2 * seconds; refresh++) {
      List<NodeId> asked = schedule.refresh(owners, false);
      asked.forEach(owner -> schedule.answered(owner, WITH_WORKERS));
      messages += refresh < 0 ? 0 : asked.size();
    }

    assertThat(messages).isEqualTo(seconds);
  }

  @Test
  void skipsNothingIfAnAnswerMayMatter() {
    assertThat(refreshes(4, false, EMPTY)).as("no workers there").isEqualTo("xxxx");
    assertThat(refreshes(4, true, WITH_WORKERS)).as("items for this node").isEqualTo("xxxx");
    assertThat(refreshes(4, true, new Answer(false, true, true))).as("flow").isEqualTo("xxxx");
    assertThat(refreshes(4, true, Answer.UNKNOWN)).as("no answer").isEqualTo("xxxx");
  }

  @Test
  void stopsSkippingAfterAHint() {
    refreshes(7, true, EMPTY);

    schedule.hinted(B, false);

    assertThat(refreshes(2, true, EMPTY)).isEqualTo("xx");
  }

  @Test
  void stopsSkippingWhenTheOwnerServesAnotherPartition() {
    refreshes(7, true, EMPTY);

    assertThat(schedule.refresh(Map.of(B, 2), true)).containsExactly(B);
  }

  @Test
  void isIdleOnlyAfterTheOwnerHasLearnedThatNobodyWaits() {
    refreshes(7, true, EMPTY);
    schedule.announce(Map.of(B, 1), false);
    assertThat(schedule.isIdle()).isFalse();

    assertThat(schedule.refresh(Map.of(B, 1), false)).containsExactly(B);
    assertThat(schedule.isIdle()).isTrue();
  }
}
