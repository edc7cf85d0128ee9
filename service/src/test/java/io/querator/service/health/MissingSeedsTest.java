package io.querator.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.service.finding.Finding;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MissingSeedsTest {
  private static final long GRACE = MissingSeeds.GRACE.toNanos();

  private final MissingSeeds missing = new MissingSeeds();
  private final Map<NodeId, NodeReport.Seed> reports = new HashMap<>();
  private Set<NodeId> failing = Set.of();

  private static Set<NodeId> nodes(String names) {
    return Stream.of(names.split(" ")).map(NodeId::new).collect(Collectors.toSet());
  }

  private SeedStatus ledByA(String seeds, String members) {
    return SeedStatus.ledBy(new NodeId("a"), nodes(seeds), nodes(members), reports, _ -> false);
  }

  private void reports(String node, String seeds, boolean votes) {
    reports.put(new NodeId(node), new NodeReport.Seed(nodes(seeds), votes, ""));
  }

  private void see(SeedStatus status, long nowNanos) {
    missing.see(status, failing::contains, nowNanos);
  }

  @ParameterizedTest
  @CsvSource({
    "a, a, 0",
    "a b, a b, 0",
    "a b c, a b c, 1",
    "a b c, a b x y, 0",
    "a b c, a, 0",
    "a b c d, a b c d, 1",
    "a b c d e, a b c d e, 2",
    "a b c d e, a b c d, 1"
  })
  void countsTheFailuresThatLeaveAMajority(String seeds, String members, int tolerated) {
    assertThat(ledByA(seeds, members).failuresTolerated()).isEqualTo(tolerated);
  }

  @Test
  void namesASeedOnlyWhileItHasBeenMissingForLongerThanARestart() {
    see(ledByA("a b c d e", "a b c d"), 0);
    see(ledByA("a b c d e", "a b c d"), GRACE - 1);
    assertThat(missing.findings()).isEmpty();

    see(ledByA("a b c d e", "a b c d"), GRACE);
    assertThat(missing.findings())
        .extracting(Finding::cause)
        .containsExactly(
            "Seed node e is missing. The cluster survives 1 further failure of a seed node.");

    see(ledByA("a b c d e", "a b c d e"), GRACE + 1);
    assertThat(missing.findings()).isEmpty();
  }

  @Test
  void tellsASeedThatFailsACheckFromOneThatIsDown() {
    failing = nodes("e");

    see(ledByA("a b c d e", "a b c"), 0);
    see(ledByA("a b c d e", "a b c"), GRACE);

    assertThat(missing.findings())
        .extracting(Finding::cause)
        .containsExactly(
            "Seed node d is missing. Seed node e is running, but out of the cluster because of a failed check. The cluster may not survive a further failure of a seed node.");
  }

  @ParameterizedTest
  @CsvSource({"a b c, false", "a bb c, false", "c, true"})
  void doesNotCountAMemberThatCannotVoteInTheLeadersGroup(String itsList, boolean votes) {
    reports("c", itsList, votes);

    see(ledByA("a b c", "a b c"), 0);
    see(ledByA("a b c", "a b c"), GRACE);

    assertThat(missing.findings())
        .extracting(Finding::cause)
        .containsExactly(
            "Seed node c is running, but could not vote in an election. The cluster survives no further failure of a seed node.");
  }

  @Test
  void countsTheSeedsOfTheLeadersListAndNotOfItsOwn() {
    reports("a", "a b c d e", true);

    SeedStatus status = ledByA("a b c", "a b c");

    assertThat(status.missing()).containsExactlyInAnyOrderElementsOf(nodes("d e"));
    assertThat(status.failuresTolerated()).isZero();
  }

  @Test
  void isQuietDuringARollingRestart() {
    see(ledByA("a b c", "a b"), 0);
    see(ledByA("a b c", "a c"), GRACE - 1);
    see(ledByA("a b c", "a c"), GRACE + 1);

    assertThat(missing.findings()).isEmpty();
  }

  @Test
  void doesNotTrustTheTableWithoutALeader() {
    SeedStatus alone = SeedStatus.leaderless(nodes("a b c"), nodes("a")::contains);

    see(alone, 0);
    see(alone, GRACE);

    assertThat(missing.findings())
        .extracting(Finding::cause)
        .containsExactly(
            "Seed nodes b, c are missing. No Raft leader can be reached, so failover is out of order.");
  }
}
