package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.Completion;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeasedItem;
import io.querator.queue.QueueSettings;
import io.querator.queue.RemovalCommand;
import io.querator.queue.SplitRequest;
import io.querator.queue.chain.RedriveArrivals;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.KeyKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// One random history of jobs that split, die, and are restarted or resumed, on real partition
/// loops. Commits fail, messages get lost or arrive late, owners are replaced, kept records expire
/// or are deleted, and the partition count changes.
final class RepairHistory {
  private static final String JOBS = "jobs";
  private static final String DEAD = "dead";
  private static final Duration LEASE = Duration.ofSeconds(8);
  private static final Duration LONG = Duration.ofDays(300);

  private record Held(SimulatedPartition partition, ItemId id) {}

  final RepairLedger ledger = new RepairLedger();

  private final SplittableRandom random;
  private final RepairDefect defect;
  private final SimulatedCluster cluster;
  private final List<Held> held = new ArrayList<>();
  private final SimulatedPartition dead;
  private final Duration keep;
  private int names;

  RepairHistory(long seed, RepairDefect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    cluster = new SimulatedCluster(random, TransferHistory.Defect.NONE, this::commit);
    cluster.network.sendersAreNew = false;
    keep = Duration.ofSeconds(random.nextBoolean() ? 8 : 3_600);
    KeepRule keeping = new KeepRule(keep, false, List.of());
    create(DEAD, "", random.nextBoolean() ? keeping : KeepRule.NONE);
    create(JOBS, DEAD, keeping);
    cluster.repartition(JOBS, 2);
    dead = cluster.partitions(DEAD).getFirst();
  }

  private CommitResult commit(Batch batch) {
    CommitResult result = cluster.truth.commit(List.of(defect.plant(batch))).getFirst();
    if (result instanceof CommitResult.Committed) {
      long[] moved = batch.moves().stream().mapToLong(Move::to).sorted().toArray();
      ledger.committed(batch, cluster.truth.items(batch.partition(), moved));
    }
    return result;
  }

  private void create(String queue, String deadQueue, KeepRule keeping) {
    cluster.create(
        new QueueSettings(queue, LEASE, LONG, 2, deadQueue, RetryRule.NONE, false, Flow.NONE)
            .withKeeping(keeping));
  }

  private List<SimulatedPartition> all() {
    return cluster.partitions(JOBS, DEAD);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      act(pick(cluster.partitions(JOBS)));
      cluster.stepSome(all());
      RepairLedger.checkOutcomes(cluster.partitions(JOBS));
    }
    finish();
  }

  private void act(SimulatedPartition partition) {
    switch (random.nextInt(30)) {
      case 0, 1 ->
          partition
              .owner()
              .call(new AddCommand.Produce(List.of(newItem("")), cluster.clock.micros(), null));
      case 2, 3, 4, 5, 6, 7, 8 -> lease(partition, 3);
      case 9, 10, 11 -> redrive();
      case 12 -> cluster.network.deliverLateCopy();
      case 13, 14, 15 -> cluster.clock.advance(Duration.ofMillis(random.nextInt(2_500)));
      case 16 -> cluster.replaceOwner(pick(all()));
      case 17 -> changeSomethingRare(partition);
      default -> work();
    }
  }

  private void changeSomethingRare(SimulatedPartition partition) {
    List<ItemHead> kept =
        partition.rows().stream().map(StoredItem::head).filter(ItemHead::isKept).toList();
    if (random.nextInt(3) == 0) {
      cluster.repartition(JOBS, random.nextInt(1, 4));
    } else if (!kept.isEmpty()) {
      partition
          .owner()
          .call(new RemovalCommand.Delete(List.of(ItemId.of(partition.key, pick(kept)))));
    }
  }

  /// Unlike a node, this also sends the jobs that obviously cannot be resumed.
  private void redrive() {
    List<PartitionKey> keys = cluster.partitions(JOBS).stream().map(one -> one.key).toList();
    List<RemovalCommand.RedriveItem> items = new ArrayList<>();
    for (StoredItem row : dead.rows()) {
      int index =
          keys.indexOf(RedriveArrivals.partitionOf(row.extra(), keys::contains).orElseThrow());
      boolean resumes = row.extra().chain().hasProgress() && random.nextInt(4) > 0;
      TransferTarget target = new TransferTarget(JOBS, index, resumes ? "redrive" : "");
      items.add(new RemovalCommand.RedriveItem(ItemId.of(dead.key, row.head()), target.toString()));
    }
    dead.owner().call(new RemovalCommand.Redrive(items));
  }

  private AddCommand.NewItem newItem(String group) {
    ItemContent content = new ItemContent("", "", "", ("job " + ++names).getBytes(UTF_8));
    return new AddCommand.NewItem(
        content.with(ItemExtra.NONE.with(new ItemFlow(Subqueue.PRIORITY_NORMAL, "", group))),
        Command.AT_ONCE);
  }

  private void lease(SimulatedPartition partition, int batch) {
    for (LeasedItem item : SimulatedCluster.lease(partition, batch)) {
      held.add(new Held(partition, item.id()));
      ledger.leased(item, partition.chains().parts(item.extra(), 0, 1_000).orElse(List.of()));
    }
  }

  private void work() {
    if (held.isEmpty()) {
      return;
    }
    Held one = held.remove(random.nextInt(held.size()));
    SimulatedPartition.Owner owner = one.partition().anyOwner(random);
    switch (random.nextInt(9)) {
      case 0, 1 -> owner.call(new LeaseCommand.Split(one.id(), split()));
      case 2, 3, 4, 5 ->
          owner.call(
              new LeaseCommand.Retry(
                  List.of(
                      new LeaseCommand.RetryItem(
                          one.id(), Command.AT_ONCE, random.nextInt(4) > 0, "failed"))));
      default -> owner.call(complete(one.id()));
    }
  }

  private LeaseCommand.Complete complete(ItemId id) {
    return new LeaseCommand.Complete(
        List.of(id), true, false, Map.of(id, new Completion("result " + ++names, List.of())));
  }

  private SplitRequest split() {
    boolean required = random.nextBoolean();
    String memo = (required ? RepairLedger.REQUIRED : "") + ++names;
    PartitionKey anchor = cluster.anchor(JOBS);
    List<FollowUp> parts = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      parts.add(
          new FollowUp(
              new TransferTarget(JOBS, random.nextInt(3)),
              anchor,
              newItem(random.nextInt(3) == 0 ? memo : "")));
    }
    return new SplitRequest(parts, memo, Micros.of(LONG), required, "", List.of(), false);
  }

  /// Ends all faults, and redrives and completes all jobs, long before any join times out.
  private void finish() {
    cluster.network.reliable = true;
    settle(row -> !row.isKept() && row.state() != RowState.PART_RESULT);
    RepairLedger.checkOutcomes(cluster.partitions(JOBS));
    ledger.checkAllHaveCompleted();
    cluster.clock.advance(keep);
    settle(_ -> true);
    cluster.stepAll(all()); // The key of a join can be deleted one turn after its last result.
    assertThat(all())
        .flatMap(SimulatedPartition::keys)
        .as("keys at rest")
        .allMatch(key -> KeyKind.AFFINITY_PIN.isPrefixOf(key.hash()));
  }

  private void settle(Predicate<ItemHead> mustGo) {
    for (int round = 0; round < 1_000 && (round < 3 || !rows(mustGo).isEmpty()); round++) {
      redrive();
      cluster.stepAll(all());
      cluster.partitions(JOBS).forEach(partition -> lease(partition, 100));
      held.forEach(one -> one.partition().owner().call(complete(one.id())));
      held.clear();
      cluster.clock.advance(Duration.ofSeconds(1));
    }
    assertThat(rows(mustGo)).as("rows at rest").isEmpty();
  }

  private List<ItemHead> rows(Predicate<ItemHead> wanted) {
    return all().stream()
        .flatMap(one -> one.rows().stream())
        .map(StoredItem::head)
        .filter(wanted)
        .toList();
  }
}
