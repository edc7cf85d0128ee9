package io.querator.service;

import io.querator.queue.AddCommand.Produce;
import io.querator.queue.Command;
import io.querator.queue.InspectCommand.Holders;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeaseCommand.Next;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Partition;
import io.querator.queue.Produced;
import io.querator.queue.QueueSettings;
import io.querator.queue.budget.Account;
import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.inspect.LeaseHolder;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.service.lease.LeaseCalls;
import io.querator.service.lease.LeaseCalls.OtherNodes;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.service.lease.LeaseResult;
import io.querator.service.lease.LeaseWait;
import io.querator.service.lease.LeasedQueue;
import io.querator.service.lease.NextResult;
import io.querator.service.produce.AffinityCalls;
import io.querator.service.produce.ProduceCalls;
import io.querator.service.produce.ProduceCalls.Forwarder;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSelector;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.service.routing.TenantSelector;
import io.querator.service.stats.KnownPartitions;
import io.querator.service.stats.PartitionsReader;
import io.querator.service.stats.QueueStats;
import io.querator.service.stats.SlowStorages;
import io.querator.service.stats.WorkCounts;
import io.querator.service.stats.WorkHistories;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One queue as this node serves it: its current definition, a [PartitionSlot] for each partition,
/// and the lease requests that wait on this node. Every node has an instance for every queue, even
/// if it owns none of the partitions.
///
/// Request handlers call [#produce], [#lease], [#complete] and the similar methods, which block
/// until the result is known. All deadlines are microseconds since 1970. Any thread may call these
/// methods, but only the `ServiceThread` changes the definition and the set of slots. A queue that
/// is deleted and created again gets a new instance.
public final class ServedQueue implements LeasedQueue {
  private final Queues queues;
  private final NodeClock clock;
  private final LeaseCalls leases;
  private final ProduceCalls produces;
  private final AffinityCalls affinityKeys;
  private final PartitionSelector selector;
  private final AtomicInteger producing = new AtomicInteger();
  private final AtomicInteger leasing = new AtomicInteger();
  private final AtomicInteger completing = new AtomicInteger();
  private final AtomicInteger retrying = new AtomicInteger();
  private final AtomicInteger followUps = new AtomicInteger();
  private final WorkCounts work = new WorkCounts();
  private final PartitionsReader partitions;
  private volatile QueueView view;
  private volatile @Nullable Reason closed;

  /// @param waitersMax how many lease requests may wait on this node
  /// @param keyedAt the latest time at which the partitions may have received an idempotency key
  public ServedQueue(
      Queues queues,
      QueueRecord record,
      NodeClock clock,
      OtherNodes otherNodes,
      int waitersMax,
      Instant keyedAt) {
    this.queues = queues;
    this.clock = clock;
    List<PartitionSlot> slots =
        record.partitions().stream()
            .sorted(Comparator.comparingInt(PartitionRecord::index))
            .map(partition -> new PartitionSlot(record.name(), partition, clock, this::changed))
            .toList();
    slots.forEach(slot -> slot.keyedAt(keyedAt));
    view = QueueView.of(record, settingsOf(record), slots);
    selector =
        new PartitionSelector(
            () -> Micros.of(clock.calendar().instant()) - view.settings().flow().patienceMicros(),
            new TenantSelector(() -> ThreadLocalRandom.current().nextLong()));
    leases =
        new LeaseCalls(
            () -> view.slots(),
            () -> view.settings().leaseTimeout(),
            selector,
            clock,
            waitersMax,
            otherNodes);
    PartitionRouter router = new PartitionRouter(otherNodes.peers(), clock);
    produces = new ProduceCalls(() -> view, selector, clock, router);
    affinityKeys = new AffinityCalls(this::view, produces, router);
    partitions = new PartitionsReader(leases.room(), clock.calendar());
  }

  private void changed() {
    leases.room().changed();
  }

  private QueueSettings settingsOf(QueueRecord record) {
    QueueDefinition definition = queues.effective(record.name(), record.definition());
    boolean isDeadQueue = queues.isDeadQueue(record.name());
    boolean dropExpired = definition.options().dropExpired();
    return new QueueSettings(
        record.name(),
        definition.leaseTimeout(),
        definition.expireTimeout(),
        definition.maxAttempts(),
        definition.deadQueue(),
        definition.retries(),
        definition.pause().lease(),
        definition.flow(),
        record.pauses(),
        new LimitScope(
            Micros.of(record.updatedAt()),
            definition.flow().limit().limits() && record.partitions().size() > 1),
        dropExpired || (isDeadQueue && definition.deadQueue().isEmpty()),
        definition.keeping(),
        record.namespace(),
        definition.pause().produce(),
        definition.options().strictOrder(),
        definition.dropsDead(),
        // Dead letters also stay after the last queue that sent them has been deleted.
        !dropExpired
            && (isDeadQueue || definition.expireTimeout().equals(DeadLetterRule.NO_EXPIRY)));
  }

  @Override
  public String name() {
    return view.record().name();
  }

  /// Returns the queue's current definition.
  public QueueRecord record() {
    return view.record();
  }

  public QueueView view() {
    return view;
  }

  public QueueSettings settings() {
    return view.settings();
  }

  /// Returns whose memory the queue's items use.
  public Account account() {
    return settings().account();
  }

  /// Returns all partitions, including draining ones, sorted by index.
  public List<PartitionSlot> partitions() {
    return view.slots();
  }

  /// Returns whether any partition is being moved to another storage.
  public boolean isRelocating() {
    return view.relocating();
  }

  /// Returns whether any partition is draining, which means that it accepts no new items.
  public boolean isDraining() {
    return view.record().definition().partitions() < view.slots().size();
  }

  /// Returns the partition with this index, or null if there is none.
  public @Nullable PartitionSlot partition(int index) {
    List<PartitionSlot> slots = view.slots();
    if (index >= 0 && index < slots.size() && slots.get(index).index() == index) {
      return slots.get(index);
    }
    for (PartitionSlot slot : slots) {
      if (slot.index() == index) {
        return slot;
      }
    }
    return null;
  }

  /// Returns the partition whose key has this string form, or null if there is none.
  public @Nullable PartitionSlot partition(String key) {
    return view.slots().stream()
        .filter(slot -> slot.key().toString().equals(key))
        .findFirst()
        .orElse(null);
  }

  /// Returns the partition with this key, or null if there is none.
  public @Nullable PartitionSlot partition(PartitionKey key) {
    return view.slots().stream().filter(slot -> slot.key().equals(key)).findFirst().orElse(null);
  }

  public WaitingRoom room() {
    return leases.room();
  }

  /// Returns how many calls of each kind are currently waiting on this node.
  public Waiting waiting() {
    return new Waiting(
        producing.get(),
        leases.room().size(),
        completing.get(),
        producing.get() + leasing.get() + completing.get() + retrying.get());
  }

  /// The numbers of waiting calls, by kind.
  ///
  /// @param inFlight the total of the queue's produce, lease, complete and retry calls in progress
  public record Waiting(int produces, int leases, int completes, int inFlight) {}

  /// Returns this node's part of the queue's statistics: the partitions that it owns, and the
  /// clients that wait here or hold leases on those partitions.
  ///
  /// @param unavailable the names of the storages that are unavailable
  public QueueStats stats(Set<String> unavailable) {
    return stats(partitions.read(view.slots(), unavailable));
  }

  /// A cheaper form of [#stats] that may return cached values. See [PartitionsReader#overview].
  public QueueStats overview(Set<String> unavailable) {
    return stats(partitions.overview(view.slots(), unavailable));
  }

  private QueueStats stats(KnownPartitions known) {
    Set<String> clients = leases.room().consumers().names();
    Set<Long> consumers =
        clients.isEmpty()
            ? Set.of()
            : clients.stream()
                .limit(QueueStats.CONSUMERS_MAX)
                .map(QueueStats::hash)
                .collect(Collectors.toSet());
    return new QueueStats(name(), known, leases.room().size(), consumers, work.recent());
  }

  public WorkHistories histories() {
    return work.histories();
  }

  /// Returns the clients that hold leases in this node's partitions. Partitions that do not answer
  /// by the deadline are left out.
  public List<LeaseHolder> holders(long deadline) {
    List<PartitionSlot> here = view.slots().stream().filter(PartitionSlot::isServedHere).toList();
    return Parallel.map(here, slot -> slot.call(new Holders(), deadline)).stream()
        .flatMap(outcome ->
            outcome instanceof Outcome.Done<List<LeaseHolder>>(var holders)
                ? holders.stream()
                : Stream.of())
        .toList();
  }

  @Override
  public @Nullable PartitionSlot partitionForHint() {
    return selector.forHint(view.slots(), room().hasTenants());
  }

  /// Returns the index of the partition that currently suits new items best.
  public int partitionForNew() {
    PartitionSlot slot = selector.forProduce(view.slots(), List.of());
    return slot == null ? 0 : slot.index();
  }

  /// Returns the index of each active partition in turn. Follow-ups are spread over all partitions,
  /// because they are sent in batches, which cost the same on any node.
  public int partitionForFollowUps() {
    return Math.floorMod(followUps.getAndIncrement(), record().definition().partitions());
  }

  // Calls

  /// Returns the operations for items that have a tenant or a group.
  public AffinityCalls affinityKeys() {
    return affinityKeys;
  }

  /// Adds items to the queue. An item with a tenant or a group goes to the partition of its
  /// affinity key, and the other items go to the partition that [ProduceCalls] chooses.
  ///
  /// @param forwarder sends the request to a partition that another node owns
  /// @param deadline microseconds since 1970
  public Placed<Produced> produce(Produce command, Forwarder forwarder, long deadline) {
    return counted(
        producing,
        () ->
            AffinityCalls.concern(command)
                ? affinityKeys.produce(command, deadline)
                : produces.produce(command, forwarder, deadline));
  }

  /// Like [#produce(Produce, Forwarder, long)], but does not forward the request to another node.
  public Placed<Produced> produce(Produce command, long deadline) {
    return produce(command, (_, _) -> new NotExecuted<>(Reason.MOVED), deadline);
  }

  /// Adds items to the given partition. The request is not forwarded, so it fails unless the
  /// partition is open on this node.
  public Placed<Produced> produceIn(PartitionSlot slot, Produce command, long deadline) {
    return counted(producing, () -> produces.produceIn(slot, command, deadline));
  }

  /// Waits until a partition has items for `waiter`, or until `deadline`.
  ///
  /// @param onDisconnect registers the action to run if the client disconnects. It is not called if
  ///   the result is available almost immediately
  public LeaseResult lease(Waiter waiter, long deadline, Consumer<Runnable> onDisconnect) {
    return lease(waiter, LeaseWait.until(deadline), onDisconnect);
  }

  /// Like [#lease(Waiter, long, Consumer)], for a call that does not wait for new items.
  public LeaseResult lease(Waiter waiter, LeaseWait wait, Consumer<Runnable> onDisconnect) {
    return counted(leasing, () -> leases.lease(waiter, wait, onDisconnect));
  }

  /// Completes or retries items in `slot`, and leases that partition's next items in the same turn.
  /// Does not wait for new items.
  ///
  /// @param waits whether the caller continues with [#lease] if it gets no items. If so, this
  ///   method sometimes leases nothing on purpose, so that the worker moves to a partition with
  ///   older items
  public NextResult next(PartitionSlot slot, Next command, boolean waits, long deadline) {
    Reason reason = closed;
    return reason != null
        ? new NextResult.Executed(new NotExecuted<>(reason), new LeaseAnswer.Ended(reason))
        : counted(completing, () -> leases.next(slot, command, waits, deadline));
  }

  @Override
  public void giveBack(GiveBack lease) {
    leases.giveBack(lease);
  }

  @Override
  public boolean yields(String client, long begun) {
    return leases.yields(client, begun);
  }

  /// Leases the ready items of `slot` to a request that waits on another node.
  public LeaseAnswer leaseHere(Waiter waiter, PartitionSlot slot, long deadline) {
    return leases.leaseHere(waiter, slot, deadline);
  }

  /// Handles a hint from another node that one of its partitions has ready items.
  ///
  /// @param ready a lower bound for the number of ready items
  public Hinted hinted(PartitionKey partition, int ready) {
    return leases.hinted(partition, ready);
  }

  /// Executes a complete in `slot`, and counts it in [#waiting] while it runs.
  public <R> Outcome<R> complete(PartitionSlot slot, Command<R> command, long deadline) {
    return counted(completing, () -> call(slot, command, deadline));
  }

  /// Executes a retry in `slot`, and counts it in [#waiting] while it runs.
  public <R> Outcome<R> retry(PartitionSlot slot, Command<R> command, long deadline) {
    return counted(retrying, () -> call(slot, command, deadline));
  }

  /// Executes any other command in `slot`.
  public <R> Outcome<R> call(PartitionSlot slot, Command<R> command, long deadline) {
    Reason reason = closed;
    return reason != null ? new NotExecuted<>(reason) : slot.call(command, deadline);
  }

  /// Executes independent commands in `slot`, so that they can share a commit.
  public <R> List<Outcome<R>> callEach(
      PartitionSlot slot, List<Command<R>> commands, long deadline) {
    Partition open = closed == null ? slot.partition(deadline) : null;
    return open != null
        ? open.callEach(commands, deadline)
        : commands.stream().map(command -> call(slot, command, deadline)).toList();
  }

  private static <T> T counted(AtomicInteger gauge, Supplier<T> call) {
    gauge.incrementAndGet();
    try {
      return call.get();
    } finally {
      gauge.decrementAndGet();
    }
  }

  // Changes, which only the service thread makes

  /// Samples the counters of this node's partitions. Called once per
  /// [io.querator.service.stats.RecentWork#STEP].
  public void countWork(SlowStorages slow) {
    work.count(view.slots(), slow, Micros.of(clock.calendar().instant()));
  }

  /// Returns whether `other` defines this queue, rather than another queue with the same name. The
  /// key of partition 0 identifies a queue, because that partition is never dropped or replaced.
  public boolean isDefinedBy(QueueRecord other) {
    return keyOfFirst(record()).equals(keyOfFirst(other));
  }

  /// Returns the key of partition 0, which distinguishes this queue from others with its name.
  public PartitionKey anchor() {
    return partitions().getFirst().key();
  }

  private static PartitionKey keyOfFirst(QueueRecord record) {
    return record.partitions().stream()
        .min(Comparator.comparingInt(PartitionRecord::index))
        .map(PartitionRecord::key)
        .orElseThrow(() -> new IllegalStateException("a queue without partitions: " + record));
  }

  /// The work that remains to be done after a definition has changed.
  ///
  /// @param added the new slots, which must be opened
  /// @param removed the slots that no longer belong to the queue
  /// @param moved the slots whose partitions are now stored at another location
  /// @param configured whether the settings have changed, so that the open partitions need a turn
  public record Change(
      List<PartitionSlot> added,
      List<PartitionSlot> removed,
      List<PartitionSlot> moved,
      boolean configured) {}

  /// Applies a new definition, and returns what the caller has to open, close or reconfigure.
  public Change follow(QueueRecord record) {
    QueueView before = view;
    Map<PartitionKey, PartitionSlot> existing = new HashMap<>();
    before.slots().forEach(slot -> existing.put(slot.key(), slot));
    List<PartitionSlot> slots = new ArrayList<>();
    List<PartitionSlot> added = new ArrayList<>();
    List<PartitionSlot> moved = new ArrayList<>();
    for (PartitionRecord partition : record.partitions()) {
      PartitionSlot slot = existing.remove(partition.key());
      if (slot == null) {
        slot = new PartitionSlot(record.name(), partition, clock, this::changed);
        added.add(slot);
      } else {
        if (!slot.record().location().equals(partition.location())) {
          moved.add(slot);
        }
        slot.record(partition);
      }
      slots.add(slot);
    }
    slots.sort(Comparator.comparingInt(PartitionSlot::index));
    QueueSettings settings = settingsOf(record);
    boolean configured = !settings.equals(before.settings());
    if (configured) {
      // The loops come first, so that a call which has seen the new view never meets old settings.
      slots.stream()
          .flatMap(slot -> Stream.ofNullable(slot.partitionNow()))
          .forEach(partition -> partition.configure(settings));
    }
    view = before.next(record, settings, slots, clock.instant());
    return new Change(added, List.copyOf(existing.values()), moved, configured);
  }

  /// Rejects all future calls and ends the waiting lease requests, all with `reason`. Any thread
  /// may call this.
  public void refuse(Reason reason) {
    closed = reason;
    produces.close(reason);
    leases.close(reason);
  }

  /// Closes the queue on this node. Waiting calls and all later calls fail with `reason`.
  ///
  /// @return completes when all partition loops have ended
  public CompletableFuture<?> close(Reason reason) {
    refuse(reason);
    return CompletableFuture.allOf(
        view.slots().stream().map(slot -> slot.close(reason)).toArray(CompletableFuture[]::new));
  }

  public boolean isClosed() {
    return closed != null;
  }
}
