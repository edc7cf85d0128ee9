package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.ManualClock;
import io.querator.queue.Outcome;
import io.querator.queue.PartitionContext;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.TurnObserver;
import io.querator.queue.checkpoint.CheckpointReader;
import io.querator.queue.loop.Submission;
import io.querator.queue.memory.LeaseBudget;
import io.querator.queue.memory.MemoryBudget;
import io.querator.queue.model.Layout;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.NodeClock;
import io.querator.queue.waiting.Waiter;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Faults;
import io.querator.storage.FaultyPartitionStore;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.memory.MemoryPartitionStore;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.checkpoint.CheckpointRecord.Kind;
import io.querator.storage.state.checkpoint.DiscardRecord;
import io.querator.storage.state.checkpoint.Round;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One random history of jobs that write checkpoints, loop, wait for signals, die and are redriven,
/// on real partition loops. Several calls share a turn. Commits fail, owners are replaced, workers
/// write after they have lost their leases, and jobs are deleted or cleared. Some redrives have
/// `rerun_step`.
final class CheckpointHistory {
  private static final String JOBS = "jobs";
  private static final String DEAD = "dead";
  private static final List<String> SIGNALS = List.of("0", "1", "2");
  private static final Duration LEASE = Duration.ofSeconds(8);
  private static final Duration LONG = Duration.ofDays(300);

  final Map<String, CheckpointLedger> ledgers = new HashMap<>();

  private final SplittableRandom random;
  private final CheckpointDefect defect;
  private final ManualClock clock = new ManualClock();
  private final MemoryPartitionStore truth = new MemoryPartitionStore(clock);
  private final List<Runnable> background = new ArrayList<>();
  private final List<LeasedItem> held = new ArrayList<>();

  /// The calls of the next turn, and the checks of their outcomes.
  private final Map<Submission<?>, Runnable> calls = new LinkedHashMap<>();

  /// The requests with `rerun_step` that reach the partition later, or once more.
  private final List<StepRerun> lateReruns = new ArrayList<>();

  private final SimulatedNetwork network;
  private final SimulatedPartition jobs;
  private final SimulatedPartition dead;
  private final Duration keep;
  private int values;

  CheckpointHistory(long seed, CheckpointDefect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    network = new SimulatedNetwork(random.split(), TransferHistory.Defect.NONE, () -> {});
    network.startsBatches = true;
    network.sendersAreNew = false;
    Faults faults = network.untilReliable(Faults.seeded(random.split(), random.nextDouble(0.03)));
    PartitionStore store =
        new FaultyPartitionStore(
            SimulatedCluster.observed(truth, this::commit), faults, _ -> false);
    var context =
        new PartitionContext(
            clock,
            new DatabaseClocks(new NodeClock(clock), Duration.ZERO),
            LoopHarness.small(100, 100),
            new LeaseBudget(100_000),
            new MemoryBudget(1 << 28),
            background::add,
            network,
            TurnObserver.NONE,
            random.split());
    keep = Duration.ofSeconds(random.nextBoolean() ? 5 : 3_600);
    QueueSettings keeping = settings(JOBS, DEAD).withKeeping(new KeepRule(keep, false, List.of()));
    jobs = new SimulatedPartition(new PartitionKey(1), keeping, truth, store, context);
    dead = new SimulatedPartition(new PartitionKey(2), settings(DEAD, ""), truth, store, context);
    network.define(JOBS, new SimulatedQueue(Layout.FIRST, 1, List.of(jobs)));
    network.define(DEAD, new SimulatedQueue(Layout.FIRST, 1, List.of(dead)));
  }

  private static QueueSettings settings(String queue, String deadQueue) {
    return new QueueSettings(queue, LEASE, LONG, 3, deadQueue, RetryRule.NONE, false, Flow.NONE);
  }

  private CommitResult commit(Batch batch) {
    CommitResult result = truth.commit(List.of(defect.plant(batch))).getFirst();
    if (result instanceof CommitResult.Committed && batch.partition().key().equals(jobs.key)) {
      batch.items().stream()
          .filter(row -> row.head().isUnfinished() && !row.extra().origin().isEmpty())
          .forEach(row -> ledger(origin(row)).redriven());
    }
    return result;
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3 -> lease(2);
        case 4 -> {
          rerunSteps();
          redrive(dead.rows());
        }
        case 5, 6 -> clock.advance(Duration.ofMillis(random.nextInt(2_500)));
        case 7 -> disturb();
        default -> {
          for (int i = random.nextInt(1, 5); i > 0; i--) {
            addCall();
          }
          turn(jobs.anyOwner(random));
        }
      }
      for (int i = random.nextInt(3); i > 0; i--) {
        if (!background.isEmpty()) {
          background.remove(random.nextInt(background.size())).run();
        }
        pick(List.of(jobs, dead)).anyOwner(random).loop.step();
      }
      checkWaits();
    }
    finish();
  }

  private void disturb() {
    switch (random.nextInt(8)) {
      case 0 ->
          jobs.owner()
              .call(new RemovalCommand.Clear(true, random.nextBoolean(), random.nextBoolean()));
      case 1, 2 -> network.deliverLateCopy();
      case 3 -> dead.takeOver();
      default -> jobs.takeOver();
    }
  }

  private void addCall() {
    List<StoredItem> rows = jobs.rows();
    int choice = random.nextInt(40);
    if (rows.isEmpty() || choice < 2) {
      produce();
    } else if (choice == 2) {
      add(new RemovalCommand.Delete(List.of(ItemId.of(jobs.key, pick(rows).head()))), _ -> {});
    } else if (held.isEmpty() || choice < 10) {
      signal(pick(rows), pick(SIGNALS));
    } else {
      work(pick(held));
    }
  }

  private void produce() {
    String group = random.nextInt(3) == 0 ? "group " + random.nextInt(3) : "";
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group));
    var item = new AddCommand.NewItem(LoopHarness.content("job", "").with(extra), Command.AT_ONCE);
    add(new AddCommand.Produce(List.of(item), clock.micros(), null), _ -> {});
  }

  private void signal(StoredItem row, String name) {
    var signal = new CheckpointRecord(Kind.SIGNAL, name, "value " + ++values, 0);
    add(
        new JobCommand.Checkpoints<>(
            new CheckpointRequest.Signal(ItemId.of(jobs.key, row.head()), origin(row), signal)),
        outcome -> ledger(origin(row)).wrote(null, signal, false, outcome));
  }

  /// Unlike a node, this also tries jobs that are not dead.
  private void rerunSteps() {
    List<StepRerun> late = List.copyOf(lateReruns);
    lateReruns.clear();
    late.forEach(this::rerunStep);
    for (StoredItem row : jobs.rows()) {
      List<CheckpointRecord> listed = stored(origin(row));
      StepRerun.plan(
              ItemId.of(jobs.key, row.head()), origin(row), listed, "value " + ++values, random)
          .ifPresent(random.nextInt(4) == 0 ? lateReruns::add : this::rerunStep);
    }
  }

  /// Like a node, this clears the step in one commit, and redrives the dead letter in another.
  private void rerunStep(StepRerun rerun) {
    String origin = rerun.request().origin();
    if (!clearStep(rerun)) {
      return;
    }
    if (random.nextBoolean()) {
      // The node crashes between the commits, and the operator may repeat the request.
      jobs.takeOver();
      dead.takeOver();
      ledger(origin).reruns.add(StepRerun.Event.CRASHED);
      if (random.nextBoolean() || !clearStep(rerun)) {
        lateReruns.add(rerun);
        return;
      }
      ledger(origin).reruns.add(StepRerun.Event.REPEATED);
    }
    redrive(dead.rows().stream().filter(row -> origin(row).equals(origin)).toList());
  }

  private boolean clearStep(StepRerun rerun) {
    String origin = rerun.request().origin();
    List<StoredItem> rows = rowsOf(origin);
    List<CheckpointRecord> before = hasProgress(rows) ? stored(origin) : List.of();
    Outcome<Boolean> outcome =
        jobs.anyOwner(random).call(new JobCommand.Checkpoints<>(rerun.request()));
    rerun.checkOutcome(rows, outcome).ifPresent(ledger(origin).reruns::add);
    // Checkpoints expire with the kept row, even if the dead letter is still in the outbox.
    if (hasProgress(rows) && hasProgress(rowsOf(origin))) {
      rerun.checkRecords(before, stored(origin), outcome);
    }
    ledger(origin).cleared(rerun.request(), outcome);
    return outcome.equals(StepRerun.CLEARED);
  }

  private static boolean hasProgress(List<StoredItem> rows) {
    return rows.stream().anyMatch(row -> row.head().isKept() || row.head().isUnfinished());
  }

  private List<StoredItem> rowsOf(String origin) {
    return jobs.rows().stream().filter(row -> origin(row).equals(origin)).toList();
  }

  /// Like a node, this resumes the jobs whose dead letters say that they had checkpoints.
  private void redrive(List<StoredItem> letters) {
    List<RemovalCommand.RedriveItem> items = new ArrayList<>();
    for (StoredItem row : letters) {
      boolean resumes = row.extra().chain().hadCheckpoints() && !ledger(origin(row)).restarts;
      items.add(
          new RemovalCommand.RedriveItem(
              ItemId.of(dead.key, row.head()),
              new TransferTarget(JOBS, 0, resumes ? "redrive" : "").toString()));
    }
    dead.owner().call(new RemovalCommand.Redrive(items));
  }

  // What workers do

  private void lease(int batch) {
    SimulatedPartition.Owner owner = jobs.owner();
    Waiter waiter = new Waiter("worker", batch);
    owner.room.park(waiter);
    owner.loop.step();
    owner.room.leave(waiter, Outcome.Reason.TIMEOUT);
    for (LeasedItem item : LoopHarness.items(waiter)) {
      held.add(item);
      ledger(origin(item))
          .leased(item, item.extra().chain().hadCheckpoints() ? stored(origin(item)) : List.of());
    }
  }

  private List<CheckpointRecord> stored(String origin) {
    List<StateEntry> found = truth.state(jobs.reader(), Set.of(CheckpointIndex.key(origin)));
    if (found.isEmpty()) {
      return List.of();
    }
    CheckpointIndex index = CheckpointIndex.decode(found.getFirst());
    var reader = new CheckpointReader(truth, jobs.reader());
    List<CheckpointRecord> all =
        reader
            .page(index, index.first(), index.end())
            .flatMap(reader::withValues)
            .orElseThrow(() -> new AssertionError("every listed checkpoint exists"));
    for (Kind kind : List.of(Kind.STEP, Kind.SIGNAL)) {
      int[] sizes =
          all.stream()
              .filter(one -> (one.kind() == Kind.SIGNAL) == kind.isSignal())
              .mapToInt(CheckpointRecord::valueBytes)
              .toArray();
      assertThat(index.usage().count(kind)).as("the totals are exact").isEqualTo(sizes.length);
      assertThat(index.usage().bytes(kind))
          .as("the totals are exact")
          .isEqualTo(IntStream.of(sizes).sum());
    }
    return all;
  }

  private void work(LeasedItem item) {
    switch (random.nextInt(22)) {
      case 0 -> end(item, new LeaseCommand.Complete(List.of(item.id())));
      case 1, 2, 3 ->
          end(
              item,
              new LeaseCommand.Retry(
                  List.of(
                      new LeaseCommand.RetryItem(
                          item.id(), Command.AT_ONCE, random.nextBoolean(), "failed"))));
      case 4, 5, 6 -> {
        long timeout = random.nextBoolean() ? Micros.of(LONG) : 2_000_000;
        List<String> until = SIGNALS.subList(0, random.nextInt(1, 3));
        end(
            item,
            new LeaseCommand.Split(
                item.id(), new SplitRequest(List.of(), "", timeout, false, "", until, false)));
      }
      case 7 -> {
        end(item, new LeaseCommand.Release(List.of(item.id()), 0));
        if (!ledger(origin(item)).hasCheckpoints()) {
          held.remove(item); // Such a job keeps its id, so the node cannot tell its workers apart.
        }
      }
      case 8 -> write(item, Kind.TIMED_OUT_SIGNAL, pick(SIGNALS), false);
      case 9 -> write(item, Kind.STEP, "cursor", true);
      case 10 -> random.ints(20, 0, 40).forEach(name -> write(item, Kind.STEP, "" + name, false));
      case 11, 12, 13, 14, 15, 16 -> runRounds(item, pick(List.of("poll", "poll", "chat")));
      default ->
          write(item, pick(List.of(Kind.STEP, Kind.REJECTED_STEP)), "" + random.nextInt(5), false);
    }
  }

  /// Runs a few rounds within one turn. Some workers are a round behind or ahead.
  private void runRounds(LeasedItem item, String loop) {
    int first = Math.max(1, ledger(origin(item)).round(loop) + pick(List.of(-1, 0, 0, 1, 1, 2)));
    int end = first + random.nextInt(1, 4);
    for (int round = first; round < end; round++) {
      write(
          item,
          checkpoint(Kind.STEP, loop).with(new Round("", round, random.nextInt(25) == 0)),
          false);
      for (int step = pick(List.of(0, 1, 2, 3, 4, 18)); step > 0; step--) {
        write(
            item,
            checkpoint(step == 3 ? Kind.REJECTED_STEP : Kind.STEP, "" + step)
                .with(new Round(loop, round, false)),
            step == 1);
      }
    }
  }

  private CheckpointRecord checkpoint(Kind kind, String name) {
    int padding = random.nextInt(30) == 0 ? CheckpointRecord.INLINE_BYTES_MAX : 0;
    return new CheckpointRecord(kind, name, "value " + ++values + " ".repeat(padding), 0);
  }

  private void write(LeasedItem item, Kind kind, String name, boolean replace) {
    write(item, checkpoint(kind, name), replace);
  }

  private void write(LeasedItem item, CheckpointRecord checkpoint, boolean replace) {
    add(
        new JobCommand.Checkpoints<>(new CheckpointRequest.Write(item.id(), checkpoint, replace)),
        outcome -> ledger(origin(item)).wrote(item, checkpoint, replace, outcome));
  }

  /// Ends a lease. Some workers keep sending calls afterwards.
  private void end(LeasedItem item, Command<?> command) {
    if (random.nextInt(4) > 0) {
      held.remove(item);
    }
    add(
        command,
        outcome -> {
          if (outcome instanceof Outcome.Done<?>(var value)
              && List.of(true, List.of()).contains(value)) {
            ledger(origin(item)).holder = null;
          }
        });
  }

  private <R> void add(Command<R> command, Consumer<Outcome<R>> check) {
    Submission<R> submission = new Submission<>(command, Long.MAX_VALUE);
    calls.put(submission, () -> check.accept(submission.outcome.resultNow()));
  }

  private void turn(SimulatedPartition.Owner owner) {
    calls.keySet().forEach(owner.mailbox::offer);
    owner.loop.step();
    calls.values().forEach(Runnable::run);
    calls.clear();
  }

  // Checks of the stored rows

  private void checkWaits() {
    for (StoredItem row : jobs.rows()) {
      ItemChain.Wait wait =
          row.head().isScheduled() ? row.extra().chain().waitAt(row.position()) : null;
      if (wait != null) {
        assertThat(wait.signals())
            .as("no signal is lost")
            .noneMatch(ledger(origin(row))::hasSignal);
      }
    }
  }

  /// Ends all faults, and sends the signal that ends every wait, long before the waits time out.
  private void finish() {
    network.reliable = true;
    settle(
        () ->
            Stream.concat(
                    jobs.rows().stream().filter(row -> !row.head().isKept()),
                    dead.rows().stream().filter(row -> !row.head().isQueued()))
                .map(StoredItem::head)
                .toList(),
        "no signal is lost");
    clock.advance(keep);
    settle(
        () ->
            Stream.concat(
                    Stream.of(StateKind.values())
                        .filter(StateKind::isCheckpoint)
                        .flatMap(kind -> jobs.state(kind).stream())
                        .map(StateEntry::key),
                    jobs.keys().stream().filter(DiscardRecord::is))
                .toList(),
        "no checkpoint outlives its job");
  }

  private void settle(Supplier<List<?>> mustGo, String promise) {
    for (int round = 0; round < 200 && (round < 5 || !mustGo.get().isEmpty()); round++) {
      while (!background.isEmpty()) {
        background.removeFirst().run();
      }
      dead.owner().loop.step();
      lease(100);
      held.forEach(item -> add(new LeaseCommand.Complete(List.of(item.id())), _ -> {}));
      held.clear();
      jobs.rows().stream()
          .filter(row -> row.head().isUnfinished())
          .forEach(row -> signal(row, SIGNALS.getFirst()));
      turn(jobs.owner());
      clock.advance(Duration.ofSeconds(3));
    }
    assertThat(mustGo.get()).as(promise).isEmpty();
  }

  private CheckpointLedger ledger(String origin) {
    return ledgers.computeIfAbsent(origin, _ -> new CheckpointLedger(random.nextInt(3) == 0));
  }

  private String origin(StoredItem row) {
    return origin(row.extra(), ItemId.of(jobs.key, row.head()));
  }

  private static String origin(LeasedItem item) {
    return origin(item.extra(), item.id());
  }

  private static String origin(ItemExtra extra, ItemId id) {
    return extra.origin().isEmpty() ? id.toString() : extra.origin();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
