package io.querator.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// How follower b counts follower c, while both reach the leader a.
final class PeerFindingsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId C = new NodeId("c");
  private static final Set<NodeId> SEEDS = Set.of(A, new NodeId("b"), C);

  private final PeerFindings peers =
      new PeerFindings(() -> List.of(A, C), this::report, Runnable::run);
  private @Nullable NodeReport answerOfC;

  private NodeReport report(NodeId node) {
    NodeReport answer = node.equals(C) ? answerOfC : voting(true);
    if (answer == null) {
      throw new PeerException(PeerException.Kind.UNKNOWN, "no answer in time", null);
    }
    return answer;
  }

  private static NodeReport voting(boolean votes) {
    return new NodeReport(List.of(), null, new NodeReport.Seed(SEEDS, votes, ""));
  }

  /// @param answer null if the question to c fails
  private int toleratedAfter(@Nullable NodeReport answer) {
    answerOfC = answer;
    peers.refresh();
    return SeedStatus.ledBy(A, SEEDS, SEEDS, peers.seeds(), peers::isUnreachable)
        .failuresTolerated();
  }

  @Test
  void doesNotCountAMemberAfterTwoFailedQuestionsInARow() {
    assertThat(toleratedAfter(null)).isOne();
    assertThat(toleratedAfter(voting(true))).isOne();
    assertThat(toleratedAfter(null)).isOne();

    assertThat(toleratedAfter(null)).isZero();

    assertThat(toleratedAfter(voting(true))).isOne();
  }

  @Test
  void remembersThatAMemberCannotVoteWhenAQuestionFails() {
    assertThat(toleratedAfter(voting(false))).isZero();

    assertThat(toleratedAfter(null)).isZero();
  }

  @Test
  void countsAnOlderVersionThatSaysNothingAboutItsVote() {
    assertThat(toleratedAfter(voting(false))).isZero();

    assertThat(toleratedAfter(NodeReport.EMPTY)).isOne();
    assertThat(toleratedAfter(NodeReport.EMPTY)).isOne();
  }
}
