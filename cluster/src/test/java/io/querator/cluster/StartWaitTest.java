package io.querator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.OwnershipCommand.Define;
import io.querator.cluster.OwnershipCommand.Leave;
import io.querator.cluster.OwnershipCommand.PartitionDefinition;
import io.querator.storage.PartitionKey;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StartWaitTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private final OwnershipTable table = new OwnershipTable();
  private long index;
  private long now;
  private long restarts;
  private Controller leader = elect();

  @Test
  void assignsEachPartitionOnceWhenTheSeedsRestartOneAfterAnother() {
    define(3_000);
    tick(1, A, B, C);
    table
        .view()
        .members()
        .forEach(one -> table.apply(++index, new Leave(one.id(), one.incarnation())));

    restartOneAfterAnother();

    assertThat(List.of(owned(A), owned(B), owned(C))).containsOnly(1_000L);
    assertThat(table.view().partitions()).allMatch(one -> one.version() == index);
  }

  @Test
  void sharesThePartitionsAmongAllSeedsAfterTheyHaveCrashed() {
    define(3_000);
    tick(1, A, B, C);

    restartOneAfterAnother();

    assertThat(List.of(owned(A), owned(B), owned(C))).containsOnly(1_000L);
    assertThat(table.view().partitions()).allMatch(one -> one.version() == index);
  }

  @Test
  void waitsLittleLongerThanTheOldMembershipsLast() {
    define(10_000);
    tick(1, A, B, C);
    restarts++;
    leader = elect();

    tick(11, A, B, C);

    assertThat(List.of(owned(A), owned(B), owned(C))).containsOnly(3_333L, 3_334L);
  }

  @Test
  void doesNotWaitForMembershipsThatOutlastItsLimit() {
    define(1_000);
    tick(1, A, B, C);
    restarts++;
    leader = elect();

    tick(1, A, B, C);

    assertThat(owned(A) + owned(B) + owned(C)).isEqualTo(1_000);
  }

  @Test
  void leavesASurvivorItsWholeLeaseToFindTheNewLeader() {
    define(3_000);
    tick(1, C);
    leader = elect();

    tick(7, A, B);
    tick(1, A, B, C);

    assertThat(table.view().members()).hasSize(3);
    assertThat(table.view().failovers()).isEmpty();
  }

  @Test
  void waitsForAMissingSeedForAMillisecondPerPartition() {
    define(1_000);

    tick(5, A, B);
    assertThat(owned(A)).isZero();

    tick(1, A, B);
    assertThat(owned(A)).isEqualTo(500);
  }

  @Test
  void doesNotWaitInASmallCluster() {
    define(100);

    tick(1, A);

    assertThat(owned(A)).isEqualTo(100);
  }

  @Test
  void doesNotDelayTheFailoverOfALeader() {
    define(3_000);
    tick(1, A, B, C);
    leader = elect();

    tick(9, A, B);

    assertThat(owned(A)).isEqualTo(1_500);
  }

  private void restartOneAfterAnother() {
    restarts++;
    leader = elect();
    tick(5, A);
    tick(5, A, B);
    tick(1, A, B, C);
  }

  private Controller elect() {
    Controller elected = new Controller(new UUID(0, now), 1_500, now);
    elected.expect(Set.of(A, B, C));
    return elected;
  }

  private void define(int count) {
    List<PartitionDefinition> partitions =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> new PartitionDefinition(new PartitionKey(i), i))
            .toList();
    table.apply(++index, new BeginGeneration(1));
    table.apply(++index, new Define(partitions, List.of()));
  }

  /// Lets the time of this many regular ticks pass.
  private void tick(int times, NodeId... running) {
    long end = now + times * Controller.TICK_NANOS;
    while (now < end) {
      leader.follow(table.view(), false);
      now += leader.waitNanos(now);
      for (NodeId node : running) {
        leader.heard(
            new Renewal(node, process(node), "api", "peer", true, 2, "1", 1, List.of()), now);
      }
      table.apply(++index, leader.tick(now));
    }
  }

  private UUID process(NodeId node) {
    return new UUID(restarts, node.hashCode());
  }

  private long owned(NodeId node) {
    return table.view().partitions().stream().filter(one -> one.isOf(node, process(node))).count();
  }
}
