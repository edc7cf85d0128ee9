package io.querator.queue;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.Complete;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.model.Transfer;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Micros;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.TransferSender;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// What the loop's own work costs an item: it is produced, leased and completed, in a turn each, on
/// a store in memory, whose part is in the figures. In this package, since it steps the loop.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class TurnBenchmark {
  private static final int ITEMS = 400;
  private static final int GROUPS = 5;
  private static final PartitionKey KEY = new PartitionKey(7);

  /// Items in each call.
  @Param({"1", "10", "100"})
  public int batch;

  /// Calls in each turn.
  @Param({"1", "4"})
  public int calls;

  /// 0: plain items. Else so many tenants have five groups each, with an item waiting in each
  /// group.
  @Param("0")
  public int tenants;

  private final InstantSource clock = InstantSource.system();
  private final WaitingRoom room = new WaitingRoom(1_000);
  private Mailbox mailbox = new Mailbox(PartitionLimits.DEFAULT);
  private List<NewItem> items = List.of();
  private List<PartitionLoop> loops = List.of();

  @Setup
  public void open() {
    MemoryPartitionStore store = new MemoryPartitionStore(clock);
    store.create(KEY);
    Claim claim = new Claim("node", new UUID(0, 1), 1, 1);
    Opened opened = (Opened) store.open(Map.of(KEY, Epoch.NONE), claim).getFirst();
    PartitionContext context =
        new PartitionContext(
            clock,
            new DatabaseClocks(new NodeClock(clock), Duration.ZERO),
            PartitionLimits.DEFAULT,
            new LeaseBudget(100_000),
            new MemoryBudget(1 << 28),
            Runnable::run,
            new NoTransfers(),
            TurnObserver.NONE,
            new SplittableRandom(1));
    QueueSettings settings = new QueueSettings(Duration.ofHours(1), Duration.ofHours(24), 0, "");
    mailbox = new Mailbox(PartitionLimits.DEFAULT);
    PartitionLoop loop =
        new PartitionLoop(0, opened.key(), store, opened, settings, room, mailbox, context);
    loop.open();
    loops = List.of(loop);
    ItemContent content = new ItemContent("kind", "reference", "", new byte[100]);
    items = new ArrayList<>();
    for (int i = 0; i < batch; i++) {
      items.add(new NewItem(content, Command.AT_ONCE));
    }
    for (int i = 0; i < GROUPS * tenants; i++) {
      ItemFlow flow = new ItemFlow(Subqueue.PRIORITY_NORMAL, "t" + i % tenants, "g" + i / tenants);
      items = List.of(new NewItem(content.with(ItemExtra.NONE.with(flow)), Command.AT_ONCE));
      offer(new Produce(items, 0, null), Long.MAX_VALUE);
      step();
    }
  }

  @Benchmark
  @OperationsPerInvocation(ITEMS)
  public int produceLeaseComplete() {
    int done = 0;
    while (done < ITEMS) {
      done += turns();
    }
    return done;
  }

  private int turns() {
    long now = Micros.of(clock.instant());
    long deadline = now + TimeUnit.MINUTES.toMicros(1);
    for (int call = 0; call < calls; call++) {
      offer(new Produce(items, now, null), deadline);
    }
    step();
    List<Waiter> waiters = new ArrayList<>();
    for (int call = 0; call < calls; call++) {
      Waiter waiter = new Waiter("client" + call, batch);
      room.park(waiter);
      waiters.add(waiter);
    }
    step();
    int completed = 0;
    for (Waiter waiter : waiters) {
      LeaseAnswer answer = waiter.answer().join();
      List<LeasedItem> leased = ((LeaseAnswer.Leased) answer).items();
      List<ItemId> ids = leased.stream().map(LeasedItem::id).toList();
      if (tenants > 0) {
        items = leased.stream().map(item -> new NewItem(item.content(), Command.AT_ONCE)).toList();
      }
      completed += ids.size();
      offer(new Complete(ids), deadline);
    }
    step();
    return completed;
  }

  private void offer(Command<?> command, long deadline) {
    if (!mailbox.offer(new Submission<>(command, deadline))) {
      throw new IllegalStateException("the mailbox is full");
    }
  }

  private void step() {
    loops.getFirst().step();
  }

  /// No item of the benchmark dies or is redriven.
  private static final class NoTransfers implements TransferTargets {
    @Override
    public boolean exists(TransferSender sender) {
      throw unexpected();
    }

    @Override
    public Routing route(String queue, List<Transfer> transfers) {
      throw unexpected();
    }

    @Override
    public List<Outcome<BatchDecision>> send(List<Offer> offers) {
      throw unexpected();
    }

    @Override
    public LegacyTransfers legacy() {
      throw unexpected();
    }

    @Override
    public void dropped(PartitionKey partition, Map<DropReason, Integer> counts) {
      throw unexpected();
    }

    private static IllegalStateException unexpected() {
      return new IllegalStateException("no item should leave the partition");
    }
  }
}
