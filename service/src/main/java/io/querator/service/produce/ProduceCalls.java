package io.querator.service.produce;

import io.querator.client.Limits;
import io.querator.cluster.NodeId;
import io.querator.queue.AddCommand.FindKey;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Done;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Produced;
import io.querator.service.routing.KeyPlacement;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSelector;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.storage.Micros;
import io.querator.storage.state.KeyEntry;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Routes the produce calls of one queue to its partitions. Thread-safe.
///
/// A call without an idempotency key goes to the partition that [PartitionSelector] chooses. If
/// that partition has certainly not executed it, the next partition is tried. A call with an
/// idempotency key always goes to the same partition, so that a repeated call finds the result of
/// the first.
public final class ProduceCalls {
  private final Supplier<QueueView> view;
  private final PartitionRouter router;
  private final PartitionSelector selector;
  private final InstantSource clock;
  private volatile @Nullable Reason closed;

  /// Forwards a produce request, with its remaining time, to the node that owns a partition.
  @FunctionalInterface
  public interface Forwarder {
    Outcome<Produced> forward(NodeId owner, PartitionSlot slot);
  }

  public ProduceCalls(
      Supplier<QueueView> view,
      PartitionSelector selector,
      InstantSource clock,
      PartitionRouter router) {
    this.view = view;
    this.router = router;
    this.selector = selector;
    this.clock = clock;
  }

  public Placed<Produced> produce(Produce command, Forwarder forwarder, long deadline) {
    RequestKey key = command.key();
    return key == null
        ? anywhere(command, forwarder, deadline)
        : byIdempotencyKey(command, key, forwarder, deadline);
  }

  /// Adds the items to the given partition on this node, without trying any other partition.
  public Placed<Produced> produceIn(PartitionSlot slot, Produce command, long deadline) {
    Reason reason = closed;
    if (reason == null && command.key() != null) {
      slot.keyedAt(clock.instant());
    }
    Outcome<Produced> outcome =
        reason == null ? slot.produce(command, deadline) : new NotExecuted<>(reason);
    return new Placed<>(slot.index(), outcome);
  }

  private Outcome<Produced> at(
      PartitionSlot slot,
      Produce command,
      Forwarder forwarder,
      long deadline,
      BooleanSupplier elsewhere) {
    return router.tryOnOwner(
        slot,
        deadline,
        () -> slot.produce(command, deadline, elsewhere),
        owner -> forwarder.forward(owner, slot));
  }

  /// Rejects all future calls with `reason`.
  public void close(Reason reason) {
    closed = reason;
  }

  /// Returns the reason that was given to [#close], or null if calls are still accepted.
  @Nullable Reason closed() {
    return closed;
  }

  private Placed<Produced> anywhere(Produce command, Forwarder forwarder, long deadline) {
    return router.retry(
        deadline,
        _ -> tryEachPartition(command, forwarder, deadline),
        placed -> PartitionRouter.isMoved(placed.outcome()));
  }

  /// Tries one partition after another, until one has accepted the items or may have done so.
  private Placed<Produced> tryEachPartition(Produce command, Forwarder forwarder, long deadline) {
    List<PartitionSlot> tried = new ArrayList<>();
    BooleanSupplier elsewhere = () -> PartitionSelector.isElsewhere(view.get().slots(), tried);
    Placed<Produced> refusal = new Placed<>(0, new NotExecuted<>(Reason.FAILING));
    for (PartitionSlot slot = selector.forProduce(view.get().slots(), tried);
        slot != null && closed == null;
        slot = selector.forProduce(view.get().slots(), tried)) {
      Outcome<Produced> outcome = at(slot, command, forwarder, deadline, elsewhere);
      Placed<Produced> placed = new Placed<>(slot.index(), outcome);
      if (!shouldTryAnother(outcome) || isPast(deadline)) {
        return placed;
      }
      refusal = moreInformative(refusal, placed);
      tried.add(slot);
    }
    Reason reason = closed;
    return reason == null ? refusal : new Placed<>(0, new NotExecuted<>(reason));
  }

  /// Returns whether the command was certainly not executed, and another partition might accept it.
  private static boolean shouldTryAnother(Outcome<Produced> outcome) {
    return outcome instanceof NotExecuted<Produced>(var reason)
        && switch (reason) {
          case OVERLOADED, FAILING, MOVED, DELETED -> true;
          case TIMEOUT, SHUTDOWN, LEFT, PAUSED -> false;
        };
  }

  private static Placed<Produced> moreInformative(Placed<Produced> before, Placed<Produced> after) {
    if (before.outcome() instanceof NotExecuted<Produced>(var reason)
        && reason == Reason.OVERLOADED) {
      return before;
    }
    return after;
  }

  private boolean isPast(long deadline) {
    return deadline <= Micros.of(clock.instant());
  }

  /// The key makes it safe to repeat an attempt whose outcome is unknown. That attempt may have
  /// added the items, so the outcome of the request stays unknown unless a later attempt succeeds.
  private Placed<Produced> byIdempotencyKey(
      Produce command, RequestKey key, Forwarder forwarder, long deadline) {
    AtomicBoolean uncertain = new AtomicBoolean();
    Placed<Produced> last =
        router.retry(
            deadline,
            _ -> byIdempotencyKeyOnce(command, key, forwarder, deadline),
            placed -> {
              if (placed.outcome() instanceof Outcome.Unknown<Produced>(var late)) {
                uncertain.set(true);
                return !late;
              }
              return PartitionRouter.isMoved(placed.outcome());
            });
    return uncertain.get() && !(last.outcome() instanceof Done<Produced>) ? last.uncertain() : last;
  }

  private Placed<Produced> byIdempotencyKeyOnce(
      Produce command, RequestKey key, Forwarder forwarder, long deadline) {
    Reason reason = closed;
    if (reason != null) {
      return new Placed<>(0, new NotExecuted<>(reason));
    }
    QueueView now = view.get();
    List<PartitionSlot> active = now.slots().stream().filter(PartitionSlot::isActive).toList();
    PartitionSlot slot = KeyPlacement.partition(key.key(), active);
    if (mayHaveMoved(now)) {
      for (PartitionSlot old : KeyPlacement.partitionsAtAnyTime(key.key(), now.slots())) {
        Placed<Produced> known = old == slot ? null : known(old, command, key, deadline);
        if (known != null) {
          return known;
        }
      }
    }
    slot.keyedAt(clock.instant());
    return new Placed<>(slot.index(), at(slot, command, forwarder, deadline, () -> false));
  }

  private boolean mayHaveMoved(QueueView now) {
    boolean ever = !now.record().repartitionedAt().equals(now.record().createdAt());
    Instant until = now.repartitionedAt().plus(Limits.IDEMPOTENCY_KEY_RETENTION);
    return ever && clock.instant().isBefore(until);
  }

  /// Looks the idempotency key up in one of its former partitions. Returns null if that partition
  /// does not know the key, and otherwise the result for the request.
  private @Nullable Placed<Produced> known(
      PartitionSlot old, Produce command, RequestKey key, long deadline) {
    Outcome<Optional<KeyEntry>> outcome = router.tryOnOwner(old, new FindKey(key.key()), deadline);
    return switch (outcome) {
      case Done<Optional<KeyEntry>>(var found) ->
          found
              .map(entry -> Produced.seen(entry, old.key(), command, key))
              .map(seen -> new Placed<Produced>(old.index(), new Done<>(seen)))
              .orElse(null);
      // A partition is only dropped after its idempotency keys have expired.
      case NotExecuted<Optional<KeyEntry>>(var reason) when reason == Reason.DELETED -> null;
      case NotExecuted<Optional<KeyEntry>>(var reason) ->
          new Placed<>(old.index(), new NotExecuted<>(reason));
      // A lookup changes nothing, so the produce request has certainly not been executed.
      case Outcome.Unknown<Optional<KeyEntry>> _, Outcome.Refused<Optional<KeyEntry>> _ ->
          new Placed<>(old.index(), new NotExecuted<>(Reason.FAILING));
    };
  }
}
