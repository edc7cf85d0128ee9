package io.querator.service.catalog;

import io.querator.queue.ControlCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.QueueSettings;
import io.querator.queue.TransferCommand;
import io.querator.queue.time.NodeClock;
import io.querator.service.QueuePartition;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.GiveBacks;
import io.querator.service.lease.LeaseCalls;
import io.querator.service.lease.LeasePeers;
import io.querator.service.lease.ReadyHints;
import io.querator.service.lease.WaitingClients;
import io.querator.service.ownership.ClusterAssignment;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.thread.ServiceThread;
import io.querator.storage.Micros;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Applies the definitions that the [CatalogueFollower] has read. It adds, changes and removes this
/// node's [Queues], and opens, configures and closes their partitions. Only the [ServiceThread]
/// calls it.
///
/// @param waitersMax how many lease requests may wait for one queue
public record QueueUpdater(
    ServiceThread thread,
    Queues queues,
    ClusterAssignment assignment,
    CataloguePeers peers,
    LeasePeers leasePeers,
    WaitingClients clients,
    ReadyHints hints,
    GiveBacks giveBacks,
    ForwardedLeases forwarded,
    NodeClock clock,
    int waitersMax) {
  private static final Duration COMMAND_RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger log = LoggerFactory.getLogger(QueueUpdater.class);

  /// Adds the queues that exist when the node starts.
  ///
  /// @return completes when each of this node's partitions has been opened or has failed to open
  CompletableFuture<?> load(List<QueueRecord> records) {
    List<QueuePartition> partitions = new ArrayList<>();
    for (QueueRecord record : records) {
      partitions.addAll(begin(record, clock.instant()));
    }
    // A dead-letter queue may have been added before the queues that use it.
    queues.all().stream()
        .filter(queue -> queues.isDeadQueue(queue.name()))
        .forEach(queue -> queue.follow(queue.record()));
    queues.loaded();
    log.atInfo()
        .addKeyValue("queues", records.size())
        .addKeyValue("partitions", partitions.size())
        .log("catalogue read");
    CompletableFuture<?> settled =
        all(partitions.stream().map(one -> one.slot().whenSettledHere()).toList());
    assignment.appeared(partitions);
    return settled;
  }

  /// @param record empty if the queue has been deleted
  /// @return the work that the change has started, which is empty if nothing has changed
  List<CompletableFuture<?>> apply(String name, Optional<QueueRecord> record) {
    ServedQueue there = queues.find(name);
    String formerDeadQueue = there == null ? "" : there.settings().deadQueue();
    List<CompletableFuture<?>> work = new ArrayList<>();
    if (there != null && (record.isEmpty() || !there.isDefinedBy(record.get()))) {
      work.add(end(there, Reason.DELETED));
      there = null;
    }
    if (record.isPresent()) {
      if (there == null) {
        work.add(begin(name, record.get()));
      } else if (!there.record().equals(record.get())) {
        work.add(change(there, record.get()));
      }
    }
    String deadQueue = record.map(one -> one.definition().deadQueue()).orElse("");
    if (!deadQueue.equals(formerDeadQueue)) {
      work.addAll(followRole(formerDeadQueue));
      work.addAll(followRole(deadQueue));
    }
    queues.damaged().remove(name);
    return work;
  }

  /// Updates the settings of a queue that may have become a dead-letter queue, or ceased to be one.
  private List<CompletableFuture<?>> followRole(String name) {
    ServedQueue queue = queues.find(name);
    return queue != null && queue.follow(queue.record()).configured()
        ? configure(queue)
        : List.of();
  }

  /// Stops serving a queue whose stored definition is damaged. All nodes must do so, or the cluster
  /// would assign its partitions to nodes that cannot open them.
  ///
  /// @return completes when its partitions are closed on this node
  CompletableFuture<?> suspend(String name, String cause) {
    if (queues.damaged().add(name, cause, clock.instant())) {
      var _ = peers.announce(name);
    }
    ServedQueue queue = queues.find(name);
    return queue == null ? all(List.of()) : end(queue, Reason.FAILING);
  }

  private List<QueuePartition> begin(QueueRecord record, Instant keyedAt) {
    ServedQueue queue =
        new ServedQueue(
            queues,
            record,
            clock,
            new LeaseCalls.OtherNodes(
                record.name(), leasePeers, clients, hints, giveBacks, forwarded),
            waitersMax,
            keyedAt);
    queues.put(queue);
    return queue.partitions().stream().map(slot -> new QueuePartition(queue, slot)).toList();
  }

  private static CompletableFuture<?> whenSettled(List<QueuePartition> partitions) {
    return all(partitions.stream().map(one -> one.slot().whenSettled()).toList());
  }

  static CompletableFuture<?> all(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> begin(String name, QueueRecord record) {
    List<QueuePartition> partitions = begin(record, Instant.EPOCH);
    CompletableFuture<?> settled = whenSettled(partitions);
    assignment.appeared(partitions);
    wakeDeadLetters(name);
    log.atInfo()
        .addKeyValue("queue", name)
        .addKeyValue("partitions", partitions.size())
        .log("queue added");
    return settled;
  }

  private CompletableFuture<?> change(ServedQueue queue, QueueRecord record) {
    boolean byClient = !record.updatedAt().equals(queue.record().updatedAt());
    ServedQueue.Change change = queue.follow(record);
    queues.put(queue);
    List<QueuePartition> partitions =
        change.added().stream().map(slot -> new QueuePartition(queue, slot)).toList();
    List<CompletableFuture<?>> work = new ArrayList<>();
    work.add(whenSettled(partitions));
    assignment.appeared(partitions);
    for (PartitionSlot slot : change.moved()) {
      if (!slot.isOwnedElsewhere()) {
        work.add(reopen(queue, slot));
      } else {
        assignment.appeared(List.of(new QueuePartition(queue, slot)));
      }
    }
    change.removed().forEach(slot -> slot.close(Reason.DELETED));
    if (!change.removed().isEmpty()) {
      assignment.vanished(change.removed());
    }
    if (change.configured()) {
      work.addAll(configure(queue));
    }
    wakeDeadLetters(queue.name());
    log.atLevel(byClient ? Level.INFO : Level.DEBUG)
        .addKeyValue("queue", queue.name())
        .addKeyValue("version", record.version())
        .addKeyValue("partitions", record.partitions().size())
        .log("queue changed");
    return all(work);
  }

  /// Reopens a partition that has moved to another location. Calls wait in the meantime.
  private CompletableFuture<?> reopen(ServedQueue queue, PartitionSlot slot) {
    return slot.pause(Reason.MOVED)
        .thenCompose(_ -> {
          thread.run(() -> assignment.appeared(List.of(new QueuePartition(queue, slot))));
          return slot.whenSettled();
        });
  }

  private CompletableFuture<?> end(ServedQueue queue, Reason reason) {
    queues.remove(queue);
    hints.forget(queue.name());
    CompletableFuture<?> ended = queue.close(reason);
    assignment.vanished(queue.partitions());
    log.atInfo().addKeyValue("queue", queue.name()).log("queue removed");
    return ended;
  }

  /// A partition that is not open here gets the settings when it is opened.
  private List<CompletableFuture<?>> configure(ServedQueue queue) {
    return queue.partitions().stream()
        .filter(PartitionSlot::isServedHere)
        .<CompletableFuture<?>>map(slot -> configure(queue, slot, queue.settings()))
        .toList();
  }

  /// Makes a partition run a turn with the queue's settings. It retries until the partition has
  /// done so or is closed, or newer settings exist.
  ///
  /// @return completes after the first attempt
  private CompletableFuture<?> configure(
      ServedQueue queue, PartitionSlot slot, QueueSettings settings) {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    thread.runInBackground(() -> {
      Outcome<Boolean> outcome = slot.call(new ControlCommand.Configure(settings), deadline());
      boolean done = outcome instanceof Outcome.Done<Boolean>;
      first.complete(done);
      boolean over =
          outcome instanceof Outcome.NotExecuted<Boolean>(var reason)
              && (reason == Reason.DELETED || reason == Reason.SHUTDOWN || reason == Reason.LEFT);
      if (!done && !over) {
        thread.runAfter(
            COMMAND_RETRY_DELAY,
            () -> {
              if (slot.isServedHere() && queue.settings().equals(settings)) {
                configure(queue, slot, settings);
              }
            });
      }
    });
    return first;
  }

  /// Makes the partitions of every queue that uses `name` as its dead-letter queue retry sending
  /// their dead items.
  private void wakeDeadLetters(String name) {
    for (ServedQueue queue : queues.withDeadQueue(name)) {
      for (PartitionSlot slot : queue.partitions()) {
        thread.runInBackground(() -> slot.call(new TransferCommand.WakeDead(), deadline()));
      }
    }
  }

  private long deadline() {
    return Micros.of(clock.instant().plus(COMMAND_TIMEOUT));
  }
}
