package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.budget.MemoryPools;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.memory.Trail;
import io.querator.queue.model.TransferItem;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Batch;
import io.querator.storage.Claim;
import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.Faults;
import io.querator.storage.Faults.CommitFault;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.PositionRange;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.LeaseRecord;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.StoredLease;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One partition on the in-memory store, its loop stepped by hand.
public final class LoopHarness {
  public static final PartitionKey KEY = new PartitionKey(7);

  /// Under which the store knows it.
  static final PartitionKey STORED = new PartitionKey(70);

  public static final Duration LEASE = Duration.ofSeconds(10);
  public static final String POISON = "poison";
  static final ByteSize MIB = new ByteSize(1 << 20);

  public final ManualClock clock = new ManualClock();
  public final WaitingRoom room = new WaitingRoom(100, () -> {}, _ -> this.unserved.run());

  /// Runs when something is ready and nobody waits.
  public Runnable unserved = () -> {};

  final LeaseBudget leases;
  public final MemoryBudget memory = new MemoryBudget(8 << 20);
  public final MemoryPools pools = MemoryPools.forHeap(384 << 20);
  public final ArrayDeque<Runnable> background = new ArrayDeque<>();
  public final List<TransferItem> dead = new ArrayList<>();
  public final List<Map<DropReason, Integer>> dropped = new ArrayList<>();

  /// Runs while a turn is being written.
  public Runnable duringCommit = () -> {};

  /// Runs before the store is read.
  public Runnable duringRead = () -> {};

  /// What happens to the next turn that is written.
  public CommitFault nextCommit = CommitFault.NONE;

  public LegacyTransfers.Delivery delivery = LegacyTransfers.Delivery.TAKEN;

  /// What came to the queues that items were sent to.
  public final Map<String, List<TransferItem>> redriven = new HashMap<>();

  public Function<String, LegacyTransfers.Delivery> redelivery =
      _ -> LegacyTransfers.Delivery.TAKEN;

  /// False: the cluster has an older node, so the partition uses the protocol of 0.2.0.
  public boolean startsBatches = true;

  /// False while the cluster has a node of the previous release.
  public boolean allNodesAreNew = true;

  /// Executes what the partition sends, in the place of the scripted targets above.
  public @Nullable Function<Command<?>, Outcome<?>> recipient;

  /// Whether the database of a dead-letter queue or redrive target refuses this batch.
  public Predicate<List<TransferItem>> refuses = _ -> false;

  /// Makes the store of the loops that are opened from now on.
  UnaryOperator<PartitionStore> aroundStore = UnaryOperator.identity();

  /// How often the loop has reported lost commits.
  int lossesReported;

  public Mailbox mailbox;
  public PartitionLoop loop;

  /// How far the system clock and the database's clock are ahead of [#clock].
  public Duration systemLead = Duration.ZERO;

  public Duration databaseLead = Duration.ZERO;

  public final NodeClock nodeClock = new NodeClock(clock, () -> clock.instant().plus(systemLead));

  private final MemoryPartitionStore store =
      new MemoryPartitionStore(() -> clock.instant().plus(databaseLead));
  private PartitionStore storeOfLoop = store;
  private final PartitionContext context;
  private QueueSettings settings;

  /// Whether the storage has no room for new items.
  public volatile boolean full;

  private long version;
  private int clients;

  public LoopHarness(QueueSettings settings, PartitionLimits limits, int leasesMax) {
    this(settings, limits, leasesMax, RunTargets.ALONE);
  }

  public LoopHarness(
      QueueSettings settings, PartitionLimits limits, int leasesMax, RunTargets runs) {
    this.settings = settings;
    leases = new LeaseBudget(leasesMax);
    context =
        new PartitionContext(
            clock,
            new DatabaseClocks(nodeClock, Duration.ZERO),
            limits,
            leases,
            memory,
            pools,
            new Trail(),
            background::add,
            new ScriptedTargets(this),
            new LossObserver(() -> lossesReported++),
            new SplittableRandom(1),
            () -> full,
            runs);
    store.create(STORED);
    mailbox = new Mailbox(limits);
    loop = opened();
  }

  /// Limits that a few items reach.
  public static PartitionLimits small(int windowItems, int refillItems) {
    return new PartitionLimits(
        5_000, MIB, 10_000, MIB, windowItems, MIB, refillItems, MIB, 5, MIB, 5, 5);
  }

  public static LoopHarness simple() {
    QueueSettings settings = new QueueSettings(LEASE, Duration.ofHours(1), 0, "");
    return new LoopHarness(settings, PartitionLimits.DEFAULT, 1_000);
  }

  /// Opens the partition again after this process has given it away.
  public void handOver() {
    loop.tidyUp();
    restart();
  }

  /// Opens the partition again, as another process would.
  public void restart() {
    loop.close(Outcome.Reason.SHUTDOWN);
    mailbox = new Mailbox(context.limits());
    loop = opened();
  }

  /// Opens the partition as another process would, while the loop before notices nothing.
  public void takeOver(QueueSettings known) {
    settings = known;
    mailbox = new Mailbox(context.limits());
    loop = opened();
  }

  /// Commits what `write` makes of an opening of its own, as another process would.
  public void write(Function<Opened, Batch> write) {
    Batch batch = write.apply(take());
    assertThat(store.commit(List.of(batch)).getFirst()).isInstanceOf(CommitResult.Committed.class);
  }

  /// What is stored of how often items were released.
  public List<KeyEntry> releaseKeys() {
    return store.keysAfter(reader(), KeyKind.RELEASE_COUNT.start(), PartitionStore.KEYS_MAX);
  }

  public List<KeyEntry> storedKeys() {
    return store.keysAfter(reader(), null, PartitionStore.KEYS_MAX);
  }

  public List<StateEntry> storedState(StateKind kind) {
    return store.state(reader(), kind, "", PartitionStore.STATE_PAGE_MAX);
  }

  public List<StoredLease> storedLeases() {
    return store.leases(reader());
  }

  public List<ItemHead> storedRows() {
    return store.heads(reader(), new PositionRange(Long.MIN_VALUE, Long.MAX_VALUE), 10_000);
  }

  /// Reads through the same store as the loop.
  ChainReader chains() {
    return new ChainReader(storeOfLoop, reader());
  }

  private static Opened reader() {
    Claim claim = new Claim("reader", new UUID(0, 0), 0, 0);
    return new Opened(STORED, claim, Epoch.NONE, Instant.EPOCH, LowWater.NONE, false, false);
  }

  private Opened take() {
    Claim claim = new Claim("node", new UUID(0, 1), 1, ++version);
    return (Opened) store.open(Map.of(STORED, Epoch.NONE), claim).getFirst();
  }

  private PartitionLoop opened() {
    Opened opened = take();
    storeOfLoop = aroundStore.apply(refusing());
    PartitionLoop loop =
        new PartitionLoop(3, KEY, storeOfLoop, opened, settings, room, mailbox, context);
    loop.open();
    return loop;
  }

  /// The partition with a thread of its own, opened anew.
  Partition partition() {
    return new Partition(3, KEY, refusing(), take(), settings, room, context);
  }

  private FaultyPartitionStore refusing() {
    return new FaultyPartitionStore(
        store, new OneFault(), item -> item.content().reference().equals(POISON));
  }

  private final class OneFault implements Faults {
    @Override
    public CommitFault commit() {
      duringCommit.run();
      CommitFault fault = nextCommit;
      nextCommit = CommitFault.NONE;
      return fault;
    }

    @Override
    public OpenFault open() {
      return OpenFault.NONE;
    }

    @Override
    public boolean read() {
      duringRead.run();
      return false;
    }
  }

  /// Steps until nothing is under way any more.
  public void settle() {
    do {
      while (!background.isEmpty()) {
        background.removeFirst().run();
      }
      loop.step();
    } while (!background.isEmpty() || loop.nextStep() == Long.MIN_VALUE);
  }

  /// Compares the clocks, as the node's heartbeat does.
  public void heartbeat() {
    nodeClock.follow(context.databaseClocks().read(storeOfLoop));
  }

  public void advance(Duration by) {
    clock.advance(by);
    settle();
  }

  public <R> Submission<R> submit(Command<R> command) {
    Submission<R> submission = new Submission<>(command, clock.micros() + 60_000_000);
    mailbox.offer(submission);
    return submission;
  }

  public <R> Outcome<R> call(Command<R> command) {
    Submission<R> submission = submit(command);
    loop.step();
    return submission.outcome.join();
  }

  public Outcome<Produced> produce(String... payloads) {
    return call(new Produce(items(payloads), clock.micros(), null));
  }

  public static List<NewItem> items(String... payloads) {
    return Arrays.stream(payloads)
        .map(payload -> new NewItem(content(payload, ""), Command.AT_ONCE))
        .toList();
  }

  public static ItemContent content(String payload, String reference) {
    return new ItemContent("kind", reference, "", payload.getBytes(StandardCharsets.UTF_8));
  }

  public static String payload(LeasedItem item) {
    return new String(item.content().payload(), StandardCharsets.UTF_8);
  }

  public Waiter wait(String client, int batch) {
    Waiter waiter = new Waiter(client, batch);
    room.park(waiter);
    return waiter;
  }

  public List<LeasedItem> lease(int batch) {
    return lease(batch, null);
  }

  /// @param timeout the duration of an exact lease, or null for an ordinary lease
  public List<LeasedItem> lease(int batch, @Nullable Duration timeout) {
    Waiter waiter = new Waiter("client" + ++clients, batch, timeout);
    room.park(waiter);
    settle();
    List<LeasedItem> items = items(waiter);
    if (items.isEmpty()) {
      room.leave(waiter, Outcome.Reason.TIMEOUT);
    }
    return items;
  }

  /// Returns the command that gives back the newest stored lease of these items.
  public GiveBack giveBack(List<ItemId> ids) {
    long number = Position.number(ids.getFirst().position());
    StoredLease lease =
        storedLeases().stream()
            .filter(one -> LeaseRecord.decode(one) == null)
            .filter(one -> Arrays.binarySearch(one.positions(), number) >= 0)
            .max(Comparator.comparingLong(StoredLease::id))
            .orElseThrow();
    return new GiveBack(ids, lease.id(), lease.deadline());
  }

  public static List<LeasedItem> items(Waiter waiter) {
    return waiter.answer().getNow(null) instanceof LeaseAnswer.Leased leased
        ? leased.items()
        : List.of();
  }
}
