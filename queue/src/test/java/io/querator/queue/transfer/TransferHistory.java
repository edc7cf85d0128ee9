package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.ControlCommand;
import io.querator.queue.CronRequest;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LoopHarness;
import io.querator.queue.ManualClock;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.PartitionLimits;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.TransferCommand;
import io.querator.queue.TurnObserver;
import io.querator.queue.budget.MemoryPools;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.memory.Trail;
import io.querator.queue.model.Layout;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.BatchBuilder;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.PartitionKey;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.state.ScheduleDefinition;
import io.querator.storage.state.ScheduleDefinition.Overlap;
import io.querator.storage.state.ScheduleDefinition.Timing;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One random history of two partitions that send dead letters, redriven items and cron runs to two
/// queues, on real partition loops. Commits fail, messages get lost or arrive late, owners are
/// replaced, and the target queues change. The [TransferLedger] checks the stored rows after every
/// step.
final class TransferHistory {
  private static final List<String> TARGETS = List.of("x", "y");
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration EXPIRE = Duration.ofSeconds(60);
  private static final String SCHEDULE = "schedule";
  private static final ByteSize MIB = new ByteSize(1 << 20);

  /// A part of the protocol that a history leaves out, to show that the ledger notices.
  enum Defect {
    NONE,
    /// A target declines a cancelled batch without storing a receipt.
    REFUSALS_NOT_STORED,
    /// A drained partition is dropped without a [ReceiptCheck].
    DROPPED_WITHOUT_ASKING_SENDERS,
    /// Rows from before the upgrade are sent in batches, too.
    OLD_ROWS_IN_BATCHES
  }

  private final SplittableRandom random;
  private final Defect defect;
  private final ManualClock clock = new ManualClock();
  private final MemoryPartitionStore truth = new MemoryPartitionStore(clock);
  private final FaultyPartitionStore store;
  private final List<Runnable> background = new ArrayList<>();
  final TransferLedger ledger = new TransferLedger();
  private final SimulatedNetwork network;
  private final PartitionContext context;
  private final List<SimulatedPartition> senders;

  /// Whether some rows use the per-item protocol. Such a history avoids what that cannot handle.
  private final boolean upgrading;

  private @Nullable Drain drain;
  private int partitions;
  private int items;

  /// The last partition of `queue` is empty, and its senders have settled their batches.
  private record Drain(String name, SimulatedQueue queue, ReceiptCheck receipts) {}

  TransferHistory(long seed, Defect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    upgrading = random.nextInt(4) == 0;
    network = new SimulatedNetwork(random.split(), defect, this::observe);
    network.startsBatches = !upgrading;
    store = new FaultyPartitionStore(truth, faults(random.nextDouble(0.1)), this::isRejected);
    context =
        new PartitionContext(
            clock,
            new DatabaseClocks(new NodeClock(clock), Duration.ZERO),
            limits(),
            new LeaseBudget(100_000),
            new MemoryBudget(1 << 28),
            MemoryPools.forHeap(1 << 28),
            new Trail(),
            background::add,
            network,
            TurnObserver.NONE,
            random.split(),
            () -> false,
            network);
    senders = List.of(partition(sending("x")), partition(sending("y")));
    TARGETS.forEach(this::create);
  }

  private PartitionLimits limits() {
    int inMemory = random.nextInt(1, 20);
    int chunk = random.nextInt(1, 20);
    int batch = random.nextInt(1, 8);
    return new PartitionLimits(
        5_000, MIB, 10_000, MIB, 100, MIB, 100, MIB, inMemory, MIB, chunk, batch);
  }

  private Faults faults(double rate) {
    return network.untilReliable(Faults.seeded(random.split(), rate));
  }

  /// Only targets reject poisoned items, and they accept them in the end.
  private boolean isRejected(StoredItem row) {
    return !network.reliable && !row.head().sourceId().isEmpty() && TransferLedger.isPoison(row);
  }

  private static QueueSettings sending(String deadQueue) {
    return new QueueSettings(
        "sender", LEASE, EXPIRE, 1, deadQueue, RetryRule.NONE, false, Flow.NONE);
  }

  private SimulatedPartition partition(QueueSettings settings) {
    return new SimulatedPartition(new PartitionKey(++partitions), settings, truth, store, context);
  }

  private SimulatedPartition targetPartition() {
    return partition(new QueueSettings(LEASE, Duration.ofDays(300), 0, ""));
  }

  private void create(String name) {
    network.define(name, new SimulatedQueue(Layout.FIRST, 1, List.of(targetPartition())));
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      act();
      observe();
      for (int i = random.nextInt(4); i > 0; i--) {
        runBackgroundTask();
        pick(senders).anyOwner(random).loop.step();
        observe();
      }
    }
    finish();
  }

  private void act() {
    SimulatedPartition sender = pick(senders);
    switch (random.nextInt(upgrading ? 24 : 25)) {
      case 0, 1, 2 -> produce(sender);
      case 3, 4, 5 -> redrive(sender);
      case 6 -> reject(sender);
      case 7, 8, 9, 10 -> targetPartitions().forEach(this::maybeConsume);
      case 11, 12, 13 -> network.deliverLateCopy();
      case 14, 15, 16 -> clock.advance(Duration.ofMillis(random.nextInt(2_500)));
      case 17 -> replaceOwner(random.nextBoolean() ? sender : pick(targetPartitions()));
      case 18 -> repartition(pick(TARGETS));
      case 19, 20, 21, 22 -> drainStep();
      case 24 -> changeSchedule(sender);
      default -> changeSomethingRare(sender);
    }
  }

  private void changeSomethingRare(SimulatedPartition sender) {
    if (upgrading) {
      network.startsBatches = random.nextInt(4) > 0;
      return;
    }
    switch (random.nextInt(6)) {
      case 0 -> changeDeadQueue(sender);
      case 1 -> deleteOrCreateQueue();
      case 2 -> {
        network.sendersAreNew = false;
        clock.advance(Duration.ofHours(30));
      }
      case 3 -> clear(sender);
      default -> deleteOutgoingRow(sender);
    }
  }

  private void observe() {
    senders.forEach(ledger::observeSender);
    network.queues.forEach((name, queue) -> ledger.observeTarget(name, queue.partitions()));
  }

  private void runBackgroundTask() {
    if (!background.isEmpty()) {
      background.remove(random.nextInt(background.size())).run();
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<SimulatedPartition> targetPartitions() {
    return network.queues.values().stream().flatMap(queue -> queue.partitions().stream()).toList();
  }

  // What users do

  private void produce(SimulatedPartition sender) {
    List<AddCommand.NewItem> some = new ArrayList<>();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      String reference = random.nextInt(40) == 0 ? LoopHarness.POISON : "";
      some.add(new AddCommand.NewItem(nextContent(reference), Command.AT_ONCE));
    }
    sender.owner().call(new AddCommand.Produce(some, clock.micros(), null));
  }

  /// Creates, replaces or deletes the sender's schedule. Its runs share groups with other items.
  private void changeSchedule(SimulatedPartition sender) {
    if (random.nextInt(3) == 0) {
      deleteSchedule(sender);
      return;
    }
    ScheduleDefinition schedule =
        new ScheduleDefinition(
            SCHEDULE,
            new Timing("", Duration.ofSeconds(2), "UTC"),
            nextContent(""),
            Overlap.ALLOW,
            EXPIRE,
            Duration.ZERO,
            false,
            "");
    sender.owner().call(new ControlCommand.Schedules<>(new CronRequest.Put(schedule, false)));
  }

  private void deleteSchedule(SimulatedPartition sender) {
    sender.owner().call(new ControlCommand.Schedules<>(new CronRequest.Delete(SCHEDULE)));
  }

  private ItemContent nextContent(String reference) {
    String group = upgrading || random.nextBoolean() ? "" : "g" + random.nextInt(4);
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group));
    return LoopHarness.content("i" + ++items, reference).with(extra);
  }

  private void redrive(SimulatedPartition sender) {
    List<RemovalCommand.RedriveItem> some = new ArrayList<>();
    for (StoredItem row : sender.rows()) {
      if (row.head().isQueued() && random.nextInt(4) > 0) {
        TransferTarget target = new TransferTarget(pick(TARGETS), random.nextInt(3));
        some.add(
            new RemovalCommand.RedriveItem(ItemId.of(sender.key, row.head()), target.toString()));
      }
    }
    sender.owner().call(new RemovalCommand.Redrive(some));
  }

  private void reject(SimulatedPartition sender) {
    SimulatedPartition.Owner owner = sender.owner();
    Waiter waiter = new Waiter("worker", 5);
    owner.room.park(waiter);
    owner.loop.step();
    observe();
    owner.room.leave(waiter, Outcome.Reason.TIMEOUT);
    owner.call(
        new LeaseCommand.Retry(
            LoopHarness.items(waiter).stream()
                .map(item -> new LeaseCommand.RetryItem(item.id(), Command.AT_ONCE, true))
                .toList()));
  }

  /// A consumed item leaves no trace in its target that could hide a second copy.
  private void maybeConsume(SimulatedPartition target) {
    List<ItemId> ids =
        target.rows().stream().map(row -> ItemId.of(target.key, row.head())).toList();
    if (!ids.isEmpty() && (network.reliable || random.nextInt(4) > 0)) {
      target.owner().call(new RemovalCommand.Delete(ids));
    }
  }

  private void deleteOutgoingRow(SimulatedPartition sender) {
    List<StoredItem> rows = sender.rows().stream().filter(row -> !row.head().isQueued()).toList();
    if (!rows.isEmpty()) {
      StoredItem row = pick(rows);
      ledger.deleting(row);
      sender.owner().call(new RemovalCommand.Delete(List.of(ItemId.of(sender.key, row.head()))));
    }
  }

  private void clear(SimulatedPartition sender) {
    SimulatedPartition.Owner owner = sender.owner();
    ledger.clearing(sender, clock.micros());
    owner.call(new RemovalCommand.Clear(false, true, false));
  }

  private void changeDeadQueue(SimulatedPartition sender) {
    ledger.deadLettersAreOrdered = false;
    sender.settings = sending(pick(TARGETS));
    sender.owner().call(new ControlCommand.Configure(sender.settings));
  }

  private void deleteOrCreateQueue() {
    SimulatedQueue deleted = network.queues.remove("y");
    if (deleted == null) {
      create("y");
      return;
    }
    deleted.partitions().forEach(SimulatedPartition::stop);
    ledger.queueDeleted("y");
  }

  private void repartition(String name) {
    SimulatedQueue queue = network.queues.get(name);
    if (queue != null) {
      network.define(name, queue.withActive(random.nextInt(1, 4), this::targetPartition));
    }
  }

  // What the cluster does

  private void replaceOwner(SimulatedPartition partition) {
    if (defect == Defect.OLD_ROWS_IN_BATCHES && network.startsBatches) {
      StateEntry start = new TransferStart(Long.MIN_VALUE).encode();
      StateChanges changes = new StateChanges(List.of(start), List.of());
      truth.commit(
          List.of(new BatchBuilder(partition.open(), new TurnToken(1)).state(changes).build()));
    }
    if (random.nextBoolean()) {
      partition.stop();
    }
    partition.takeOver();
  }

  /// Takes one of two steps towards dropping a draining partition, so that messages can arrive in
  /// between.
  private void drainStep() {
    Drain begun = drain;
    drain = null;
    if (begun != null) {
      endDrain(begun);
      return;
    }
    String name = pick(TARGETS);
    SimulatedQueue queue = network.queues.get(name);
    if (queue != null && queue.isDraining() && queue.partitions().getLast().rows().isEmpty()) {
      SimulatedPartition last = queue.partitions().getLast();
      ReceiptCheck receipts = last.receipts();
      if (!asksSenders() || receipts.isSettled(sender -> hasSettled(sender, last.key))) {
        drain = new Drain(name, queue, receipts);
      }
    }
  }

  private void endDrain(Drain begun) {
    if (!begun.queue().equals(network.queues.get(begun.name()))) {
      return;
    }
    SimulatedPartition last = begun.queue().partitions().getLast();
    last.stop();
    if (last.rows().isEmpty() && (!asksSenders() || begun.receipts().isUnchanged())) {
      network.define(begun.name(), begun.queue().withoutLast());
    }
  }

  private boolean asksSenders() {
    return defect != Defect.DROPPED_WITHOUT_ASKING_SENDERS;
  }

  private boolean hasSettled(TransferSender sender, PartitionKey target) {
    SimulatedPartition partition =
        senders.stream().filter(one -> one.key.equals(sender.partition())).findAny().orElseThrow();
    Outcome<Boolean> outcome =
        partition.anyOwner(random).call(new TransferCommand.IsSettled(target));
    observe();
    return outcome.equals(new Outcome.Done<>(true));
  }

  /// Ends all faults. The remaining items expire, and everything must then come to rest.
  private void finish() {
    network.reliable = true;
    if (!network.queues.containsKey("y")) {
      create("y");
    }
    for (int round = 0; round < 2_000 && !isAtRest(); round++) {
      while (!background.isEmpty()) {
        runBackgroundTask();
      }
      clock.advance(Duration.ofSeconds(1));
      for (SimulatedPartition sender : senders) {
        // The call also steps the loop. It is repeated, because the loop may be reloading.
        deleteSchedule(sender);
        observe();
      }
      targetPartitions().forEach(this::maybeConsume);
      network.deliverLateCopy();
      drainStep();
      observe();
    }
    assertThat(isAtRest()).as("all rows, batches and draining partitions are gone").isTrue();
    ledger.checkNothingIsLost();
  }

  private boolean isAtRest() {
    return network.queues.values().stream().noneMatch(SimulatedQueue::isDraining)
        && senders.stream()
            .allMatch(sender ->
                sender.rows().isEmpty() && sender.state(StateKind.TRANSFER_BATCH).isEmpty());
  }
}
