package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.RemovalCommand.RedriveItem;
import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.loop.Mailbox;
import io.querator.queue.loop.PartitionLoop;
import io.querator.queue.loop.Submission;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.queue.waiting.Waiter;
import io.querator.queue.waiting.WaitingRoom;
import io.querator.storage.Batch;
import io.querator.storage.Claim;
import io.querator.storage.Epoch;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.TransferSender;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;

/// One random history: a queue and its dead queue on one faulty store, both loops stepped by hand,
/// and the [Model] that looks at everything after each step.
final class History {
  private static final PartitionKey SOURCE = new PartitionKey(1);
  private static final PartitionKey DEAD = new PartitionKey(2);
  private static final String DEAD_QUEUE = "dead";

  /// Leads to the same partition as [#DEAD_QUEUE], but always exists.
  private static final String REDRIVE_TARGET = "redriven";

  private static final String NOWHERE = "nowhere";
  private static final String POISON = "poison";
  static final Duration LEASE = Duration.ofSeconds(10);
  static final Duration EXPIRE = Duration.ofSeconds(60);
  static final Duration RETRY_MAX = Duration.ofSeconds(5);
  static final Duration PATIENCE = Duration.ofSeconds(8);
  private static final long DEADLINE_MICROS = 30_000_000;
  private static final int KEYS = 6;

  private final SplittableRandom random;
  private final ManualClock clock = new ManualClock();
  private final MemoryPartitionStore backing = new MemoryPartitionStore(clock);
  private final SwitchedFaults faults;
  private final FaultyPartitionStore store;
  private final ArrayDeque<Runnable> background = new ArrayDeque<>();
  private final LeaseBudget leases = new LeaseBudget(60);
  private final MemoryBudget memory;
  private final PartitionContext context;
  private final Model model;
  private final KeyModel keys = new KeyModel();
  private final List<Call<?>> calls = new ArrayList<>();
  private final Map<Waiter, Long> waiters = new LinkedHashMap<>();
  private QueueSettings settings;
  private PauseHistory pauses = PauseHistory.NONE;

  /// All that the source has been given.
  private final Set<PauseHistory> histories = new HashSet<>();

  private Side source;
  private Side dead;
  private boolean deadQueueExists = true;
  private long version;
  private int payloads;
  private int clients;

  /// After so many items they have priorities: at once, later, or never.
  private final int plainItems;

  private final int upgradeAfter;

  /// Of all items. A long one fills windows, which take some kilobytes whatever their limits.
  private final String reference;

  /// Whether a clear has been answered in the step under way.
  private boolean cleared;

  /// The deliveries that their workers have ended for certain.
  private final Set<ItemId> ended = new HashSet<>();

  /// What the last worker calls have done, so that they can be sent again.
  private final List<Runnable> sent = new ArrayList<>();

  /// A command under way, and what its outcome tells the model.
  private record Call<R>(Submission<R> submission, Told<R> told) {}

  private interface Told<R> {
    /// @param outcome unknown if the loop died with the command
    void outcome(Outcome<R> outcome);
  }

  /// A partition, its room, and its loop of the moment.
  private static final class Side {
    private final PartitionKey key;
    private final WaitingRoom room;
    private Mailbox mailbox;
    private PartitionLoop loop;

    private Side(PartitionKey key, WaitingRoom room, Mailbox mailbox, PartitionLoop loop) {
      this.key = key;
      this.room = room;
      this.mailbox = mailbox;
      this.loop = loop;
    }
  }

  /// Faults that can be turned off.
  private static final class SwitchedFaults implements Faults {
    private final Faults faults;
    private boolean on = true;

    /// Whether something may have been written that nobody was told of.
    private boolean uncertain;

    /// Runs while a turn is being written.
    private Runnable duringCommit = () -> {};

    private SwitchedFaults(Faults faults) {
      this.faults = faults;
    }

    @Override
    public CommitFault commit() {
      duringCommit.run();
      CommitFault fault = on ? faults.commit() : CommitFault.NONE;
      uncertain |=
          fault == CommitFault.UNAVAILABLE_COMMITTED
              || fault == CommitFault.UNAVAILABLE_LATE
              || fault == CommitFault.FENCED_COMMITTED;
      return fault;
    }

    @Override
    public OpenFault open() {
      return on ? faults.open() : OpenFault.NONE;
    }

    @Override
    public boolean read() {
      return on && faults.read();
    }
  }

  /// A history in which dead and redriven items travel with the protocol of 0.2.0.
  History(long seed) {
    this(seed, Integer.MAX_VALUE);
  }

  /// @param upgradeAfter how many items are produced before numbered batches can be used
  History(long seed, int upgradeAfter) {
    this.upgradeAfter = upgradeAfter;
    random = new SplittableRandom(seed);
    plainItems = List.of(0, random.nextInt(200), Integer.MAX_VALUE).get(random.nextInt(3));
    reference = random.nextInt(4) == 0 ? "x".repeat(3_000) : "";
    double rate = random.nextInt(3) == 0 ? 0 : random.nextDouble(0.15);
    faults = new SwitchedFaults(Faults.seeded(random.split(), rate));
    store = new FaultyPartitionStore(backing, faults, this::refuses);
    int window = random.nextInt(2, 40);
    PartitionLimits limits =
        new PartitionLimits(
            random.nextInt(3) == 0 ? random.nextInt(5, 40) : 5_000,
            LoopHarness.MIB,
            10_000,
            LoopHarness.MIB,
            window,
            random.nextInt(2) == 0 ? LoopHarness.MIB : new ByteSize(2_000),
            random.nextInt(1, 20),
            LoopHarness.MIB,
            random.nextInt(1, 20),
            random.nextInt(3) == 0 ? new ByteSize(500) : LoopHarness.MIB,
            random.nextInt(1, 20),
            random.nextInt(1, 8));
    memory = new MemoryBudget(random.nextInt(2) == 0 ? 20_000 : 1 << 20);
    context =
        new PartitionContext(
            clock,
            new DatabaseClocks(new NodeClock(clock), Duration.ZERO),
            limits,
            leases,
            memory,
            background::add,
            new Targets(),
            new LossObserver(() -> {
              throw new AssertionError("a loss was reported, but the store loses nothing");
            }),
            random.split());
    settings = settings();
    backing.create(SOURCE);
    backing.create(DEAD);
    source = side(SOURCE);
    dead = side(DEAD);
    model = new Model(backing, clock, SOURCE, settings, this::latestExpiry);
    listen(source);
    listen(dead);
    faults.duringCommit = this::whileATurnIsWritten;
  }

  private boolean refuses(StoredItem item) {
    boolean poison = item.content().reference().equals(POISON);
    if (poison) {
      model.turnRefused();
    }
    return poison;
  }

  private QueueSettings settings() {
    int maxAttempts = random.nextInt(4);
    String deadQueue = random.nextInt(4) == 0 ? "" : DEAD_QUEUE;
    RetryRule retries =
        new RetryRule(
            Duration.ofSeconds(random.nextInt(3)), RETRY_MAX, 1.5, random.nextInt(3) == 0);
    boolean paused = faults.on && random.nextInt(8) == 0;
    Pause pause = new Pause(paused, false, "");
    QueueDefinition definition =
        new QueueDefinition(deadQueue, "", LEASE, EXPIRE, maxAttempts, 1, retries, pause);
    pauses = pauses.follow(definition, clock.micros());
    histories.add(pauses);
    return new QueueSettings(
        "source",
        LEASE,
        EXPIRE,
        maxAttempts,
        deadQueue,
        retries,
        paused,
        new Flow(PATIENCE),
        pauses,
        LimitScope.ALONE,
        false,
        KeepRule.NONE,
        "",
        false,
        false,
        deadQueue.isEmpty(),
        false);
  }

  private long latestExpiry(ItemHead head) {
    return histories.stream().mapToLong(one -> one.expiry(head, "")).max().orElseThrow();
  }

  private Side side(PartitionKey key) {
    WaitingRoom room = new WaitingRoom(100);
    Mailbox mailbox = new Mailbox(context.limits());
    return new Side(key, room, mailbox, opened(key, room, mailbox));
  }

  private void open(Side side) {
    side.mailbox = new Mailbox(context.limits());
    side.loop = opened(side.key, side.room, side.mailbox);
    listen(side);
  }

  private void listen(Side side) {
    side.loop.listen(
        new CommitListener() {
          @Override
          public void committed(Batch batch) {
            model.leasesWritten(side.key, batch.leases());
          }

          @Override
          public void lost() {}
        });
  }

  private PartitionLoop opened(PartitionKey key, WaitingRoom room, Mailbox mailbox) {
    Claim claim = new Claim("node", new UUID(0, 1), 1, ++version);
    Opened opened = (Opened) backing.open(Map.of(key, Epoch.NONE), claim).getFirst();
    QueueSettings own =
        key.equals(SOURCE) ? settings : new QueueSettings(LEASE, Duration.ofDays(1), 0, "");
    PartitionLoop loop = new PartitionLoop(0, key, store, opened, own, room, mailbox, context);
    loop.open();
    return loop;
  }

  // Running

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      act();
      if (random.nextInt(3) > 0) {
        step(source);
      }
      if (random.nextInt(3) == 0) {
        step(dead);
      }
      if (random.nextInt(2) == 0) {
        background();
      }
    }
    drain();
  }

  private void step(Side side) {
    if (side.loop.isClosed()) {
      open(side);
    } else {
      side.loop.step();
    }
    settle();
    observe(side);
    assertThat(memory.usedBytes()).as("window bytes").isNotNegative();
  }

  private void observe(Side side) {
    if (side == source) {
      settings = side.loop.settings();
      model.configured(settings);
    }
    LowWater lowWater = side.loop.lowWater();
    if (faults.uncertain) {
      model.uncertain();
      faults.uncertain = false;
    }
    if (lowWater != null) {
      model.observe(side.key, side.loop.stats(), lowWater);
    }
  }

  private void background() {
    Runnable work = background.poll();
    if (work != null) {
      work.run();
    }
  }

  /// Tells the model every outcome that is there.
  private void settle() {
    calls.removeIf(this::settled);
    waiters.keySet().removeIf(this::answered);
    model.stepTold();
    if (cleared) {
      // those too that have become known since, perhaps by a lease of the same step
      model.touchAll();
      cleared = false;
    }
  }

  private <R> boolean settled(Call<R> call) {
    Outcome<R> outcome = call.submission.outcome.getNow(null);
    if (outcome == null) {
      boolean late = call.submission.deadline <= clock.micros();
      assertThat(late && !call.submission.withdraw())
          .as("what a turn took is answered when it ends")
          .isFalse();
      if (late) {
        call.told.outcome(new Outcome.NotExecuted<>(Outcome.Reason.TIMEOUT));
      }
      return late;
    }
    call.told.outcome(outcome);
    return true;
  }

  private boolean answered(Waiter waiter) {
    LeaseAnswer answer = waiter.answer().getNow(null);
    if (answer instanceof LeaseAnswer.Leased leased) {
      assertThat(leased.items()).hasSizeBetween(1, waiter.batchSize);
      if (faults.on && random.nextInt(8) == 0) {
        decline(GiveBack.of(leased));
      } else {
        model.leased(leased.items());
      }
    }
    return answer != null;
  }

  /// The client was told by another node, and had gone.
  private void decline(GiveBack lease) {
    faults.uncertain = true;
    submit(lease.ids().getFirst().partition().equals(SOURCE) ? source : dead, lease, _ -> {});
  }

  /// Clients go while their leases are written.
  private void whileATurnIsWritten() {
    clock.advance(Duration.ofNanos(1_000));
    for (Waiter waiter : waiters.keySet()) {
      if (faults.on && random.nextInt(8) == 0) {
        faults.uncertain = true;
        source.room.abandon(waiter);
      }
    }
  }

  /// Ends the history: no more faults, everything comes out.
  private void drain() {
    faults.on = false;
    deadQueueExists = true;
    settings = settings();
    submit(source, new ControlCommand.Configure(settings), _ -> {});
    long began = clock.micros();
    for (int round = 0; round < 1_000; round++) {
      // less than a lease, so that what is completed is held
      clock.advance(Duration.ofMillis(4_400));
      submit(source, new TransferCommand.WakeDead(), _ -> {});
      if (source.loop.settings().paused()) {
        // The partition was failing, and refused the change.
        submit(source, new ControlCommand.Configure(settings()), _ -> {});
      }
      for (Side side : List.of(source, dead)) {
        for (LeasedItem item : model.held(side.key)) {
          complete(side, List.of(item.id()));
        }
        if (side.room.size() == 0) {
          lease(side, 50);
        }
        // small turns would never catch up with a complete for each item in each round
        do {
          step(side);
        } while (side.mailbox.depth() > 0);
      }
      while (!background.isEmpty()) {
        background();
      }
      boolean allExpired = clock.micros() - began > EXPIRE.toNanos() / 1_000;
      if (allExpired && model.rows().isEmpty(SOURCE) && model.rows().isEmpty(DEAD)) {
        break;
      }
    }
    assertThat(model.rows().isEmpty(SOURCE)).as("the source is empty: " + model).isTrue();
    assertThat(model.rows().isEmpty(DEAD)).as("the dead queue is empty: " + model).isTrue();
    for (Side side : List.of(source, dead)) {
      PartitionStats stats = side.loop.stats();
      assertThat(stats.exact()).as("exact in the end").isTrue();
      assertThat(stats.total()).isZero();
      assertThat(model.rows().strayReleases(side.key))
          .as("releases of items that are gone")
          .isEmpty();
    }
    // The filters of idempotency keys hold memory until those keys have expired.
    clock.advance(Duration.ofMinutes(20));
    // A refill holds memory until the loop has seen its result, and each priority may need one.
    for (int round = 0; round < 20 && memory.usedBytes() > 0; round++) {
      step(source);
      step(dead);
      while (!background.isEmpty()) {
        background();
      }
    }
    assertThat(leases.used()).as("places in the lease budget").isZero();
    assertThat(memory.usedBytes()).as("bytes in the window budget").isZero();
  }

  // Acting

  private void act() {
    switch (random.nextInt(31)) {
      case 0, 1, 2, 3 -> produce(random.nextInt(1, 12), false);
      case 4 -> produce(1, random.nextInt(3) == 0);
      case 5, 6 -> produceKeyed();
      case 7, 8, 9 -> lease(source, random.nextInt(1, 10));
      case 10, 11 -> completeSome();
      case 12, 13 -> retrySome();
      case 14 -> clearSome();
      case 15 -> importSome();
      case 16 -> deleteSome();
      case 17 -> clock.advance(Duration.ofMillis(random.nextInt(1, 500)));
      case 18 -> clock.advance(Duration.ofMillis(random.nextInt(1, 15_000)));
      case 19 -> restartOrReload();
      case 20 -> configure();
      case 21, 22 -> extendSome();
      case 23 -> releaseSome();
      case 24, 25 -> nextSome();
      case 26, 27 -> redriveSome();
      case 28, 29 -> resend();
      default -> leaveOrAbandon();
    }
  }

  private void send(Runnable workerCall) {
    sent.add(workerCall);
    workerCall.run();
  }

  private void resend() {
    if (!sent.isEmpty()) {
      sent.get(random.nextInt(Math.max(0, sent.size() - 10), sent.size())).run();
    }
  }

  private <R> void submit(Side side, Command<R> command, Told<R> told) {
    Submission<R> submission = new Submission<>(command, clock.micros() + DEADLINE_MICROS);
    if (!side.loop.isClosed() && side.mailbox.offer(submission)) {
      calls.add(new Call<>(submission, told));
    } else {
      told.outcome(new Outcome.NotExecuted<>(Outcome.Reason.OVERLOADED));
    }
  }

  private ItemContent content(String payload, boolean poison) {
    byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
    return new ItemContent("kind", poison ? POISON : reference, "", bytes)
        .with(ItemExtra.NONE.withPriority(Rows.priority(payload)));
  }

  private String payload() {
    int priority = payloads < plainItems ? Subqueue.PRIORITY_NORMAL : random.nextInt(1, 6);
    return "p" + ++payloads + "/" + priority;
  }

  private void produce(int count, boolean poison) {
    List<NewItem> items = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      names.add(payload());
      long at =
          random.nextInt(4) == 0
              ? clock.micros() + random.nextLong(1, 20_000_000)
              : Command.AT_ONCE;
      items.add(new NewItem(content(names.getLast(), poison), at));
    }
    submit(
        source,
        new AddCommand.Produce(items, clock.micros(), null),
        outcome -> {
          if (outcome instanceof Outcome.Refused<Produced>) {
            assertThat(poison).as("only poison is refused").isTrue();
          }
          told(outcome, new Event.Added(SOURCE, names));
        });
  }

  private void produceKeyed() {
    String key = "key" + random.nextInt(KEYS);
    boolean otherBody = random.nextInt(5) == 0;
    String name = payload();
    KeyHash request = KeyHash.of('r', otherBody ? "other" : "same");
    submit(
        source,
        new AddCommand.Produce(
            List.of(new NewItem(content(name, false), Command.AT_ONCE)),
            clock.micros(),
            new RequestKey(KeyHash.of('i', key), request)),
        outcome -> {
          if (outcome instanceof Outcome.Done<Produced>(Produced produced)) {
            keys.answered(key, request, produced, clock.micros());
            if (produced.result() == Produced.Result.ADDED) {
              model.event(new Event.Added(SOURCE, List.of(name)), false);
            }
          } else if (outcome instanceof Outcome.Unknown) {
            keys.unknown(key, request, clock.micros());
            model.event(new Event.Added(SOURCE, List.of(name)), true);
          }
        });
  }

  private void lease(Side side, int batch) {
    Waiter waiter = new Waiter("client" + ++clients, batch);
    assertThat(side.room.park(waiter)).isEqualTo(WaitingRoom.Parked.WAITING);
    waiters.put(waiter, clock.micros());
    side.mailbox.signal();
  }

  private void complete(Side side, List<ItemId> ids) {
    boolean partial = random.nextBoolean();
    Lost lost = new Lost(ids);
    submit(
        side,
        new LeaseCommand.Complete(ids, partial),
        outcome -> lost.told(outcome, partial, names -> new Event.Completed(side.key, names)));
  }

  /// What a command that names leased items may answer.
  private final class Lost {
    private final List<ItemId> ids;
    private final List<Boolean> live;
    private final List<ItemId> superseded;
    private final Map<String, Integer> touches;

    /// @param ids of a command that ends their leases
    private Lost(List<ItemId> ids) {
      this.ids = ids;
      live = ids.stream().map(model::isLive).toList();
      superseded = ids.stream().filter(model::isSuperseded).toList();
      touches = model.touch(model.names(ids));
    }

    /// @param partial whether it ends the leases of the others if some are lost
    private void told(
        Outcome<List<ItemId>> outcome, boolean partial, Function<List<String>, Event> event) {
      if (outcome instanceof Outcome.Done<List<ItemId>>(List<ItemId> lost)) {
        for (int i = 0; i < ids.size(); i++) {
          boolean isLost = lost.contains(ids.get(i));
          assertThat(isLost && live.get(i) && model.isStillLive(ids.get(i), touches))
              .as("a live lease is not cut off: " + ids.get(i))
              .isFalse();
        }
        if (lost.isEmpty() || partial) {
          List<ItemId> done = ids.stream().filter(id -> !lost.contains(id)).toList();
          Event happened = event.apply(model.names(done));
          assertThat(done).as("ended before " + happened).noneMatch(ended::contains);
          if (!(happened instanceof Event.Completed)) {
            assertThat(done).as("former holders in " + happened).noneMatch(superseded::contains);
          }
          ended.addAll(done);
          model.event(happened, false);
        }
      } else if (outcome instanceof Outcome.Unknown) {
        model.event(event.apply(model.names(ids)), true);
      }
    }
  }

  private void completeSome() {
    List<ItemId> ids = pick(5);
    if (!ids.isEmpty()) {
      send(() -> complete(source, ids));
    }
  }

  private List<ItemId> pick(int max) {
    List<ItemId> known = model.knownIds(SOURCE);
    List<ItemId> picked = new ArrayList<>();
    for (int i = 0; i < random.nextInt(1, max + 1) && !known.isEmpty(); i++) {
      picked.add(known.get(random.nextInt(known.size())));
    }
    return picked;
  }

  private void retrySome() {
    boolean byQueue = random.nextBoolean();
    boolean partial = random.nextBoolean();
    List<ItemId> ids = pick(4);
    send(() -> retry(ids, byQueue, partial));
  }

  private void retry(List<ItemId> ids, boolean byQueue, boolean partial) {
    Lost lost = new Lost(ids);
    submit(
        source,
        new LeaseCommand.Retry(retries(ids, byQueue), partial),
        outcome -> lost.told(outcome, partial, names -> new Event.Retried(SOURCE, names, byQueue)));
  }

  private List<RetryItem> retries(List<ItemId> ids, boolean byQueue) {
    return ids.stream().map(id -> byQueue ? byQueue(id) : retry(id)).toList();
  }

  private static RetryItem byQueue(ItemId id) {
    return new RetryItem(id, RetryItem.BY_QUEUE, false);
  }

  private RetryItem retry(ItemId id) {
    boolean later = random.nextInt(3) == 0;
    long at = later ? clock.micros() + random.nextLong(20_000_000) : Command.AT_ONCE;
    return new RetryItem(id, at, random.nextInt(4) == 0);
  }

  private void releaseSome() {
    boolean delayed = random.nextInt(3) == 0;
    List<ItemId> ids = pick(4);
    send(() -> release(ids, delayed));
  }

  private void release(List<ItemId> ids, boolean delayed) {
    Lost lost = new Lost(ids);
    submit(
        source,
        new LeaseCommand.Release(ids, delayed ? random.nextLong(1, 20_000_000) : 0),
        outcome -> lost.told(outcome, true, names -> new Event.Released(SOURCE, names, delayed)));
  }

  private void extendSome() {
    List<ItemId> ids = pick(5);
    send(() -> extend(ids));
  }

  private void extend(List<ItemId> ids) {
    List<ItemId> over =
        ids.stream().filter(id -> ended.contains(id) || model.isSuperseded(id)).toList();
    List<Boolean> live = ids.stream().map(model::isLive).toList();
    Map<String, Integer> touches = model.touches(model.names(ids));
    submit(
        source,
        new LeaseCommand.Extend(ids, random.nextInt(3) == 0 ? 0 : random.nextLong(1, 70_000_000)),
        outcome -> {
          if (outcome instanceof Outcome.Done<List<Extended>>(List<Extended> answers)) {
            List<Boolean> held = new ArrayList<>();
            for (int i = 0; i < ids.size(); i++) {
              held.add(live.get(i) && model.isStillLive(ids.get(i), touches));
            }
            assertThat(answers).extracting(Extended::id).isEqualTo(ids);
            assertThat(answers)
                .as("extensions by former holders")
                .allMatch(answer -> answer.isLost() || !over.contains(answer.id()));
            model.extended(answers, held);
          }
        });
  }

  private void nextSome() {
    List<ItemId> ids = pick(4).stream().distinct().toList();
    List<ItemId> completed = ids.subList(0, random.nextInt(ids.size() + 1));
    List<ItemId> failed = ids.subList(completed.size(), ids.size());
    send(() -> next(completed, failed));
  }

  private void next(List<ItemId> completed, List<ItemId> failed) {
    Lost lostCompleted = new Lost(completed);
    Lost lostFailed = new Lost(failed);
    Waiter waiter = new Waiter("client" + ++clients, random.nextInt(1, 10));
    assertThat(source.room.admit(waiter)).isEqualTo(WaitingRoom.Parked.WAITING);
    waiters.put(waiter, clock.micros());
    submit(
        source,
        new LeaseCommand.Next(completed, retries(failed, true), waiter),
        outcome -> {
          lostCompleted.told(outcome, true, names -> new Event.Completed(SOURCE, names));
          lostFailed.told(outcome, true, names -> new Event.Retried(SOURCE, names, true));
          if (!(outcome instanceof Outcome.Done)) {
            source.room.abandon(waiter);
          }
        });
  }

  private void clearSome() {
    if (random.nextInt(3) > 0) {
      return;
    }
    boolean ready = random.nextBoolean();
    model.touchAll();
    RemovalCommand.Clear clear =
        new RemovalCommand.Clear(ready, !ready || random.nextBoolean(), random.nextBoolean());
    submit(
        source,
        clear,
        outcome -> {
          model.touchAll(); // a command behind it may have found nothing
          cleared = true;
          told(outcome, new Event.Cleared(SOURCE, clear));
        });
  }

  private void importSome() {
    List<ImportItem> items = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < random.nextInt(1, 6); i++) {
      names.add(payload());
      String sourceId = random.nextBoolean() ? "" : "source" + random.nextInt(8);
      long lease =
          random.nextInt(3) == 0
              ? clock.micros() + random.nextLong(1, 20_000_000)
              : ImportItem.NOT_GIVEN;
      items.add(
          new ImportItem(
              content(names.getLast(), false),
              sourceId,
              lease,
              ImportItem.NOT_GIVEN,
              random.nextInt(3),
              0));
    }
    submit(
        source,
        new AddCommand.Import(items, clock.micros()),
        outcome -> {
          if (outcome instanceof Outcome.Done<List<Optional<ItemHead>>>(var answers)) {
            assertThat(answers).hasSameSizeAs(items);
            List<String> added = new ArrayList<>();
            for (int i = 0; i < names.size(); i++) {
              if (answers.get(i).isPresent()) {
                added.add(names.get(i));
              } else {
                assertThat(items.get(i).sourceId()).isNotEmpty();
              }
            }
            model.event(new Event.Added(SOURCE, added), false);
          } else if (outcome instanceof Outcome.Unknown) {
            names.forEach(name -> model.event(new Event.Added(SOURCE, List.of(name)), true));
          }
        });
  }

  private void deleteSome() {
    List<ItemId> ids = model.rows().storedIds(SOURCE, random, 3);
    List<String> names = model.names(ids);
    model.touch(names);
    submit(
        source,
        new RemovalCommand.Delete(ids),
        outcome -> {
          if (outcome instanceof Outcome.Done) {
            model.rows().deleted(ids);
          }
          told(outcome, new Event.Deleted(SOURCE, names));
        });
  }

  private void redriveSome() {
    List<ItemId> ids = model.rows().storedIds(SOURCE, random, 4).stream().distinct().toList();
    String to = random.nextInt(4) == 0 ? NOWHERE : REDRIVE_TARGET;
    submit(
        source,
        new RemovalCommand.Redrive(ids.stream().map(id -> new RedriveItem(id, to)).toList()),
        outcome -> told(outcome, new Event.Redriven(SOURCE, model.names(ids))));
  }

  private void told(Outcome<?> outcome, Event event) {
    if (outcome instanceof Outcome.Done) {
      model.event(event, false);
    } else if (outcome instanceof Outcome.Unknown) {
      model.event(event, true);
    }
  }

  private void restartOrReload() {
    switch (random.nextInt(6)) {
      case 0 -> restart(source);
      case 1 -> restart(dead);
      case 2 -> submit(source, new ControlCommand.Reload(), _ -> {});
      default -> {}
    }
  }

  /// The process dies: its loop is gone with all that it had not answered, another one opens the
  /// partition.
  private void restart(Side side) {
    PartitionLoop old = side.loop;
    if (random.nextBoolean()) {
      old.tidyUp();
    }
    old.close(Outcome.Reason.SHUTDOWN);
    settle();
    open(side);
    observe(side);
  }

  private void configure() {
    if (random.nextInt(2) == 0) {
      deadQueueExists = random.nextInt(4) > 0;
      submit(source, new TransferCommand.WakeDead(), _ -> {});
      return;
    }
    submit(source, new ControlCommand.Configure(settings()), _ -> {});
  }

  private void leaveOrAbandon() {
    for (Waiter waiter : List.copyOf(waiters.keySet())) {
      if (random.nextInt(3) == 0) {
        source.room.leave(waiter, Outcome.Reason.TIMEOUT);
      }
    }
  }

  /// Delivers within the same thread: the dead queue's loop is stepped until it answers.
  private final class Targets implements TransferTargets, LegacyTransfers {
    @Override
    public boolean startsBatches() {
      return payloads >= upgradeAfter;
    }

    @Override
    public boolean exists(TransferSender sender) {
      return true;
    }

    @Override
    public Routing route(String queue, List<Transfer> transfers) {
      List<Integer> all = IntStream.range(0, transfers.size()).boxed().toList();
      return isMissing(queue, transfers.stream().map(Transfer::item).toList())
          ? new Routing.NoSuchQueue()
          : new Routing.Found(List.of(new Route(DEAD, all, null)));
    }

    private boolean isMissing(String queue, List<TransferItem> items) {
      if (queue.equals(NOWHERE)) {
        names(items).forEach(model::redrivenNowhere);
      }
      return queue.equals(NOWHERE) || (queue.equals(DEAD_QUEUE) && !deadQueueExists);
    }

    @Override
    public List<Outcome<BatchDecision>> send(List<Offer> offers) {
      return offers.stream().map(offer -> send(offer.command())).toList();
    }

    private Outcome<BatchDecision> send(TransferCommand.Accept command) {
      List<String> names = names(command.transfers().stream().map(Transfer::item).toList());
      model.deliveringDead(names);
      Outcome<BatchDecision> outcome = call(command);
      if (outcome instanceof Outcome.Done<BatchDecision>(var decision) && decision.accepted()) {
        model.deliveredDead(names);
      }
      return outcome;
    }

    private <R> Outcome<R> call(Command<R> command) {
      Submission<R> submission = new Submission<>(command, clock.micros() + DEADLINE_MICROS);
      if (!dead.loop.isClosed() && dead.mailbox.offer(submission)) {
        step(dead);
      }
      submission.withdraw();
      return submission.outcome.getNow(new Outcome.Unknown<>());
    }

    private static List<String> names(List<TransferItem> items) {
      return items.stream().map(item -> Rows.name(item.content())).toList();
    }

    @Override
    public LegacyTransfers legacy() {
      return this;
    }

    @Override
    public void dropped(PartitionKey partition, Map<DropReason, Integer> counts) {}

    @Override
    public Delivery deliver(TransferTarget target, List<TransferItem> items) {
      if (isMissing(target.queue(), items)) {
        return Delivery.NO_SUCH_QUEUE;
      }
      model.deliveringDead(names(items));
      if (call(new TransferCommand.LegacyTakeDead(items)) instanceof Outcome.Done) {
        model.deliveredDead(names(items));
        return Delivery.TAKEN;
      }
      return Delivery.FAILED;
    }

    @Override
    public Outcome<Optional<CronRun.Ended>> runResult(TransferTarget target, TransferItem run) {
      throw new AssertionError("the source has no schedules");
    }

    @Override
    public void forget(TransferTarget target, List<KeyHash> keys) {
      submit(dead, new TransferCommand.LegacyForgetDead(keys), _ -> {});
    }
  }
}
