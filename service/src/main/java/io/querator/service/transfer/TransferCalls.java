package io.querator.service.transfer;

import io.querator.queue.Command;
import io.querator.queue.DropReason;
import io.querator.queue.Outcome;
import io.querator.queue.TransferCommand;
import io.querator.queue.cancel.CancelTargets;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import io.querator.storage.StorageException;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.TransferSender;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Routes and sends the batches of all partitions on this node. Each call tries once, because the
/// sending partition retries. Thread-safe.
public final class TransferCalls implements TransferTargets {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(TransferCalls.class);

  private final TransferDirectory directory;
  private final PartitionRouter router;
  private final InstantSource clock;
  private final DroppedItems droppedItems;
  private final LegacyTransfers legacy;
  private final AdmissionRules admission;
  private final BooleanSupplier allNodesAreNew;
  private volatile BiPredicate<String, BatchId> outboxes = (_, _) -> true;
  private volatile Consumer<String> deadQueues = _ -> {};

  public TransferCalls(
      TransferDirectory directory,
      AdmissionRules admission,
      PartitionRouter router,
      InstantSource clock,
      DroppedItems droppedItems,
      BooleanSupplier allNodesAreNew) {
    this.allNodesAreNew = allNodesAreNew;
    this.directory = directory;
    this.admission = admission;
    this.router = router;
    this.clock = clock;
    this.droppedItems = droppedItems;
    legacy = new LegacyTransferCalls(directory, router, clock);
  }

  @Override
  public boolean allNodesAreNew() {
    return allNodesAreNew.getAsBoolean();
  }

  @Override
  public boolean exists(TransferSender sender) {
    return !directory.queues().isLoaded()
        || !directory.isAbsent(
            sender.queue(), () -> directory.find(sender.queue(), sender.partition()) == null);
  }

  @Override
  public Routing route(String name, List<Transfer> transfers) {
    ServedQueue queue = directory.find(name);
    if (queue == null) {
      return directory.isGone(name) ? new Routing.NoSuchQueue() : new Routing.Unavailable();
    }
    return queue.affinityKeys().route(transfers, deadline());
  }

  @Override
  public Routing routeAtOnce(String name, List<Transfer> transfers) {
    ServedQueue queue = directory.find(name);
    return queue == null ? new Routing.Unavailable() : queue.affinityKeys().routeAtOnce(transfers);
  }

  @Override
  public Availability availability(String name, PartitionKey anchor) {
    ServedQueue queue = directory.find(name);
    if (queue == null || queue.partition(anchor) == null) {
      return directory.isGone(name, anchor) ? Availability.GONE : Availability.UNKNOWN;
    }
    return admission.accepts(queue, Source.OUTGOING, 0) ? Availability.OPEN : Availability.PAUSED;
  }

  @Override
  public int partitionForCopies(String name, PartitionKey anchor) {
    ServedQueue queue = directory.find(name);
    if (queue == null || !queue.anchor().equals(anchor)) {
      return -1;
    }
    return admission.accepts(queue, Source.SUBSCRIPTION, 1) ? queue.partitionForFollowUps() : -1;
  }

  @Override
  public boolean leadsTo(TransferTarget target, PartitionKey anchor, PartitionKey partition) {
    ServedQueue queue = directory.find(target.queue());
    return queue != null
        && queue.anchor().equals(anchor)
        && target.partition() < queue.record().definition().partitions()
        && queue.partition(target.partition()) instanceof PartitionSlot slot
        && slot.key().equals(partition)
        && admission.accepts(queue, Source.OUTGOING, 0);
  }

  @Override
  public boolean isPaused(String name) {
    ServedQueue queue = directory.find(name);
    return queue != null && !admission.accepts(queue, Source.OUTGOING, 0);
  }

  @Override
  public List<Outcome<BatchDecision>> send(List<Offer> offers) {
    return Parallel.map(offers, this::send);
  }

  private Outcome<BatchDecision> send(Offer offer) {
    Outcome<BatchDecision> outcome = execute(offer.queue(), offer.partition(), offer.command());
    if (outcome instanceof Outcome.Refused<BatchDecision>(var message)
        && !offer.command().isCancellation()) {
      List<TransferItem> items = offer.command().transfers().stream().map(Transfer::item).toList();
      logRefusal(offer.queue(), message, items);
    }
    return outcome;
  }

  /// Whether `sender` no longer needs its receipt in the partition `target`. Blocks.
  ///
  /// @throws StorageException.Unavailable if the sender does not answer
  public boolean hasSettled(TransferSender sender, PartitionKey target) {
    Outcome<Boolean> outcome =
        execute(sender.queue(), sender.partition(), new TransferCommand.IsSettled(target));
    if (outcome instanceof Outcome.Done<Boolean>(var settled)) {
      return settled;
    }
    if (isDeleted(outcome)) {
      return true;
    }
    throw new StorageException.Unavailable(
        "partition %s of queue '%s' has sent items here, and must confirm that these transfers are finished, but it is unavailable: %s"
            .formatted(sender.partition(), sender.queue(), outcome),
        null);
  }

  /// Sets who executes [#provideDeadQueue]. It must be called before the service starts.
  public void provideDeadQueuesBy(Consumer<String> provider) {
    deadQueues = provider;
  }

  @Override
  public void provideDeadQueue(String queue) {
    deadQueues.accept(queue);
  }

  /// Sets who answers [#isClosed]. It must be called before the service starts.
  public void askOutboxesBy(BiPredicate<String, BatchId> isClosed) {
    outboxes = isClosed;
  }

  /// Whether an outbox no longer needs the receipt of an accepted batch. Blocks.
  ///
  /// @throws StorageException if the outbox's database does not answer
  public boolean isClosed(String outbox, BatchId batch) {
    return outboxes.test(outbox, batch);
  }

  /// Executes a command in a partition on any node, with one attempt. Blocks. It reports
  /// [Outcome.Reason#DELETED] only if the catalogue no longer has the partition.
  public <R> Outcome<R> execute(String queue, PartitionKey partition, Command<R> command) {
    PartitionSlot slot = directory.find(queue, partition);
    Outcome<R> outcome =
        slot == null
            ? new Outcome.NotExecuted<>(Outcome.Reason.DELETED)
            : router.tryOnOwner(slot, command, deadline());
    return isDeleted(outcome) && !directory.isGone(queue, partition)
        ? new Outcome.NotExecuted<>(Outcome.Reason.FAILING)
        : outcome;
  }

  private static boolean isDeleted(Outcome<?> outcome) {
    return outcome instanceof Outcome.NotExecuted<?>(var reason)
        && reason == Outcome.Reason.DELETED;
  }

  static void logRefusal(String queue, String message, List<TransferItem> items) {
    log.atError()
        .addKeyValue("queue", queue)
        .addKeyValue("message", message)
        .addKeyValue("items", items.size())
        .addKeyValue("first", items.getFirst().sourceId())
        .log(
            "the storage of a queue refuses dead-lettered or redriven items; they stay in their"
                + " source and are retried");
  }

  @Override
  public CancelTargets.@Nullable Target queue(String name) {
    ServedQueue queue = directory.find(name);
    return queue == null
        ? null
        : new CancelTargets.Target(
            queue.settings(), queue.partitions().stream().map(PartitionSlot::key).toList());
  }

  @Override
  public List<String> queueNames() {
    return directory.queues().all().stream().map(ServedQueue::name).toList();
  }

  @Override
  public Set<String> damagedQueues() {
    return directory.queues().damaged().names();
  }

  @Override
  public boolean catchUp() {
    return directory.catchUp().test(TIMEOUT);
  }

  @Override
  public <R> List<Outcome<R>> executeAll(List<CancelTargets.Request<R>> requests) {
    return Parallel.map(requests, one -> execute(one.queue(), one.partition(), one.command()));
  }

  @Override
  public LegacyTransfers legacy() {
    return legacy;
  }

  @Override
  public void dropped(PartitionKey partition, Map<DropReason, Integer> counts) {
    droppedItems.add(partition, counts);
  }

  private long deadline() {
    return Micros.of(clock.instant().plus(TIMEOUT));
  }
}
