package io.querator.service.ownership;

import static io.querator.service.ownership.ScriptedLeader.SELF;

import io.querator.cluster.member.ClusterMember;
import io.querator.queue.Outcome.Reason;
import io.querator.service.OpenPartition;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.TestService;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.storage.Storage;
import io.querator.service.storage.StorageHeartbeats;
import io.querator.service.storage.Storages;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.PartitionRecord;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What a node has to open partitions that a [ScriptedLeader] gives it, with places of its own for
/// those of a queue. For one thread at a time.
final class ToldNode implements AutoCloseable {
  final ClusterMember member;
  final List<PartitionSlot> slots;
  private final ServedQueue queue;
  private final ServiceThread thread = new ServiceThread();
  private final ClusterAssignment assignment;
  private @Nullable CountDownLatch busy;

  /// @param queue of which nothing is known yet
  ToldNode(ScriptedLeader leader, ServedQueue queue, PartitionStore store, Faults faults) {
    this(leader, queue, store, faults, InstantSource.system());
  }

  /// @param clock the clock of the partitions
  ToldNode(
      ScriptedLeader leader,
      ServedQueue queue,
      PartitionStore store,
      Faults faults,
      InstantSource clock) {
    this.queue = queue;
    slots =
        queue.partitions().stream()
            .map(
                slot -> new PartitionSlot("queue", slot.record(), InstantSource.system(), () -> {}))
            .toList();
    String storage = slots.getFirst().record().storage();
    Storages storages =
        new Storages(
            List.of(new Storage(storage, new FaultyPartitionStore(store, faults, _ -> false), 1)));
    MissingPartitions missing = new MissingPartitions(storages, new Queues(), thread);
    PartitionOpener openings =
        new PartitionOpener(
            thread,
            storages,
            missing,
            new HistoryLosses(InstantSource.system()),
            _ -> false,
            OpenPartition.context(clock),
            1);
    assignment =
        new ClusterAssignment(
            SELF,
            leader.incarnation,
            thread,
            storages,
            openings,
            missing,
            new StorageHeartbeats(
                thread, storages, TestService.clockWatch(storages, InstantSource.system())),
            new Queues(),
            () -> CompletableFuture.completedFuture(true));
    openings.connect(assignment, (_, _) -> {});
    member = leader.member(assignment);
    assignment.join(member);
  }

  /// A partition is in the catalogue.
  void appear(PartitionSlot slot) {
    thread.run(() -> assignment.appeared(List.of(new QueuePartition(queue, slot))));
  }

  /// A partition lies elsewhere now.
  void place(PartitionSlot slot, PartitionRecord record) {
    thread.run(() -> slot.record(record));
  }

  /// Has the [ServiceThread] do nothing until it is [#release]d.
  void hold() {
    if (busy == null) {
      CountDownLatch held = new CountDownLatch(1);
      busy = held;
      thread.run(() -> {
        try {
          held.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    }
  }

  /// Waits until the [ServiceThread] has run its current task and the tasks that this one queues.
  void awaitQueuedTasks() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    thread.run(() -> thread.run(() -> done.complete(true)));
    done.orTimeout(ScriptedLeader.PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  void release() {
    if (busy != null) {
      busy.countDown();
      busy = null;
    }
  }

  @Override
  public void close() {
    release();
    member.close();
    thread.close();
    for (PartitionSlot slot : slots) {
      slot.close(Reason.SHUTDOWN)
          .orTimeout(ScriptedLeader.PATIENCE.toSeconds(), TimeUnit.SECONDS)
          .join();
    }
  }
}
