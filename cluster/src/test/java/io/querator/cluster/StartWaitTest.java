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

  /// The table keeps a minority of the failed nodes out for a while.
  @Test
  void sharesThePartitionsAmongAMajorityAfterACrashOfAllSeeds() {
    define(3_000);
    tick(1, A, B, C);

    restartOneAfterAnother();

    assertThat(List.of(owned(A), owned(B), owned(C))).containsExactlyInAnyOrder(0L, 1_500L, 1_500L);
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

  private void tick(int times, NodeId... running) {
    for (int i = 0; i < times; i++) {
      now += Controller.TICK_NANOS;
      leader.follow(table.view(), false);
      for (NodeId node : running) {
        UUID process = new UUID(restarts, node.hashCode());
        leader.heard(new Renewal(node, process, "api", "peer", true, 2, "1", 1, List.of()), now);
      }
      table.apply(++index, leader.tick(now));
    }
  }

  private long owned(NodeId node) {
    return table.view().partitions().stream().filter(one -> node.equals(one.owner())).count();
  }
}
