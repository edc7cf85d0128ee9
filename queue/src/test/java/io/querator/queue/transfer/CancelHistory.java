package io.querator.queue.transfer;

import io.querator.queue.AddCommand;
import io.querator.queue.CancelResult;
import io.querator.queue.Command;
import io.querator.queue.Completion;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Micros;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.JobRuns;
import io.querator.storage.item.Move;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.CancelledJobRecord;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One random history in a [SimulatedCluster] that mixes cancels with retries, expiry, groups,
/// nested splits, redrives, pauses, added partitions and failovers.
final class CancelHistory {
  static final String DEAD = "dead";
  static final String COPIES = "copies";
  private static final String KEEPING = "keeping";
  private static final String PLAIN = "plain";
  private static final String TOPIC = "topic";
  private static final List<String> TARGETS =
      List.of(KEEPING, KEEPING, KEEPING, PLAIN, PLAIN, TOPIC);
  private static final Duration LEASE = Duration.ofSeconds(8);
  private static final Duration LONG = Duration.ofDays(300);
  private static final int DEPTH_MAX = 4;

  private record Held(SimulatedPartition partition, LeasedItem item) {
    String job() {
      return LoopHarness.payload(item);
    }

    List<String> group() {
      return List.of(partition.settings.queue(), item.extra().flow().group());
    }
  }

  private record Cancelled(SimulatedPartition partition, String job, String origin) {}

  final CancelLedger ledger = new CancelLedger();
  private final SplittableRandom random;
  private final CancelDefect defect;
  private final SimulatedCluster cluster;
  private final List<Held> held = new ArrayList<>();
  private final List<Cancelled> onTheirWay = new ArrayList<>();
  private int names;

  CancelHistory(long seed, CancelDefect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    cluster = new SimulatedCluster(random, TransferHistory.Defect.NONE, this::commit);
    Duration expire = random.nextBoolean() ? LONG : Duration.ofSeconds(12);
    create(DEAD, LONG, KeepRule.NONE);
    // A copy has the name of its original, so it must not expire while the history runs.
    create(COPIES, LONG.multipliedBy(3), KeepRule.NONE);
    create(PLAIN, expire, KeepRule.NONE);
    List<Subscription> subscriptions =
        List.of(
            new Subscription(
                1, COPIES, COPIES, cluster.anchor(COPIES).bits(), List.of(), null, null, false));
    create(KEEPING, expire, new KeepRule(Duration.ofHours(1), false, subscriptions));
    create(TOPIC, LONG, new KeepRule(Duration.ofHours(1), true, subscriptions));
  }

  private void create(String name, Duration expire, KeepRule keeping) {
    cluster.create(
        new QueueSettings(
                name,
                LEASE,
                expire,
                3,
                name.equals(DEAD) ? "" : DEAD,
                RetryRule.NONE,
                false,
                Flow.NONE)
            .withKeeping(keeping));
  }

  private CommitResult commit(Batch batch) {
    CommitResult result = cluster.truth.commit(List.of(defect.applyTo(batch))).getFirst();
    if (result instanceof CommitResult.Committed) {
      batch.items().forEach(row -> ledger.inserted(cluster.queueOf(batch.partition().key()), row));
      long[] moved = batch.moves().stream().mapToLong(Move::to).sorted().toArray();
      cluster.truth.items(batch.partition(), moved).forEach(ledger::moved);
    }
    return result;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<SimulatedPartition> senders() {
    return cluster.partitions(KEEPING, PLAIN, TOPIC, DEAD);
  }

  void step() {
    SimulatedPartition partition = pick(cluster.partitions(KEEPING, PLAIN));
    switch (random.nextInt(30)) {
      case 0 ->
          partition
              .owner()
              .call(
                  new AddCommand.Produce(
                      List.of(newItem(""), newItem("")), cluster.clock.micros(), null));
      case 1, 2, 3, 4, 5, 6, 7 -> lease(partition, 2);
      case 8, 9, 10, 11, 12, 13, 14, 15 -> work();
      case 16, 17, 18 -> cancel(partition);
      case 19 -> cluster.network.deliverLateCopy();
      case 20, 21, 22 -> cluster.clock.advance(Duration.ofMillis(random.nextInt(2_000)));
      case 23 -> cluster.replaceOwner(pick(senders()));
      case 24 -> redrive(1);
      case 25 -> changeQueue(partition.settings.queue());
      default -> {
        cancelPartsOfDeadJobs();
        cluster.stepAll(senders());
      }
    }
    noteArrivals();
    cluster.stepSome(senders());
    noteArrivals();
  }

  private void changeQueue(String name) {
    switch (random.nextInt(5)) {
      case 0, 1 -> cluster.repartition(name, random.nextInt(1, 4));
      case 2 -> cluster.network.paused.add(name);
      default -> cluster.network.paused.clear();
    }
  }

  // What operators do

  private void cancel(SimulatedPartition partition) {
    Predicate<StoredItem> wanted =
        switch (random.nextInt(5)) {
          case 0, 1 -> row -> row.head().isUnfinished() && row.extra().chain().split() != null;
          case 2, 3 -> row -> held.stream().anyMatch(one -> one.item().id().names(row.head()));
          default -> row -> row.head().isItem() || row.head().isKept();
        };
    List<StoredItem> rows = partition.rows().stream().filter(wanted).toList();
    if (rows.isEmpty()) {
      return;
    }
    StoredItem row = pick(rows);
    String job = ChainLedger.payload(row.content());
    List<ItemId> ids = List.of(ItemId.of(partition.key, row.head()));
    ledger.requested.add(job);
    if (random.nextInt(4) == 0) {
      work(); // The job may move between the lookup and the command.
    }
    if (partition.anyOwner(random).call(new JobCommand.Cancel(ids, "stop", CancelScope.ALL))
            instanceof Outcome.Done<CancelResult>(var result)
        && result.states().getFirst() != CancelResult.State.MOVED) {
      ledger.cancelled.add(job);
      onTheirWay.add(new Cancelled(partition, job, row.extra().origin()));
      if (defect == CancelDefect.LEASE_ENDED_EARLY) {
        partition.owner().call(new LeaseCommand.Release(ids, 0));
      }
    }
  }

  private void cancelPartsOfDeadJobs() {
    // The kept record has no payload, so the dead letter supplies the job's name.
    for (SimulatedPartition partition : cluster.partitions(KEEPING)) {
      for (StoredItem row : partition.rows()) {
        if (row.head().isKept() && row.extra().chain().split() != null) {
          cluster.partitions(DEAD).getFirst().rows().stream()
              .filter(letter ->
                  letter.head().isQueued()
                      && letter.extra().origin().equals(row.extra().origin())
                      && letter.extra().chain().events().equals(row.extra().chain().events()))
              .findAny()
              .ifPresent(
                  letter -> cancelParts(partition, row, ChainLedger.payload(letter.content())));
        }
      }
    }
  }

  private void cancelParts(SimulatedPartition partition, StoredItem kept, String job) {
    List<String> runs = ledger.runsOf(job);
    ledger.requested.addAll(runs);
    var cancel =
        new JobCommand.Cancel(
            List.of(ItemId.of(partition.key, kept.head())), "stop", CancelScope.ALL, true);
    if (partition.anyOwner(random).call(cancel) instanceof Outcome.Done<CancelResult>(var result)
        && result.states().getFirst() == CancelResult.State.DEAD) {
      runs.forEach(
          run -> onTheirWay.add(new Cancelled(partition, run, JobRuns.of(kept.extra()).getLast())));
    }
  }

  private void noteArrivals() {
    for (Cancelled one : List.copyOf(onTheirWay)) {
      if (one.partition().state(StateKind.OUTGOING_CANCELLATION).stream()
          .map(OutgoingCancellation::decode)
          .noneMatch(stored -> stored.cancellation().ids().contains(one.origin()))) {
        ledger.arrived.add(one.job());
        onTheirWay.remove(one);
      }
    }
  }

  private void redrive(int max) {
    SimulatedPartition dead = cluster.partitions(DEAD).getFirst();
    dead.owner()
        .call(
            new RemovalCommand.Redrive(
                dead.rows().stream()
                    .filter(row -> row.head().isQueued())
                    .limit(max)
                    .map(row ->
                        new RemovalCommand.RedriveItem(
                            ItemId.of(dead.key, row.head()),
                            new TransferTarget(row.extra().death().from(), random.nextInt(3))
                                .toString()))
                    .toList()));
  }

  // What workers do

  private AddCommand.NewItem newItem(String group) {
    ItemExtra extra = ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group));
    boolean delayed = group.isEmpty() && random.nextInt(6) == 0;
    return new AddCommand.NewItem(
        LoopHarness.content("i" + ++names, "").with(extra),
        delayed ? cluster.clock.micros() + 3_000_000 : Command.AT_ONCE);
  }

  private List<FollowUp> items(int count, String group, Consumer<String> record) {
    List<FollowUp> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String queue = pick(TARGETS);
      AddCommand.NewItem item = newItem(random.nextBoolean() ? group : "");
      record.accept(ChainLedger.payload(item.content()));
      items.add(
          new FollowUp(new TransferTarget(queue, random.nextInt(3)), cluster.anchor(queue), item));
    }
    return items;
  }

  private void lease(SimulatedPartition partition, int batch) {
    for (LeasedItem item : SimulatedCluster.lease(partition, batch)) {
      Held one = new Held(partition, item);
      ledger.forbid(one.job(), "was delivered");
      if (!item.extra().flow().group().isEmpty()) {
        held.stream()
            .filter(other -> isRunning(other) && other.group().equals(one.group()))
            .forEach(
                other -> ledger.forbid(other.job(), "has lost its group while it was running"));
      }
      held.add(one);
    }
  }

  private boolean isRunning(Held one) {
    return one.item().deadline() > cluster.clock.micros();
  }

  private void work() {
    if (held.isEmpty()) {
      return;
    }
    Held one = held.remove(random.nextInt(held.size()));
    List<ItemId> ids = List.of(one.item().id());
    checkLease(one);
    switch (random.nextInt(14)) {
      case 0, 1, 2, 3, 4 -> split(one);
      case 5 -> retry(one, false);
      case 6, 7 -> retry(one, true);
      case 8 ->
          one.partition().owner().call(new LeaseCommand.Release(ids, random.nextInt(2) * 500_000L));
      case 9 -> {} // The worker crashes, so its lease expires.
      default ->
          complete(one, items(random.nextInt(3), "g", job -> ledger.followUp(job, one.job())));
    }
  }

  private void checkLease(Held one) {
    List<ItemId> ids = List.of(one.item().id());
    Command<List<LeaseCommand.Extended>> check =
        random.nextBoolean() ? new LeaseCommand.CheckLeases(ids) : new LeaseCommand.Extend(ids, 0);
    if (isRunning(one)
        && one.partition().owner().call(check)
            instanceof Outcome.Done<List<LeaseCommand.Extended>>(var leases)) {
      if (leases.getFirst().cancelReason() == null) {
        ledger.forbid(one.job(), "was not reported to its worker");
      } else {
        ledger.endedAsCancelled(one.job());
      }
    }
  }

  private void retry(Held one, boolean dead) {
    plant(dead ? CancelDefect.REJECT_UNCHECKED : CancelDefect.RETRY_UNCHECKED, one);
    long at = cluster.clock.micros() + random.nextInt(500_000);
    one.partition()
        .anyOwner(random)
        .call(
            new LeaseCommand.Retry(
                List.of(new LeaseCommand.RetryItem(one.item().id(), at, dead, "failed"))));
  }

  private void complete(Held one, List<FollowUp> then) {
    plant(CancelDefect.COMPLETE_UNCHECKED, one);
    ItemId id = one.item().id();
    LeaseCommand.Complete complete =
        new LeaseCommand.Complete(
            List.of(id), random.nextBoolean(), false, Map.of(id, new Completion("", then)));
    if (one.partition().anyOwner(random).call(complete)
            instanceof Outcome.Done<List<ItemId>>(var lost)
        && lost.isEmpty()) {
      ledger.forbid(one.job(), "was completed");
    }
  }

  /// With a short timeout, a job can continue or end while its parts are still running.
  private void split(Held one) {
    plant(CancelDefect.SPLIT_UNCHECKED, one);
    boolean required = random.nextBoolean();
    int count = ledger.partOf(one.job()).size() == DEPTH_MAX ? 0 : random.nextInt(5);
    List<FollowUp> parts = items(count, "g" + names, job -> ledger.part(job, one.job(), required));
    long timeout = random.nextBoolean() ? Micros.of(LONG) : random.nextInt(1_000_000, 4_000_000);
    one.partition()
        .anyOwner(random)
        .call(
            new LeaseCommand.Split(
                one.item().id(),
                new SplitRequest(parts, "", timeout, required, "", List.of(), false)));
  }

  /// Makes the partition overlook that an item is cancelled, if that is the history's defect.
  private void plant(CancelDefect unchecked, Held one) {
    if (defect == unchecked && ledger.isStopped(one.job())) {
      SimulatedPartition partition = one.partition();
      StateChanges marks =
          new StateChanges(
              List.of(),
              partition.state(StateKind.CANCEL_MARK).stream().map(StateEntry::key).toList());
      cluster.truth.commit(
          List.of(
              new Batch(
                  partition.open(),
                  new TurnToken(random.nextLong()),
                  List.of(),
                  List.of(),
                  new long[0],
                  List.of(),
                  new long[0],
                  List.of(),
                  List.of(),
                  null,
                  marks,
                  0,
                  0)));
      partition.takeOver();
    }
  }

  /// Ends all faults, redrives all dead letters and completes all jobs. Everything must then come
  /// to rest long before a split times out, and nothing of the cancels may stay.
  void finish() {
    cluster.network.reliable = true;
    cluster.network.paused.clear();
    for (int round = 0; round < 200 && !remains().isEmpty(); round++) {
      redrive(100);
      cluster.stepAll(senders());
      noteArrivals();
      cluster.partitions(KEEPING, PLAIN).forEach(partition -> lease(partition, 100));
      held.forEach(one -> complete(one, List.of()));
      held.clear();
      cluster.clock.advance(Duration.ofSeconds(1));
    }
    remains().forEach(what -> ledger.problems.add("waits for ever: " + what));
    // A key outlasts the dead letters, and the sweep extends it by up to that time again.
    cluster.clock.advance(LONG.multipliedBy(2).plusDays(1));
    cluster.stepAll(senders());
    if (senders().stream().flatMap(one -> one.keys().stream()).anyMatch(CancelledJobRecord::is)) {
      ledger.problems.add("the key of a cancelled job has not expired");
    }
  }

  private List<Object> remains() {
    List<Object> remains = new ArrayList<>();
    for (SimulatedPartition partition : senders()) {
      partition.rows().stream()
          .map(StoredItem::head)
          .filter(row -> row.isItem() || row.state() == RowState.OUTGOING)
          .forEach(remains::add);
      Stream.of(StateKind.CANCEL_MARK, StateKind.TOMBSTONE, StateKind.OUTGOING_CANCELLATION)
          .forEach(kind -> partition.state(kind).forEach(entry -> remains.add(entry.key())));
    }
    return remains;
  }
}
