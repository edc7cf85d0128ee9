package io.querator.cluster.atomix;

import static io.querator.cluster.atomix.ScriptedSeed.APPEND;
import static io.querator.cluster.atomix.ScriptedSeed.POLL;
import static io.querator.cluster.atomix.ScriptedSeed.VOTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cluster.NodeId;
import io.querator.cluster.atomix.GroupFilter.State;
import io.querator.cluster.link.PeerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupFilterTest {
  private final Map<NodeId, ScriptedSeed> network = new HashMap<>();
  private long nanos;
  private final ScriptedSeed a = seed("a", "a b c");
  private final ScriptedSeed b = seed("b", "a b c");

  private ScriptedSeed seed(String name, String seeds) {
    return new ScriptedSeed(name, seeds, network, () -> nanos);
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  @Test
  void theFirstLeaderNamesTheLogAndItsFollowersAdoptThatName() {
    assertThat(a.sends(VOTE, b)).isTrue();
    assertThat(a.log.id).isEqualTo(GroupMark.NO_LOG);

    assertThat(a.sends(APPEND, b)).isTrue();

    assertThat(a.log.id).isEqualTo(ScriptedSeed.NEW_LOG);
    assertThat(b.log.id).isEqualTo(ScriptedSeed.NEW_LOG);
  }

  @Test
  void isLedForTwoElectionTimeoutsAfterAMessageOfTheLeader() {
    assertThat(b.filter.state()).isEqualTo(State.ELECTING);

    assertThat(a.sends(APPEND, b)).isTrue();

    pass(RaftSettings.ELECTION_TIMEOUT.multipliedBy(2).minusNanos(1));
    assertThat(b.filter.state()).isEqualTo(State.LED);
    pass(Duration.ofNanos(1));
    assertThat(b.filter.state()).isEqualTo(State.ELECTING);
  }

  @Test
  void aLogWithALeaderReplacesAnyOther() {
    a.withLog(1).leads = true;
    b.withLog(2);

    assertThat(a.sends(APPEND, b)).isFalse();

    assertThat(b.received).isZero();
    assertThat(a.filter.state()).isEqualTo(State.LED);
    assertThat(b.filter.state()).isEqualTo(State.REPLACED);
  }

  @Test
  void onlyOneOfTwoLogsWithoutALeaderIsReplacedUntilTheSightingExpires() {
    a.withLog(1);
    b.withLog(2);

    assertThat(a.sends(POLL, b)).isFalse();

    assertThat(a.filter.state()).isEqualTo(State.REPLACED);
    assertThat(b.filter.state()).isEqualTo(State.ELECTING);
    pass(GroupFilter.SIGHTING.plusNanos(1));
    assertThat(a.filter.state()).isEqualTo(State.ELECTING);
  }

  @Test
  void aSeedWithATypoInItsListIsNeverLed() {
    ScriptedSeed c = seed("c", "a bb c");
    a.leads = true;

    assertThat(a.sends(APPEND, c)).isFalse();

    assertThat(c.received).isZero();
    assertThat(c.filter.state()).isEqualTo(State.ELECTING);
    assertThat(c.filter.otherSeedLists()).containsExactly(new NodeId("a"));
    assertThat(a.filter.otherSeedLists()).containsExactly(new NodeId("c"));
  }

  @Test
  void holdsNoElectionUntilAnotherListHasLostItsLeader() {
    ScriptedSeed c = seed("c", "a b c d e");
    c.leads = true;
    assertThat(a.sends(POLL, c)).isFalse();
    assertThat(a.filter.whenOtherLeaderSeen()).isDone();

    assertThat(a.sends(POLL, b)).isFalse();
    assertThat(b.sends(POLL, a)).isFalse();

    c.leads = false;
    assertThat(a.sends(POLL, c)).isFalse();
    assertThat(a.sends(POLL, b)).isTrue();
  }

  @Test
  void countsNoVoteOfASeedThatHasChangedItsListWhileTheOldListHasALeader() {
    ScriptedSeed d = seed("d", "a b c d e");
    d.leads = true;
    assertThat(d.sends(APPEND, a)).isFalse();
    assertThat(a.sends(POLL, seed("c", "a b c d e"))).isFalse();

    ScriptedSeed restarted = seed("c", "a b c");

    assertThat(a.sends(VOTE, restarted)).isFalse();
  }

  @Test
  void ofTwoLeadersOnlyThatOfTheShorterListKeepsSending() {
    ScriptedSeed c = seed("c", "a b c d e");
    ScriptedSeed d = seed("d", "a b c d e");
    a.leads = true;
    c.leads = true;

    assertThat(c.sends(APPEND, a)).isFalse();

    assertThat(c.sends(APPEND, d)).isFalse();
    assertThat(a.sends(APPEND, b)).isTrue();
  }

  @Test
  void aSeedThatMustNotLeadSendsNothingAndBlocksWhileItsVoteIsNeeded() {
    a.withLog(1).mayLead = false;
    assertThat(a.sends(POLL, b)).isFalse();
    assertThat(a.filter.state()).isEqualTo(State.ELECTING);

    assertThat(b.sends(POLL, a)).isTrue();

    assertThat(a.filter.state()).isEqualTo(State.BLOCKING);
    pass(GroupFilter.SIGHTING);
    assertThat(a.filter.state()).isEqualTo(State.ELECTING);
  }

  @Test
  void anEmptyLogBlocksNoElection() {
    a.mayLead = false;

    assertThat(b.sends(POLL, a)).isTrue();

    assertThat(a.filter.state()).isEqualTo(State.ELECTING);
  }

  @Test
  void refusesAMessageWithoutAMark() {
    assertThatThrownBy(() -> a.answer(new NodeId("b"), APPEND, new byte[] {7}))
        .isInstanceOf(PeerException.class);

    assertThat(a.received).isZero();
    assertThat(a.filter.state()).isEqualTo(State.ELECTING);
  }
}
