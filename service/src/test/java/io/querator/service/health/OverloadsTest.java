package io.querator.service.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.service.finding.Finding;
import io.querator.service.health.ClusterFindings.Reported;
import io.querator.service.health.NodeLoads.Place;
import io.querator.service.health.NodeLoads.QueueLoad;
import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class OverloadsTest {
  private static final long WINDOW = NodeLoad.WINDOW_MILLIS * 1_000_000;
  private static final int PARTITIONS_MAX = 100;
  private static final NodeLoad IDLE = load(1, 0.05);

  private final Overloads overloads = new Overloads();
  private final List<Place> places =
      new ArrayList<>(
          List.of(new Place("orders", 0, 1), new Place("mails", 0, 2), new Place("mails", 1, 2)));
  private long now;

  @Test
  void namesAnOverloadedNodeAndItsBusiestQueues() {
    List<Reported> found = lasting(IDLE, load(1, 0.97, 0.3, 0.2, 0.2));

    assertThat(found).extracting(one -> one.node().value()).containsExactly("n1");
    Finding finding = found.getFirst().finding();
    assertThat(finding.kind()).isEqualTo("node_overloaded");
    assertThat(finding.critical()).isFalse();
    assertThat(finding.cause())
        .isEqualTo("Node n1 uses 97% of its CPU. Its busiest queues: mails, orders.");
    assertThat(finding.remedy()).contains("cluster.balance-load");
  }

  @Test
  void advisesANodeAndNotPartitionsWithoutSpareCapacity() {
    assertThat(lasting(load(1, 1, 0.95), load(1, 0.9, 0.5)))
        .extracting(one -> one.finding().remedy())
        .containsExactly(
            "Add a node, or give the nodes more CPU.", "Add a node, or give the nodes more CPU.");
  }

  @Test
  void ignoresABurstAndUseThatNoQueueCauses() {
    see(load(1, 1, 0.3, 0.3));
    see(IDLE);
    assertThat(see(load(1, 1, 0.3, 0.3))).isEmpty();

    assertThat(lasting(load(2, 1, 0.01), IDLE)).isEmpty();
  }

  @Test
  void givesTheCommandForAPartitionThatFillsANode() {
    places.set(0, new Place("new orders", 0, 1));

    List<Reported> found = lasting(load(1, 0.95, 0.4, 0.01), IDLE, IDLE);

    assertThat(kinds(found)).containsExactly("partition_too_busy");
    Finding finding = found.getFirst().finding();
    assertThat(finding.queue()).isEqualTo("new orders");
    assertThat(finding.partition()).isZero();
    assertThat(finding.remedy()).contains("`querator queues edit 'new orders' --partitions 6`");
  }

  @Test
  void advisesNoPartitionsIfALargerNodeWouldDo() {
    assertThat(kinds(lasting(load(0.25, 1, 0.4), IDLE))).containsExactly("node_overloaded");
  }

  @Test
  void reportsALoopThatNeverWaitsUnlessItsDatabaseIsSlow() {
    assertThat(kinds(lasting(load(8, 0.2, 0.95)))).containsExactly("partition_too_busy");

    assertThat(lasting(load(8, 0.01, 0.95))).isEmpty();
  }

  @Test
  void waitsAgainAfterTheCountHasChangedAndKeepsToItsLimit() {
    NodeLoad full = load(1, 1, 0.5);
    lasting(full, IDLE);

    places.set(0, new Place("orders", 0, 60));
    assertThat(see(full, IDLE)).isEmpty();
    assertThat(see(full, IDLE).getFirst().finding().remedy()).contains("--partitions 100`");

    places.set(0, new Place("orders", 0, PARTITIONS_MAX));
    assertThat(kinds(lasting(full, IDLE))).containsExactly("node_overloaded");
  }

  @Test
  void addsUpAQueuesPartitionsAndOmitsDeletedAndIdleQueues() {
    NodeLoad load = load(1, 0.5, 0.001, 0.25, 0.25, 0.499);

    assertThat(loads(load).busiestQueues(load)).containsExactly(new QueueLoad("mails", 0.25));
  }

  private static List<String> kinds(List<Reported> found) {
    return found.stream().map(one -> one.finding().kind()).toList();
  }

  private List<Reported> lasting(NodeLoad... nodes) {
    see(nodes);
    return see(nodes);
  }

  private List<Reported> see(NodeLoad... nodes) {
    now += WINDOW;
    overloads.see(loads(nodes), PARTITIONS_MAX, now);
    return overloads.findings();
  }

  private NodeLoads loads(NodeLoad... nodes) {
    Map<NodeId, NodeLoad> byNode = new HashMap<>();
    for (int i = 0; i < nodes.length; i++) {
      byNode.put(new NodeId("n" + i), nodes[i]);
    }
    return new NodeLoads(
        byNode,
        key ->
            key.bits() > places.size()
                ? Optional.empty()
                : Optional.of(places.get((int) key.bits() - 1)));
  }

  /// @param busy of the partitions in [#places]
  private static NodeLoad load(double processors, double use, double... busy) {
    List<NodeLoad.Partition> partitions = new ArrayList<>();
    for (int i = 0; i < busy.length; i++) {
      partitions.add(new NodeLoad.Partition(new PartitionKey(i + 1), busy[i]));
    }
    return new NodeLoad(processors, use, Arrays.stream(busy).sum(), partitions);
  }
}
