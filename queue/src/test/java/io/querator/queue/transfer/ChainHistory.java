package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.Completion;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.ManualClock;
import io.querator.queue.Outcome;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.chain.ChainReader;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.ChainLedger.Effect;
import io.querator.storage.Batch;
import io.querator.storage.BatchBuilder;
import io.querator.storage.CommitResult;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.TurnToken;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.Subscription;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.ChainSummary;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.LocationRecord;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.SubscriptionCursor;
import io.querator.storage.state.TransferBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// One random history of workers that complete with follow-ups and split, in several queues on real
/// partition loops. Commits fail, messages get lost or arrive late, owners are replaced, and queues
/// are cleared, paused, repartitioned and deleted.
final class ChainHistory {
  static final String DEAD = "dead";
  static final String COPIES = "copies";

  /// Keeps its items, and has a subscription.
  private static final String KEEPING = "keeping";

  private static final String PLAIN = "plain";
  static final String TOPIC = "topic";

  /// Is deleted and created again, and has no workers.
  private static final String DOOMED = "doomed";

  private static final String COPIED_KIND = "order.paid";
  private static final Duration LEASE = Duration.ofSeconds(8);
  private static final Duration LONG = Duration.ofDays(300);

  /// A fault that a history plants, to show that its checks notice.
  enum Defect {
    NONE,

    /// A target declines a cancelled batch without storing a receipt.
    REFUSALS_NOT_STORED,

    /// The result of a part is counted but not stored.
    PART_RESULTS_LOST,

    /// A completed item is kept without its result.
    KEPT_RESULTS_LOST,
    /// A moved item cannot be found by its first id.
    LOCATIONS_LOST,

    /// A subscription's cursor is not stored with its copies.
    CURSORS_LOST,

    /// A batch of copies is sent without being stored.
    COPY_BATCHES_LOST,

    /// A cursor is stored without the page that is on its way.
    SENDING_LOST,

    /// The counts are not stored with the rows.
    SUMMARY_LOST
  }

  private record Held(SimulatedPartition partition, LeasedItem item) {}

  final ChainLedger ledger = new ChainLedger();

  private final SplittableRandom random;
  private final Defect defect;
  private final SimulatedCluster cluster;
  private final ManualClock clock;
  private final SimulatedNetwork network;
  private final List<Held> held = new ArrayList<>();
  private final Duration keep;

  /// The records of the open batches of copies, each with its partition.
  private final Set<List<Object>> copyBatches = new HashSet<>();

  private int names;
  private boolean damages;
  private JoinDefect joinDefect = JoinDefect.NONE;

  ChainHistory(long seed, Defect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    cluster =
        new SimulatedCluster(
            random,
            defect == Defect.REFUSALS_NOT_STORED
                ? TransferHistory.Defect.REFUSALS_NOT_STORED
                : TransferHistory.Defect.NONE,
            this::commit);
    clock = cluster.clock;
    network = cluster.network;
    keep = Duration.ofSeconds(random.nextBoolean() ? 15 : 3_600);
    Duration expire = random.nextBoolean() ? LONG : Duration.ofSeconds(20);
    create(DEAD, LONG, KeepRule.NONE);
    create(COPIES, LONG, KeepRule.NONE);
    create(DOOMED, LONG, KeepRule.NONE);
    create(PLAIN, expire, KeepRule.NONE);
    Subscription subscription =
        new Subscription(
            1,
            COPIES,
            COPIES,
            cluster.anchor(COPIES).bits(),
            List.of("order.*"),
            null,
            null,
            false);
    create(KEEPING, expire, new KeepRule(keep, false, List.of(subscription)));
    create(TOPIC, LONG, new KeepRule(keep, true, List.of(subscription)));
  }

  private CommitResult commit(Batch batch) {
    CommitResult result =
        cluster.truth.commit(List.of(joinDefect.plant(withDefect(batch)))).getFirst();
    if (result instanceof CommitResult.Committed) {
      ledger.committed(cluster.queueOf(batch.partition().key()), batch);
      long[] kept =
          LongStream.concat(
                  batch.moves().stream()
                      .filter(move -> ChainRows.isKept(move.dueAt()))
                      .mapToLong(Move::to),
                  batch.items().stream()
                      .filter(row -> row.head().isKept())
                      .mapToLong(StoredItem::position))
              .sorted()
              .toArray();
      cluster.truth.items(batch.partition(), kept).stream()
          .filter(row -> row.content().kind().equals(COPIED_KIND))
          .filter(row -> requireNonNull(row.extra().chain().ending()).isCompleted())
          .forEach(row -> ledger.select(ChainLedger.payload(row.content())));
      countCopyBatches(batch);
    }
    return result;
  }

  private void countCopyBatches(Batch batch) {
    PartitionKey key = batch.partition().key();
    boolean writesCopies =
        batch.items().stream()
            .anyMatch(
                row -> row.extra().chain().send() instanceof ItemChain.Send send && send.copy());
    for (StateKey deleted : batch.state().deletes()) {
      if (copyBatches.remove(List.of(key, deleted)) && writesCopies) {
        ledger.copyBatchesRewritten++;
      }
    }
    for (StateEntry put : batch.state().puts()) {
      if (isCopyBatch(put)) {
        copyBatches.add(List.of(key, put.key()));
        ledger.copyBatches++;
      }
    }
  }

  private static boolean isCopyBatch(StateEntry entry) {
    return entry.key().kind() == StateKind.TRANSFER_BATCH
        && TransferBatch.decode(entry).copies() != null;
  }

  private StateEntry withDefect(StateEntry entry) {
    if (defect != Defect.SENDING_LOST || entry.key().kind() != StateKind.SUBSCRIPTION_CURSOR) {
      return entry;
    }
    SubscriptionCursor cursor = SubscriptionCursor.decode(entry);
    return new SubscriptionCursor(
            cursor.id(),
            cursor.after(),
            cursor.pending(),
            cursor.copied(),
            cursor.missed(),
            cursor.behindSince(),
            cursor.ended(),
            cursor.until(),
            cursor.skipped(),
            null)
        .encode();
  }

  private Batch withDefect(Batch batch) {
    StateKind lost =
        switch (defect) {
          case CURSORS_LOST -> StateKind.SUBSCRIPTION_CURSOR;
          case SUMMARY_LOST -> StateKind.CHAIN_SUMMARY;
          default -> null;
        };
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items().stream()
            .filter(row ->
                defect != Defect.PART_RESULTS_LOST
                    || row.content().extra() != null
                    || row.head().isItem())
            .toList(),
        batch.moves().stream().map(this::withDefect).toList(),
        batch.removed(),
        batch.leases(),
        batch.endedLeases(),
        batch.keys().stream()
            .filter(
                key -> defect != Defect.LOCATIONS_LOST || !KeyKind.LOCATION.isPrefixOf(key.hash()))
            .toList(),
        batch.removedKeys(),
        batch.lowWater(),
        new StateChanges(
            batch.state().puts().stream()
                .filter(put -> put.key().kind() != lost)
                .filter(put -> defect != Defect.COPY_BATCHES_LOST || !isCopyBatch(put))
                .map(this::withDefect)
                .toList(),
            batch.state().deletes()),
        0,
        0);
  }

  private Move withDefect(Move move) {
    if (defect != Defect.KEPT_RESULTS_LOST || !ChainRows.isKept(move.dueAt())) {
      return move;
    }
    ItemExtra extra = requireNonNull(move.noted());
    return move.with(move.dueAt(), extra.with(extra.chain().with(ItemChain.Ending.completed(""))));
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

  private List<SimulatedPartition> all() {
    return cluster.partitions(KEEPING, PLAIN, TOPIC, DOOMED, COPIES, DEAD);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Makes the history damage stored summaries too.
  ChainHistory withDamage() {
    damages = true;
    return this;
  }

  ChainHistory with(JoinDefect planted) {
    joinDefect = planted;
    return this;
  }

  void run(int steps) {
    int upgradedAt = random.nextBoolean() ? 0 : random.nextInt(steps);
    for (int step = 0; step < steps; step++) {
      network.allNodesAreNew = step >= upgradedAt;
      act();
      if (damages && random.nextInt(15) == 0) {
        damageSummary(pick(cluster.partitions(KEEPING, PLAIN, TOPIC)));
      }
      if (damages && random.nextInt(5) == 0) {
        deleteDamagedCopies(pick(cluster.partitions(KEEPING, PLAIN, TOPIC)));
      }
      cluster.stepSome(cluster.partitions(KEEPING, PLAIN, TOPIC));
      ledger.check();
      checkCounts(pick(cluster.partitions(KEEPING, PLAIN, TOPIC)));
      cluster.partitions(KEEPING, TOPIC).forEach(this::checkCopyBatches);
    }
    cluster.partitions(KEEPING, PLAIN, TOPIC).forEach(this::deleteDamagedCopies);
    finish();
  }

  private void act() {
    SimulatedPartition partition = pick(cluster.partitions(KEEPING, PLAIN));
    switch (random.nextInt(30)) {
      case 0, 1 -> produce(pick(cluster.partitions(KEEPING, PLAIN, TOPIC)));
      case 2, 3, 4, 5, 6, 7, 8 -> lease(partition, 3);
      case 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> work();
      case 20, 21 -> network.deliverLateCopy();
      case 22, 23, 24 -> clock.advance(Duration.ofMillis(random.nextInt(2_500)));
      case 25 -> cluster.replaceOwner(pick(all()));
      case 26 -> failPart(partition);
      case 27 -> checkLocations(pick(cluster.partitions(KEEPING)));
      default -> changeSomethingRare(partition);
    }
  }

  private void changeSomethingRare(SimulatedPartition partition) {
    switch (random.nextInt(7)) {
      case 0 ->
          partition
              .owner()
              .call(new RemovalCommand.Clear(random.nextBoolean(), false, random.nextBoolean()));
      case 1 -> deleteItem(partition);
      case 2 -> {
        cluster.partitions(DOOMED).forEach(SimulatedPartition::stop);
        create(DOOMED, LONG, KeepRule.NONE);
      }
      case 3 -> {
        String name = pick(List.of(KEEPING, PLAIN, COPIES));
        cluster.repartition(name, random.nextInt(1, 3));
      }
      case 4 -> network.paused.add(pick(List.of(KEEPING, PLAIN, COPIES)));
      default -> network.paused.clear();
    }
  }

  /// The next owner must rebuild the summary from the rows.
  private void damageSummary(SimulatedPartition partition) {
    if (!partition.state(StateKind.CHAIN_SUMMARY).isEmpty()) {
      StateEntry damaged = new StateEntry(ChainSummary.KEY, "{".getBytes(UTF_8));
      edit(partition, new StateChanges(List.of(damaged), List.of()));
      // Some of the new owner's commits fail.
      for (int step = 0; step < 100 && hasDamagedSummary(partition); step++) {
        clock.advance(Duration.ofMillis(100));
        partition.owner().loop.step();
      }
    }
  }

  /// Kept items do not expire until an operator has done this.
  private void deleteDamagedCopies(SimulatedPartition partition) {
    List<StateKey> copies =
        partition.state(StateKind.CHAIN_SUMMARY).stream()
            .map(StateEntry::key)
            .filter(ChainSummary::isDamagedCopy)
            .toList();
    if (!copies.isEmpty()) {
      edit(partition, new StateChanges(List.of(), copies));
    }
  }

  private void edit(SimulatedPartition partition, StateChanges changes) {
    cluster.truth.commit(
        List.of(new BatchBuilder(partition.open(), new TurnToken(1)).state(changes).build()));
    cluster.replaceOwner(partition);
  }

  private static boolean hasDamagedSummary(SimulatedPartition partition) {
    return ChainSummary.decode(partition.state(StateKind.CHAIN_SUMMARY).getFirst()).isEmpty();
  }

  private void deleteItem(SimulatedPartition partition) {
    List<StoredItem> rows =
        partition.rows().stream()
            .filter(row -> !row.head().isKept() && row.head().dueAt() != ItemHead.NEVER)
            .toList();
    if (!rows.isEmpty()) {
      partition
          .owner()
          .call(new RemovalCommand.Delete(List.of(ItemId.of(partition.key, pick(rows).head()))));
    }
  }

  /// Fails a part as if its queue had been deleted. The part may have reported, or may do so later.
  private void failPart(SimulatedPartition partition) {
    for (StoredItem row : partition.rows()) {
      ItemChain.Split split = row.extra().chain().split();
      if (split != null && split.join() == row.position() && split.total() > 0) {
        int part = random.nextInt(split.total());
        ItemChain.Ending ending = ItemChain.Ending.failed("no_queue");
        PartReport report =
            new PartReport(row.extra().origin(), split.join(), part, "", ending, "", "", 0);
        partition.anyOwner(random).call(new JobCommand.FailParts(List.of(report)));
        return;
      }
    }
  }

  // What workers do

  private AddCommand.NewItem newItem(String group) {
    ItemContent content =
        new ItemContent(
            random.nextBoolean() ? COPIED_KIND : "other", "", "", ("i" + ++names).getBytes(UTF_8));
    long at =
        group.isEmpty() && random.nextInt(8) == 0 ? clock.micros() + 3_000_000 : Command.AT_ONCE;
    return new AddCommand.NewItem(
        content.with(ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group))), at);
  }

  private void produce(SimulatedPartition partition) {
    // Only the topic always has one partition, so only its groups need no routing.
    boolean hasGroups = partition.settings.keeping().topic() && random.nextBoolean();
    List<AddCommand.NewItem> items =
        Stream.generate(() -> newItem(hasGroups ? "t" + random.nextInt(3) : ""))
            .limit(hasGroups ? 6 : 2)
            .toList();
    partition.owner().call(new AddCommand.Produce(items, clock.micros(), null));
  }

  /// @param groups what the names of the items' groups start with
  private List<FollowUp> followUps(int count, List<String> queues, String groups) {
    List<FollowUp> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String queue = pick(queues);
      AddCommand.NewItem item = newItem(random.nextInt(3) == 0 ? groups + random.nextInt(2) : "");
      if (queue.equals(DOOMED)) {
        ledger.mayBeLostWithItsQueue(ChainLedger.payload(item.content()));
      }
      items.add(
          new FollowUp(new TransferTarget(queue, random.nextInt(3)), cluster.anchor(queue), item));
    }
    return items;
  }

  private void lease(SimulatedPartition partition, int batch) {
    for (LeasedItem item : SimulatedCluster.lease(partition, batch)) {
      held.add(new Held(partition, item));
      ItemChain.Split split = item.extra().chain().split();
      if (split != null) {
        List<PartReport> parts = partition.chains().parts(item.extra(), 0, 1_000).orElseThrow();
        ledger.continued(split, parts, clock.micros());
        checkLeasedJoin(partition, item, parts);
      }
    }
  }

  private void checkLeasedJoin(
      SimulatedPartition partition, LeasedItem item, List<PartReport> parts) {
    if (partition.anyOwner(random).call(new JobCommand.LeasedJoin(item.id()))
            instanceof Outcome.Done<Optional<JoinRecord>>(var join)
        && join.isPresent()) {
      ledger.joinsRemembered++;
      assertThat(partition.chains().endedParts(join.get(), 0, 1_000, _ -> {}).orElseThrow())
          .as("the results of a join that its owner remembers")
          .map(ChainReader.EndedPart::report)
          .isEqualTo(parts);
    }
  }

  private void work() {
    if (held.isEmpty()) {
      return;
    }
    // Some items stay in the list, so that their calls are repeated.
    int index = random.nextInt(held.size());
    Held one = random.nextInt(10) == 0 ? held.get(index) : held.remove(index);
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> split(one);
      case 3 ->
          one.partition()
              .owner()
              .call(
                  new LeaseCommand.Retry(
                      List.of(
                          new LeaseCommand.RetryItem(
                              one.item().id(),
                              clock.micros() + random.nextInt(500_000),
                              random.nextBoolean(),
                              "failed"))));
      default ->
          complete(
              one,
              followUps(
                  Math.max(0, random.nextInt(-2, 4)), List.of(KEEPING, PLAIN, TOPIC, DOOMED), "g"));
    }
  }

  private void complete(Held one, List<FollowUp> then) {
    ItemId id = one.item().id();
    String result = "r" + ++names;
    Outcome<List<ItemId>> outcome =
        one.partition()
            .anyOwner(random)
            .call(
                new LeaseCommand.Complete(
                    List.of(id), true, false, Map.of(id, new Completion(result, then))));
    Effect effect = effect(outcome, List.of());
    record(result, one, then, 0, effect);
    if (effect == Effect.YES && one.partition().settings.keeping().keeps()) {
      String origin = one.item().extra().origin();
      ItemChain kept =
          one.partition()
              .chains()
              .kept(origin.isEmpty() ? id : ItemId.parse(origin))
              .orElseThrow()
              .extra()
              .chain();
      assertThat(kept.ending())
          .as("the end of an acknowledged complete")
          .isEqualTo(ItemChain.Ending.completed(result));
    }
  }

  /// A part that is lost with its queue never reports, so only a split with a short timeout has
  /// one.
  private void split(Held one) {
    boolean patient = random.nextInt(3) > 0;
    long timeout = patient ? Micros.of(LONG) : random.nextInt(1_000_000, 9_000_000);
    String memo = "m" + ++names;
    List<FollowUp> parts =
        followUps(
            random.nextInt(4),
            patient ? List.of(KEEPING, PLAIN) : List.of(KEEPING, PLAIN, DOOMED),
            memo);
    long until = clock.micros() + timeout;
    Outcome<Boolean> outcome =
        one.partition()
            .anyOwner(random)
            .call(new LeaseCommand.Split(one.item().id(), new SplitRequest(parts, memo, timeout)));
    record(memo, one, parts, until, effect(outcome, true));
  }

  private static <R> Effect effect(Outcome<R> outcome, R success) {
    if (outcome instanceof Outcome.Unknown<R>) {
      return Effect.UNKNOWN;
    }
    return outcome.equals(new Outcome.Done<>(success)) ? Effect.YES : Effect.NO;
  }

  private void record(String name, Held one, List<FollowUp> sent, long until, Effect effect) {
    ItemChain.Split split = one.item().extra().chain().split();
    List<String> payloads =
        sent.stream().map(item -> ChainLedger.payload(item.item().content())).toList();
    ledger.called(
        new ChainLedger.Call(
            name,
            LoopHarness.payload(one.item()),
            split == null ? 0 : split.step(),
            payloads,
            until,
            effect));
  }

  // Checks of the stored rows

  private static void checkCounts(SimulatedPartition partition) {
    List<ItemHead> rows = partition.rows().stream().map(StoredItem::head).toList();
    ChainSummary summary =
        partition.state(StateKind.CHAIN_SUMMARY).stream()
            .findFirst()
            .map(entry -> ChainSummary.decode(entry).orElseThrow())
            .orElse(new ChainSummary(0, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), 0, 0, false));
    assertThat(rows.stream().filter(ItemHead::isKept).count())
        .as("the count of kept rows")
        .isEqualTo(summary.kept());
    assertThat(rows.stream().filter(row -> ChainRows.isLane(row.dueAt())).count())
        .as("the count of outgoing rows")
        .isEqualTo(summary.outgoing());
  }

  private void checkCopyBatches(SimulatedPartition partition) {
    for (StateEntry entry : partition.state(StateKind.TRANSFER_BATCH)) {
      if (isCopyBatch(entry)) {
        assertThat(network.allNodesAreNew).as("all nodes can read a batch of copies").isTrue();
        assertThat(partition.rows().stream().map(StoredItem::position))
            .as("the kept rows of an open batch")
            .containsAll(TransferBatch.decode(entry).positions());
      }
    }
  }

  private static void checkLocations(SimulatedPartition partition) {
    List<KeyEntry> keys = partition.keys();
    for (StoredItem row : partition.rows()) {
      String origin = row.extra().origin();
      if (!origin.isEmpty() && row.head().isItem() && row.head().dueAt() != ItemHead.NEVER) {
        long high = LocationRecord.start(origin).hash().high();
        assertThat(
                keys.stream().filter(key -> key.hash().high() == high).map(LocationRecord::decode))
            .as("the location of a moved item")
            .containsExactly(new LocationRecord(row.position(), row.head().placedAt()));
      }
    }
  }

  /// Ends all faults, and completes all items. Everything must then come to rest long before a
  /// patient split times out.
  private void finish() {
    network.reliable = true;
    network.paused.clear();
    settle(row -> !row.head().isKept() && row.head().state() != RowState.PART_RESULT);
    clock.advance(keep);
    settle(_ -> true);
    cluster.stepAll(all()); // The key of a join can be deleted one turn after its last result.
    ledger.check();
    ledger.checkAllHaveArrived();

    List<SubscriptionCursor> cursors =
        cluster.partitions(KEEPING, TOPIC).stream()
            .flatMap(one -> one.state(StateKind.SUBSCRIPTION_CURSOR).stream())
            .map(SubscriptionCursor::decode)
            .toList();
    assertThat(ledger.selected().stream().filter(ledger::wasCopied).count())
        .as("only selected items are copied")
        .isEqualTo(ledger.copies());
    assertThat(cursors.stream().mapToLong(SubscriptionCursor::copied).sum())
        .as("the count of copies")
        .isEqualTo(ledger.copies());
    assertThat(ledger.copies())
        .as("each selected item is copied")
        .isEqualTo(ledger.selected().size());
    for (SimulatedPartition partition : cluster.partitions(KEEPING, PLAIN, TOPIC)) {
      checkCounts(partition);
      assertThat(partition.keys())
          .as("keys at rest")
          .allMatch(key -> KeyKind.AFFINITY_PIN.isPrefixOf(key.hash()));
    }
  }

  private void settle(Predicate<StoredItem> mustGo) {
    for (int round = 0; round < 1_000 && (round < 3 || !rows(mustGo).isEmpty()); round++) {
      cluster.stepAll(all());
      cluster.partitions(KEEPING, PLAIN).forEach(partition -> lease(partition, 100));
      held.forEach(one -> complete(one, List.of()));
      held.clear();
      clock.advance(Duration.ofSeconds(1));
    }
    assertThat(rows(mustGo)).as("rows at rest").isEmpty();
  }

  private List<String> rows(Predicate<StoredItem> wanted) {
    return cluster.partitions(KEEPING, PLAIN, TOPIC).stream()
        .flatMap(partition ->
            partition.rows().stream()
                .filter(wanted)
                .map(row ->
                    cluster.queueOf(partition.key) + " " + row.head() + " " + row.extra().chain()))
        .toList();
  }
}
