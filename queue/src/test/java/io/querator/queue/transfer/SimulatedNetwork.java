package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.queue.Command;
import io.querator.queue.CronRun;
import io.querator.queue.DropReason;
import io.querator.queue.Outcome;
import io.querator.queue.RunTargets;
import io.querator.queue.TransferCommand;
import io.querator.queue.cancel.CancelTargets;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.storage.Faults;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.TransferSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Connects the partitions of a [TransferHistory]. It loses offers and answers, delivers copies of
/// offers at any later time, and sometimes routes by an outdated definition of a queue.
final class SimulatedNetwork implements TransferTargets, LegacyTransfers, RunTargets {
  /// The target queues that exist.
  final Map<String, SimulatedQueue> queues = new TreeMap<>();

  /// The queues that are paused for produce.
  final Set<String> paused = new HashSet<>();

  /// The queues that answer no offers.
  final Set<String> silent = new HashSet<>();

  boolean reliable;
  boolean startsBatches;
  boolean allNodesAreNew = true;

  /// Whether a target may not have heard of its senders yet.
  boolean sendersAreNew = true;

  /// Whether a queue may delete its dead items for lack of a dead-letter queue.
  boolean allowsDrops;

  private final RandomGenerator random;
  private final TransferHistory.Defect defect;
  private final Runnable afterCall;
  private final Map<String, SimulatedQueue> outdated = new HashMap<>();
  private final List<Offer> copies = new ArrayList<>();

  /// Executes a command in a partition.
  interface Calls {
    <R> Outcome<R> call(SimulatedPartition partition, Command<R> command);
  }

  SimulatedNetwork(RandomGenerator random, TransferHistory.Defect defect, Runnable afterCall) {
    this.random = random;
    this.defect = defect;
    this.afterCall = afterCall;
  }

  void define(String name, SimulatedQueue queue) {
    SimulatedQueue before = queues.put(name, queue);
    if (before != null) {
      outdated.put(name, before);
    }
  }

  /// Delivers an earlier offer again, or for the first time if it was lost.
  void deliverLateCopy() {
    if (!copies.isEmpty()) {
      int age = Math.min(random.nextInt(copies.size()), random.nextInt(8));
      deliver(copies.get(copies.size() - 1 - age));
    }
  }

  /// Returns the storage faults of a history, which end together with those of the network.
  Faults untilReliable(Faults seeded) {
    return new Faults() {
      @Override
      public CommitFault commit() {
        return reliable ? CommitFault.NONE : seeded.commit();
      }

      @Override
      public OpenFault open() {
        return reliable ? OpenFault.NONE : seeded.open();
      }

      @Override
      public boolean read() {
        return !reliable && random.nextInt(4) == 0 && seeded.read();
      }
    };
  }

  private boolean fails() {
    return !reliable && random.nextInt(5) == 0;
  }

  private Optional<SimulatedPartition> find(PartitionKey key) {
    return queues.values().stream()
        .flatMap(queue -> queue.partitions().stream())
        .filter(partition -> partition.key.equals(key))
        .findAny();
  }

  private <R> Outcome<R> call(SimulatedPartition partition, Command<R> command) {
    if (find(partition.key).isEmpty()) {
      return new Outcome.NotExecuted<>(Outcome.Reason.DELETED);
    }
    Outcome<R> outcome = (reliable ? partition.owner() : partition.anyOwner(random)).call(command);
    afterCall.run();
    return outcome;
  }

  @Override
  public boolean startsBatches() {
    return startsBatches;
  }

  @Override
  public boolean allNodesAreNew() {
    return allNodesAreNew;
  }

  @Override
  public boolean exists(TransferSender sender) {
    return reliable || !sendersAreNew || random.nextInt(20) > 0;
  }

  @Override
  public Routing route(String name, List<Transfer> transfers) {
    SimulatedQueue queue = queues.get(name);
    if (queue == null) {
      return new Routing.NoSuchQueue();
    }
    return (fails() ? outdated.getOrDefault(name, queue) : queue).route(transfers, this::call);
  }

  /// Groups are routed at once only if their queue has never had another number of partitions.
  @Override
  public Routing routeAtOnce(String name, List<Transfer> transfers) {
    SimulatedQueue known = queues.get(name);
    SimulatedQueue queue = fails() ? outdated.getOrDefault(name, known) : known;
    if (queue == null
        || (queue.version() != Layout.FIRST
            && transfers.stream()
                .anyMatch(one -> !AffinityKey.of(one.item().content()).isNone()))) {
      return new Routing.Unavailable();
    }
    return queue.route(transfers, Map.of());
  }

  @Override
  public Availability availability(String name, PartitionKey anchor) {
    if (fails()) {
      return Availability.UNKNOWN;
    }
    if (find(anchor).isEmpty()) {
      return Availability.GONE;
    }
    return paused.contains(name) ? Availability.PAUSED : Availability.OPEN;
  }

  @Override
  public int partitionForCopies(String name, PartitionKey anchor) {
    return paused.contains(name) ? -1 : random.nextInt(3);
  }

  @Override
  public boolean leadsTo(TransferTarget target, PartitionKey anchor, PartitionKey partition) {
    SimulatedQueue queue = queues.get(target.queue());
    return queue != null
        && !paused.contains(target.queue())
        && queue.partitions().getFirst().key.equals(anchor)
        && target.partition() < queue.active()
        && queue.partitions().get(target.partition()).key.equals(partition);
  }

  @Override
  public List<Outcome<BatchDecision>> send(List<Offer> offers) {
    List<Outcome<BatchDecision>> outcomes = new ArrayList<>();
    for (Offer offer : offers) {
      copies.add(offer);
      Outcome<BatchDecision> outcome =
          silent.contains(offer.queue()) || fails() ? new Outcome.Unknown<>() : deliver(offer);
      outcomes.add(fails() ? new Outcome.Unknown<>() : outcome);
    }
    return outcomes;
  }

  private Outcome<BatchDecision> deliver(Offer offer) {
    TransferCommand.Accept command = offer.command();
    SimulatedPartition target = find(offer.partition()).orElse(null);
    if (target == null) {
      return new Outcome.NotExecuted<>(Outcome.Reason.DELETED);
    }
    if (defect == TransferHistory.Defect.REFUSALS_NOT_STORED
        && command.isCancellation()
        && target.receipts().receipts().stream()
            .noneMatch(receipt -> receipt.decision().batch().equals(command.batch()))) {
      return new Outcome.Done<>(BatchDecision.declined(command.batch()));
    }
    return call(target, command);
  }

  @Override
  public CancelTargets.@Nullable Target queue(String name) {
    SimulatedQueue queue = queues.get(name);
    return queue == null
        ? null
        : new CancelTargets.Target(
            queue.partitions().getFirst().settings,
            queue.partitions().stream().map(one -> one.key).toList());
  }

  @Override
  public Set<String> queueNames() {
    return queues.keySet();
  }

  @Override
  public boolean catchUp() {
    return !fails();
  }

  @Override
  public <R> List<Outcome<R>> executeAll(List<CancelTargets.Request<R>> requests) {
    List<Outcome<R>> outcomes = new ArrayList<>();
    for (CancelTargets.Request<R> request : requests) {
      Outcome<R> outcome =
          fails()
              ? new Outcome.Unknown<>()
              : call(find(request.partition()).orElseThrow(), request.command());
      outcomes.add(fails() ? new Outcome.Unknown<>() : outcome);
    }
    return outcomes;
  }

  @Override
  public LegacyTransfers legacy() {
    return this;
  }

  @Override
  public void dropped(PartitionKey partition, Map<DropReason, Integer> counts) {
    if (!allowsDrops) {
      throw new AssertionError("every sender has a dead-letter queue");
    }
  }

  @Override
  public boolean admits(String queue) {
    return true;
  }

  /// Sends every cron run to the queue that is never deleted.
  @Override
  public Optional<String> target(String queue, ItemFlow flow) {
    return Optional.of(new TransferTarget("x", random.nextInt(3)).toString());
  }

  // The protocol of 0.2.0. It sends everything to the first partition, which never drains.

  private SimulatedPartition first(TransferTarget target) {
    return requireNonNull(queues.get(target.queue())).partitions().getFirst();
  }

  @Override
  public Delivery deliver(TransferTarget target, List<TransferItem> items) {
    return switch (call(first(target), new TransferCommand.LegacyTakeDead(items))) {
      case Outcome.Done<Boolean> _ -> fails() ? Delivery.FAILED : Delivery.TAKEN;
      case Outcome.Refused<Boolean> _ -> Delivery.REFUSED;
      case Outcome.NotExecuted<Boolean> _, Outcome.Unknown<Boolean> _ -> Delivery.FAILED;
    };
  }

  @Override
  public Outcome<Optional<CronRun.Ended>> runResult(TransferTarget target, TransferItem run) {
    throw new AssertionError("histories with the older protocol have no schedules");
  }

  @Override
  public void forget(TransferTarget target, List<KeyHash> keys) {
    call(first(target), new TransferCommand.LegacyForgetDead(keys));
  }
}
