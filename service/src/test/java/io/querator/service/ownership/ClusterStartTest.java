package io.querator.service.ownership;

import static io.querator.service.ownership.ScriptedLeader.OTHER;
import static io.querator.service.ownership.ScriptedLeader.PATIENCE;
import static io.querator.service.ownership.ScriptedLeader.SELF;
import static io.querator.service.ownership.ScriptedLeader.owns;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.OwnershipCommand.BeginGeneration;
import io.querator.cluster.member.ClusterMember;
import io.querator.queue.TurnObserver;
import io.querator.queue.time.NodeClock;
import io.querator.service.AdmissionRules;
import io.querator.service.NoPeers;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.ServiceSettings;
import io.querator.service.TestService;
import io.querator.service.member.Membership;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.PartitionSlot.Health;
import io.querator.service.storage.Storage;
import io.querator.service.thread.SteadyClock;
import io.querator.service.wiring.NodeService;
import io.querator.service.wiring.NodeService.Setup;
import io.querator.storage.memory.MemoryCatalogue;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What a node of a cluster waits for until it serves.
class ClusterStartTest {
  private static final int PARTITIONS = 2;

  /// Above that of the process which made them.
  private static final long GENERATION = 2;

  private final List<Storage> storages = List.of(TestService.memory("default", 1));
  private final MemoryCatalogue catalogue = new MemoryCatalogue();
  private final ServedQueue made = queue();
  private final ScriptedLeader leader =
      new ScriptedLeader(made.partitions().stream().map(PartitionSlot::key).toList());

  @AutoClose
  private final NodeService node =
      new NodeService(
          new Setup(
              ServiceSettings.DEFAULT,
              storages,
              catalogue,
              new NodeClock(new SteadyClock(InstantSource.system())),
              TurnObserver.NONE,
              Setup.LATE_WRITES,
              new Membership(SELF, leader.incarnation, new NoPeers(), leader::member)),
          new Queues(),
          new AdmissionRules(_ -> null));

  @AutoClose private final ClusterMember member = node.member();

  private ServedQueue queue() {
    try (TestService before = new TestService(storages, catalogue).started()) {
      return before.queue(PARTITIONS);
    }
  }

  @Test
  void warmsUpBeforeItHasJoined() {
    CompletableFuture<?> started = node.start();

    assertThat(node.warmUp()).succeedsWithin(PATIENCE);
    assertThat(started).isNotDone();
  }

  @Test
  void waitsForItsOwnPartitionsAndForNoneThatAnotherNodeHasNotOpened() {
    CompletableFuture<?> started = node.start();
    node.whenQueuesKnown().join();
    assertThat(started).isNotDone();

    leader.apply(new BeginGeneration(GENERATION));
    leader.hear(Map.of(SELF, leader.incarnation, OTHER, UUID.randomUUID()));
    member.join();
    leader.tell(member, owns(SELF, 1).and(owns(OTHER, 1)));

    await().atMost(PATIENCE).until(started::isDone);
    ServedQueue queue = requireNonNull(node.queues().find(made.name()));
    assertThat(queue.partitions())
        .extracting(PartitionSlot::isServedHere)
        .containsExactlyInAnyOrder(true, false);
    assertThat(queue.partitions())
        .filteredOn(slot -> OTHER.equals(slot.owner()))
        .extracting(PartitionSlot::health)
        .containsExactly(Health.OPENING);
  }
}
