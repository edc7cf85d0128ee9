package io.querator.service.ownership;

import static io.querator.service.ownership.ScriptedLeader.OTHER;
import static io.querator.service.ownership.ScriptedLeader.PATIENCE;
import static io.querator.service.ownership.ScriptedLeader.SELF;
import static io.querator.service.ownership.ScriptedLeader.owns;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.querator.cluster.NodeId;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipCommand.Evict;
import io.querator.cluster.OwnershipCommand.Leave;
import io.querator.cluster.OwnershipTable;
import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.Produced;
import io.querator.service.ServedQueue;
import io.querator.service.Switch;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.PartitionSlot.Place;
import io.querator.storage.Faults;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.Seeds;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.item.ItemContent;
import io.querator.storage.memory.MemoryPartitionStore;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node that is told by another one which partitions are its own.
@Tag("slow")
class ClusterAssignmentTest {
  private static final int HISTORIES = Seeds.count(30);
  private static final long SEED = Seeds.one();
  private static final int PARTITIONS = 4;

  @AutoClose private final TestService elsewhere = new TestService().started();

  private final MemoryPartitionStore store = new MemoryPartitionStore(InstantSource.system());
  private final UUID others = UUID.randomUUID();

  private ScriptedLeader leader(ServedQueue queue) {
    PartitionKey key = queue.partitions().getFirst().key();
    store.create(key);
    return new ScriptedLeader(List.of(key));
  }

  /// The only node that is heard of owns the partition, and the node is told.
  private static void giveTo(NodeId owner, UUID process, ScriptedLeader leader, ToldNode node) {
    leader.hear(Map.of(owner, process));
    leader.tell(node.member, owns(owner, 1));
  }

  /// The partition, which is another node's as the service is about to hear, becomes this node's
  /// again, which must open it.
  private void awaitAnothersAndGiveBack(PartitionSlot slot, ScriptedLeader leader, ToldNode node) {
    node.release();
    await().atMost(PATIENCE).until(() -> new Place.There(OTHER).equals(slot.placeNow()));
    leader.apply(new Leave(OTHER, others));
    giveTo(SELF, leader.incarnation, leader, node);
    await().atMost(PATIENCE).until(slot::isServedHere);
  }

  @Test
  void opensWhatWasAnothersBeforeItCouldBeOpenedAndIsItsOwnAgain() {
    ServedQueue queue = elsewhere.queue(1);
    ScriptedLeader leader = leader(queue);
    try (ToldNode node = new ToldNode(leader, queue, store, new Switch())) {
      PartitionSlot slot = node.slots.getFirst();
      node.appear(slot);
      node.hold();
      node.member.join();
      giveTo(SELF, leader.incarnation, leader, node);
      leader.apply(new Evict(SELF, leader.incarnation));
      giveTo(OTHER, others, leader, node);

      awaitAnothersAndGiveBack(slot, leader, node);
    }
  }

  @Test
  void opensWhatHasComeToAStorageThatItKnowsWhileItWasAnothers() {
    ServedQueue queue = elsewhere.queue(1);
    ScriptedLeader leader = leader(queue);
    try (ToldNode node = new ToldNode(leader, queue, store, new Switch())) {
      PartitionSlot slot = node.slots.getFirst();
      PartitionRecord known = slot.record();
      node.place(slot, known.at(new Location("not configured here", slot.key())));
      node.appear(slot);
      node.member.join();
      giveTo(SELF, leader.incarnation, leader, node);
      // so that the next look is far enough away
      await().atMost(PATIENCE).until(() -> slot.failures() > 2);
      node.hold();
      leader.apply(new Evict(SELF, leader.incarnation));
      giveTo(OTHER, others, leader, node);
      node.place(slot, known);

      awaitAnothersAndGiveBack(slot, leader, node);
    }
  }

  @Test
  void opensOnPlatformThreadsAndReportsThePartitionOnlyWhenItIsLoaded() {
    ServedQueue queue = elsewhere.queue(1);
    ScriptedLeader leader = leader(queue);
    SlowLoad load = new SlowLoad();
    try (ToldNode node = new ToldNode(leader, queue, store, load)) {
      node.appear(node.slots.getFirst());
      leader.lead();
      node.member.join();
      try {
        await().atMost(PATIENCE).until(load.readBy::isDone);
        node.awaitQueuedTasks();
        // The first of these heartbeats may have been written before the claim was known.
        long index = leader.view().index();
        await().atMost(PATIENCE).until(() -> leader.view().index() > index + 2);

        assertThat(load.claimedBy.join().isVirtual()).isFalse();
        assertThat(load.readBy.join().isVirtual()).isFalse();
        assertThat(state(leader)).isEqualTo(Ownership.State.ASSIGNED);
      } finally {
        load.allowed.complete(true);
      }
      await().atMost(PATIENCE).until(() -> state(leader) == Ownership.State.SERVING);
    }
  }

  private static Ownership.State state(ScriptedLeader leader) {
    return leader.view().partitions().getFirst().state();
  }

  /// A storage that accepts claims, but whose reads wait until they are allowed.
  private static final class SlowLoad implements Faults {
    final CompletableFuture<Thread> claimedBy = new CompletableFuture<>();
    final CompletableFuture<Thread> readBy = new CompletableFuture<>();
    final CompletableFuture<Boolean> allowed = new CompletableFuture<>();

    @Override
    public CommitFault commit() {
      return CommitFault.NONE;
    }

    @Override
    public OpenFault open() {
      claimedBy.complete(Thread.currentThread());
      return OpenFault.NONE;
    }

    @Override
    public boolean read() {
      readBy.complete(Thread.currentThread());
      allowed.join();
      return false;
    }
  }

  @Test
  void abandonsASlowTurnBeforeTheClusterStopsWaitingForTheHandover() {
    ServedQueue queue = elsewhere.queue(1);
    ScriptedLeader leader = leader(queue);
    SlowFailure commit = new SlowFailure();
    Instant start = Instant.now();
    AtomicReference<Instant> now = new AtomicReference<>(start);
    try (ToldNode node =
        new ToldNode(leader, queue, store, commit, () -> requireNonNull(now.get()))) {
      PartitionSlot slot = node.slots.getFirst();
      node.appear(slot);
      node.member.join();
      giveTo(SELF, leader.incarnation, leader, node);
      await().atMost(PATIENCE).until(slot::isServedHere);
      Partition partition = requireNonNull(slot.partitionNow());
      CompletableFuture<Outcome<Produced>> outcome = produce(partition, start);

      try {
        await().atMost(PATIENCE).until(commit.began::isDone);
        leader.apply(new Evict(SELF, leader.incarnation));
        giveTo(OTHER, others, leader, node);
        await().atMost(PATIENCE).until(slot::isOwnedElsewhere);
        now.set(start.plusMillis(OwnershipTable.RELEASE_MAX_MILLIS).minusSeconds(1));
      } finally {
        commit.allowed.complete(true);
      }

      assertThat(outcome)
          .succeedsWithin(PATIENCE)
          .isEqualTo(new Outcome.NotExecuted<>(Reason.MOVED));
      assertThat(partition.ended()).succeedsWithin(PATIENCE);
    }
  }

  private static CompletableFuture<Outcome<Produced>> produce(Partition partition, Instant now) {
    NewItem item = new NewItem(new ItemContent("", "", "", new byte[1]), Command.AT_ONCE);
    AddCommand.Produce produce = new AddCommand.Produce(List.of(item), Micros.of(now), null);
    long deadline = Micros.of(now.plus(PATIENCE.multipliedBy(2)));
    return CompletableFuture.supplyAsync(
        () -> partition.call(produce, deadline), Thread::startVirtualThread);
  }

  /// A storage whose first commit waits until it is allowed, and then fails. A retry would succeed.
  private static final class SlowFailure implements Faults {
    final CompletableFuture<Boolean> began = new CompletableFuture<>();
    final CompletableFuture<Boolean> allowed = new CompletableFuture<>();

    @Override
    public CommitFault commit() {
      boolean first = began.complete(true);
      allowed.join();
      return first ? CommitFault.NOT_COMMITTED : CommitFault.NONE;
    }

    @Override
    public OpenFault open() {
      return OpenFault.NONE;
    }

    @Override
    public boolean read() {
      return false;
    }
  }

  @Test
  void servesInTheEndWhatIsItsOwnWhateverHappensBefore() {
    for (int i = 0; i < HISTORIES; i++) {
      try (AssignmentHistory history =
          new AssignmentHistory(elsewhere.queue(PARTITIONS), SEED + i)) {
        history.go();
      }
    }
  }
}
