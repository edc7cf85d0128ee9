package io.querator.queue.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand;
import io.querator.queue.CheckpointRequest;
import io.querator.queue.Command;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.JobCommand;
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
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.StoredItem;
import io.querator.storage.item.Subqueue;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.checkpoint.CheckpointRecord;
import io.querator.storage.state.redrive.RetainedJobRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// One random history of jobs that fail in every way in a queue with a failure handler, on real
/// partition loops. Commits fail, messages get lost or arrive late, owners are replaced, the
/// partition count changes, and the handlers' jobs fail too.
final class HandlerHistory {
  private static final String JOBS = "jobs";
  private static final String DEAD = "dead";
  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final Duration EXPIRY = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofDays(300);

  private record Held(SimulatedPartition partition, ItemId id) {}

  final HandlerLedger ledger = new HandlerLedger();
  private final SplittableRandom random;
  private final HandlerDefect defect;
  private final SimulatedCluster cluster;
  private final List<Held> held = new ArrayList<>();
  private final SimulatedPartition dead;

  /// What the history has last done to each job, by origin.
  private final Map<String, String> states = new HashMap<>();

  private final Map<ItemId, String> origins = new HashMap<>();
  private int names;

  HandlerHistory(long seed, HandlerDefect defect) {
    this.defect = defect;
    random = new SplittableRandom(seed);
    cluster = new SimulatedCluster(random, TransferHistory.Defect.NONE, this::commit);
    cluster.network.sendersAreNew = false;
    cluster.network.allowsDrops = true;
    Duration keep = Duration.ofSeconds(random.nextBoolean() ? 2 : 60);
    var handler =
        new FailureHandler(HandlerLedger.ORDER, HandlerLedger.HANDLER, random.nextBoolean());
    cluster.create(new QueueSettings(DEAD, LEASE, LONG, 0, "", RetryRule.NONE, false, Flow.NONE));
    cluster.create(
        new QueueSettings(
                JOBS,
                LEASE,
                EXPIRY,
                2,
                random.nextInt(4) > 0 ? DEAD : "",
                new RetryRule(Duration.ofSeconds(1), Duration.ZERO, 0, true),
                false,
                Flow.NONE)
            .withKeeping(new KeepRule(keep, false, List.of(), List.of(handler))));
    cluster.repartition(JOBS, 2);
    dead = cluster.partitions(DEAD).getFirst();
  }

  private CommitResult commit(Batch intended) {
    Batch batch = defect.plant(intended);
    CommitResult result = cluster.truth.commit(List.of(batch)).getFirst();
    if (result instanceof CommitResult.Committed) {
      long[] moved = batch.moves().stream().mapToLong(Move::to).sorted().toArray();
      ledger.committed(
          batch,
          cluster.truth.items(batch.partition(), moved),
          origin -> states.getOrDefault(origin, "waiting"));
    }
    return result;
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
      cluster.partitions(JOBS).forEach(ledger::checkRetained);
    }
    finish();
  }

  private void act(SimulatedPartition partition) {
    switch (random.nextInt(32)) {
      case 0, 1, 2, 3 ->
          partition
              .owner()
              .call(
                  new AddCommand.Produce(
                      List.of(newItem(), newItem()), cluster.clock.micros(), null));
      case 4, 5, 6, 7, 8, 9 -> lease(partition, 2);
      case 10, 11 -> anyJob(partition).ifPresent(job -> cancel(partition, job));
      case 12 -> redrive();
      case 13 -> cluster.network.deliverLateCopy();
      case 14, 15, 16, 17 -> cluster.clock.advance(Duration.ofMillis(random.nextInt(3_000)));
      case 18 -> cluster.replaceOwner(pick(all()));
      case 19 -> changeSomethingRare(partition);
      default -> work();
    }
  }

  private void changeSomethingRare(SimulatedPartition partition) {
    switch (random.nextInt(4)) {
      case 0 -> cluster.repartition(JOBS, random.nextInt(1, 4));
      case 1 -> {
        partition
            .rows()
            .forEach(row -> ledger.mayBeDeleted(HandlerLedger.origin(partition.key, row)));
        partition.owner().call(new RemovalCommand.Clear(true, true, true));
      }
      default ->
          anyJob(partition)
              .ifPresent(job -> {
                ledger.mayBeDeleted(HandlerLedger.origin(partition.key, job));
                partition
                    .owner()
                    .call(new RemovalCommand.Delete(List.of(ItemId.of(partition.key, job.head()))));
              });
    }
  }

  private Optional<StoredItem> anyJob(SimulatedPartition partition) {
    List<StoredItem> jobs =
        partition.rows().stream().filter(row -> row.head().isUnfinished()).toList();
    return jobs.isEmpty() ? Optional.empty() : Optional.of(pick(jobs));
  }

  private void cancel(SimulatedPartition partition, StoredItem job) {
    partition.rows().stream()
        .filter(row -> row.extra().partOf().contains(HandlerLedger.origin(partition.key, job)))
        .forEach(part -> states.put(HandlerLedger.origin(partition.key, part), "as a part"));
    List<ItemId> ids = List.of(ItemId.of(partition.key, job.head()));
    partition.anyOwner(random).call(new JobCommand.Cancel(ids, "stop", CancelScope.ALL));
  }

  /// Like a node, this leaves out the jobs whose handlers must run first.
  private void redrive() {
    List<PartitionKey> keys = cluster.partitions(JOBS).stream().map(one -> one.key).toList();
    List<RemovalCommand.RedriveItem> items = new ArrayList<>();
    for (StoredItem row : dead.rows()) {
      ItemChain chain = row.extra().chain();
      if (chain.handler() == null || ledger.completed.contains(chain.handler().origin())) {
        int index =
            RedriveArrivals.partitionOf(row.extra(), keys::contains).map(keys::indexOf).orElse(0);
        boolean resumes = chain.hasProgress() && !chain.isUndone() && random.nextBoolean();
        TransferTarget target = new TransferTarget(JOBS, index, resumes ? "redrive" : "");
        items.add(
            new RemovalCommand.RedriveItem(ItemId.of(dead.key, row.head()), target.toString()));
      }
    }
    dead.owner().call(new RemovalCommand.Redrive(items));
  }

  private AddCommand.NewItem newItem() {
    String kind = random.nextInt(6) > 0 ? HandlerLedger.ORDER : "other";
    ItemContent content = new ItemContent(kind, "", "", ("job " + ++names).getBytes(UTF_8));
    ItemFlow flow =
        new ItemFlow(
            Subqueue.PRIORITY_NORMAL,
            pick(List.of("", "", "acme")),
            pick(List.of("", "", "a", "b")));
    return new AddCommand.NewItem(content.with(ItemExtra.NONE.with(flow)), Command.AT_ONCE);
  }

  private void lease(SimulatedPartition partition, int batch) {
    for (LeasedItem item : SimulatedCluster.lease(partition, batch)) {
      held.add(new Held(partition, item.id()));
      String origin =
          item.extra().origin().isEmpty() ? item.id().toString() : item.extra().origin();
      origins.put(item.id(), origin);
      states.put(origin, "leased");
    }
  }

  private void work() {
    if (held.isEmpty()) {
      return;
    }
    Held one = held.remove(random.nextInt(held.size()));
    SimulatedPartition.Owner owner = one.partition().anyOwner(random);
    if (random.nextBoolean()) {
      var step = new CheckpointRecord(CheckpointRecord.Kind.STEP, "reserve", "17", 0);
      owner.call(new JobCommand.Checkpoints<>(new CheckpointRequest.Write(one.id(), step, false)));
    }
    Map.Entry<String, Command<?>> end =
        switch (random.nextInt(8)) {
          case 0 ->
              Map.entry(
                  "suspended",
                  new LeaseCommand.Split(
                      one.id(),
                      new SplitRequest(
                          List.of(), "", Micros.of(EXPIRY), false, "", List.of("go"), false)));
          case 1 -> Map.entry("suspended", new LeaseCommand.Split(one.id(), split()));
          case 2, 3, 4 ->
              Map.entry(
                  "failed",
                  new LeaseCommand.Retry(
                      List.of(
                          new LeaseCommand.RetryItem(
                              one.id(),
                              LeaseCommand.RetryItem.BY_QUEUE,
                              random.nextInt(3) == 0,
                              "failed"))));
          case 5 -> Map.entry("waiting", new LeaseCommand.Release(List.of(one.id()), 0));
          default -> Map.entry("leased", complete(one.id()));
        };
    states.put(origins.get(one.id()), end.getKey());
    owner.call(end.getValue());
  }

  private static LeaseCommand.Complete complete(ItemId id) {
    return new LeaseCommand.Complete(List.of(id), true, false, Map.of());
  }

  private SplitRequest split() {
    FollowUp part =
        new FollowUp(new TransferTarget(JOBS, random.nextInt(3)), cluster.anchor(JOBS), newItem());
    return new SplitRequest(List.of(part), "", Micros.of(EXPIRY));
  }

  /// Ends all faults, and completes all jobs. Then everything that was kept must go.
  private void finish() {
    cluster.network.reliable = true;
    for (int round = 0; round < 1_000 && (round < 3 || !rows().isEmpty()); round++) {
      cluster.stepAll(all());
      cluster.partitions(JOBS).forEach(partition -> lease(partition, 100));
      held.forEach(one -> one.partition().owner().call(complete(one.id())));
      held.clear();
      cluster.clock.advance(Duration.ofSeconds(2));
    }
    assertThat(rows()).as("rows at rest").isEmpty();
    assertThat(cluster.partitions(JOBS))
        .flatMap(SimulatedPartition::keys)
        .as("keys at rest")
        .noneMatch(RetainedJobRecord::is);
  }

  private List<ItemHead> rows() {
    return cluster.partitions(JOBS).stream()
        .flatMap(one -> one.rows().stream())
        .map(StoredItem::head)
        .toList();
  }
}
