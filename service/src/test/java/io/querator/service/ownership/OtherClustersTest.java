package io.querator.service.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.Holdings.Decision;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.storage.Claim;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class OtherClustersTest {
  private static final UUID PROCESS = UUID.randomUUID();

  private final OtherClusters others = new OtherClusters();

  private static Claim claim(long generation, long version) {
    return new Claim("x", PROCESS, generation, version);
  }

  /// This node opens a partition in a generation, and loses it to the next one.
  private void outbid(long generation, long nowNanos) {
    others.lost("default", new Decision(generation, 9), claim(generation + 1, 1), nowNanos);
  }

  @Test
  void namesAProcessWhileItKeepsTakingPartitionsBack() {
    outbid(1, 0);
    outbid(3, 0);
    assertThat(others.findings(0)).isEmpty();

    outbid(5, 0);

    assertThat(others.findings(OtherClusters.SHOWN.toNanos() - 1))
        .singleElement()
        .satisfies(one -> assertThat(one.cause()).startsWith("Node x (process " + PROCESS + ")"));
    assertThat(others.findings(OtherClusters.SHOWN.toNanos())).isEmpty();
  }

  @Test
  void delaysReopeningOnlyWhileAProcessKeepsTakingPartitionsBack() {
    Duration interval = OtherClusters.REOPEN_INTERVAL;
    outbid(1, 0);
    outbid(3, 0);
    assertThat(others.reopenDelay("default", 0)).isZero();

    outbid(5, 0);

    assertThat(others.reopenDelay("default", 0)).isEqualTo(interval);
    assertThat(others.reopenDelay("default", 1)).isEqualTo(interval.minusNanos(1));
    assertThat(others.reopenDelay("default", interval.toNanos())).isEqualTo(interval);
    assertThat(others.reopenDelay("second", 0)).isZero();
    assertThat(others.reopenDelay("default", OtherClusters.SHOWN.toNanos())).isZero();
  }

  @Test
  void recognizesAFightWithinOneGeneration() {
    for (int version = 1; version <= 5; version += 2) {
      others.lost("default", new Decision(1, version), claim(1, version + 1), 0);
    }

    assertThat(others.findings(0)).hasSize(1);
  }

  @Test
  void ignoresAProcessThatJoinedWhileThisNodeWasCutOff() {
    for (int partition = 0; partition < 10; partition++) {
      others.lost("default", new Decision(1, partition), claim(1, 100 + partition), 0);
    }

    assertThat(others.findings(0)).isEmpty();
  }

  @Test
  void ignoresTheOlderClaimsOfARestoredDatabase() {
    for (int version = 1; version < 10; version++) {
      others.lost("default", new Decision(1, 100 + version), claim(1, version), 0);
    }

    assertThat(others.findings(0)).isEmpty();
  }

  @Test
  void ignoresAMember() {
    for (int generation = 1; generation < 10; generation += 2) {
      others.see(List.of(new Member(new NodeId("x"), PROCESS, "", "", true, 0, 1, "", 0, 0)));
      outbid(generation, 0);
    }

    assertThat(others.findings(0)).isEmpty();
  }

  @Test
  void ignoresATakeoverThatIsNoticedLongAfterAFight() {
    List.of(1, 3, 5).forEach(generation -> outbid(generation, 0));
    long later = OtherClusters.SHOWN.toNanos();

    outbid(7, later);

    assertThat(others.findings(later)).isEmpty();
  }
}
