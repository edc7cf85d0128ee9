package io.querator.service.ownership;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ControlCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.queue.flow.FlowStats;
import io.querator.queue.flow.limit.LimitCoordinator;
import io.querator.queue.flow.limit.LimitScope;
import io.querator.queue.flow.limit.PartAnswer;
import io.querator.queue.flow.limit.PartChange;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.PartitionKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives a [LimitCoordinator] access to the partitions that its queue had when this object was
/// created. Thread-safe.
final class LimitedPartitions implements LimitCoordinator.Partitions {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final LimitScope scope;
  private final Map<PartitionKey, PartitionSlot> slots = new LinkedHashMap<>();
  private final Partition first;
  private final PartitionRouter router;
  private final InstantSource clock;

  LimitedPartitions(
      ServedQueue served, Partition first, PartitionRouter router, InstantSource clock) {
    this.first = first;
    this.router = router;
    this.clock = clock;
    scope = served.settings().scope();
    served.partitions().forEach(slot -> slots.put(slot.key(), slot));
  }

  /// Returns whether this object is still valid: the first partition is still open, and neither the
  /// queue's definition nor its number of partitions has changed.
  boolean areOf(ServedQueue served) {
    return served.partitions().getFirst().isOpen(first)
        && served.settings().scope().equals(scope)
        && served.partitions().size() == slots.size();
  }

  @Override
  public List<PartitionKey> keys() {
    return List.copyOf(slots.keySet());
  }

  @Override
  public @Nullable FlowStats stats(PartitionKey key) {
    PartitionSlot slot = requireNonNull(slots.get(key));
    return slot.healthForChoice() == PartitionSlot.Health.SERVING ? slot.load().flow() : null;
  }

  @Override
  public Map<PartitionKey, PartAnswer> change(Map<PartitionKey, PartChange> changes) {
    var asked = List.copyOf(changes.entrySet());
    List<Outcome<PartAnswer>> outcomes =
        Parallel.map(asked, one -> call(requireNonNull(slots.get(one.getKey())), one.getValue()));
    Map<PartitionKey, PartAnswer> answers = new HashMap<>();
    for (int i = 0; i < asked.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done<PartAnswer>(var answer)) {
        answers.put(asked.get(i).getKey(), answer);
      }
    }
    return answers;
  }

  private Outcome<PartAnswer> call(PartitionSlot slot, PartChange change) {
    long deadline = Micros.of(clock.instant().plus(TIMEOUT));
    if (slot.index() == first.index()) {
      return first.call(new ControlCommand.ChangePart(change), deadline);
    }
    Outcome<PartAnswer> outcome =
        router.tryOnOwner(slot, new ControlCommand.ChangePart(change), deadline);
    if (!slot.isServedHere()) {
      slot.load()
          .remoteFlow(
              outcome instanceof Outcome.Done<PartAnswer>(var answer) ? answer.stats() : null);
    }
    return outcome;
  }
}
