package io.querator.queue;

import static java.util.Objects.requireNonNull;

import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.transfer.legacy.LegacyArrivals;
import io.querator.queue.transfer.legacy.LegacyTransfers;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.BatchDecision;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.ReceivedRecord;
import io.querator.storage.state.TransferSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// The targets of a [LoopHarness], which behave as its fields say. Each queue has one partition.
final class ScriptedTargets implements TransferTargets, LegacyTransfers {
  private final LoopHarness harness;

  ScriptedTargets(LoopHarness harness) {
    this.harness = harness;
  }

  @Override
  public boolean startsBatches() {
    return harness.startsBatches;
  }

  @Override
  public boolean allNodesAreNew() {
    return harness.allNodesAreNew;
  }

  @Override
  public boolean exists(TransferSender sender) {
    return !sender.queue().equals("deleted");
  }

  @Override
  public Routing route(String queue, List<Transfer> transfers) {
    List<Integer> all = IntStream.range(0, transfers.size()).boxed().toList();
    return switch (availability(queue)) {
      case TAKEN, REFUSED ->
          new Routing.Found(List.of(new Route(new PartitionKey(queue.hashCode()), all, null)));
      case NO_SUCH_QUEUE -> new Routing.NoSuchQueue();
      case FAILED -> new Routing.Unavailable();
    };
  }

  @Override
  public boolean leadsTo(TransferTarget target, PartitionKey anchor, PartitionKey partition) {
    return anchor.equals(partition) && availability(target.queue()) == Delivery.TAKEN;
  }

  private Delivery availability(String queue) {
    return isDeadQueue(queue) ? harness.delivery : harness.redelivery.apply(queue);
  }

  private boolean isDeadQueue(String queue) {
    return queue.equals(harness.loop.settings().deadQueue());
  }

  @Override
  public List<Outcome<BatchDecision>> send(List<Offer> offers) {
    return offers.stream().map(this::send).toList();
  }

  private Outcome<BatchDecision> send(Offer offer) {
    TransferCommand.Accept command = offer.command();
    if (harness.recipient != null) {
      return forward(command);
    }
    if (command.isCancellation()) {
      return new Outcome.Done<>(BatchDecision.declined(command.batch()));
    }
    return take(offer.queue(), command.transfers().stream().map(Transfer::item).toList())
        ? new Outcome.Done<>(new BatchDecision(command.batch(), true, List.of()))
        : new Outcome.Refused<>("refused by the test");
  }

  /// @return false if the target's database refuses the items
  private boolean take(String queue, List<TransferItem> items) {
    if (harness.refuses.test(items)) {
      return false;
    }
    List<TransferItem> arrived =
        isDeadQueue(queue)
            ? harness.dead
            : harness.redriven.computeIfAbsent(queue, _ -> new ArrayList<>());
    arrived.addAll(items);
    return true;
  }

  @SuppressWarnings("unchecked") // The recipient executes the command that it is given.
  private <R> Outcome<R> forward(Command<R> command) {
    return (Outcome<R>) requireNonNull(harness.recipient).apply(command);
  }

  @Override
  public LegacyTransfers legacy() {
    return this;
  }

  @Override
  public void dropped(PartitionKey partition, Map<DropReason, Integer> counts) {
    harness.dropped.add(counts);
  }

  @Override
  public Delivery deliver(TransferTarget target, List<TransferItem> items) {
    if (harness.recipient != null) {
      return forward(new TransferCommand.LegacyTakeDead(items)) instanceof Outcome.Done
          ? Delivery.TAKEN
          : Delivery.FAILED;
    }
    Delivery delivery = availability(target.queue());
    return delivery != Delivery.TAKEN || take(target.queue(), items) ? delivery : Delivery.REFUSED;
  }

  @Override
  public Outcome<Optional<CronRun.Ended>> runResult(TransferTarget target, TransferItem run) {
    return forward(new AddCommand.FindKey(ReceivedRecord.hash(run.sourceId())))
            instanceof Outcome.Done<Optional<KeyEntry>>(var key)
        ? new Outcome.Done<>(key.map(entry -> LegacyArrivals.runResult(entry, LoopHarness.KEY)))
        : new Outcome.NotExecuted<>(Outcome.Reason.FAILING);
  }

  @Override
  public void forget(TransferTarget target, List<KeyHash> keys) {}
}
