package io.querator.service.produce;

import io.querator.queue.AddCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.service.routing.PartitionRouter;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.service.routing.QueueView;
import io.querator.storage.Micros;
import io.querator.storage.Parallel;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.state.KeyHash;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Finds the partitions that items with an [AffinityKey] must be sent to. Thread-safe.
///
/// Normally the partition is computed from the key. After the number of partitions has changed,
/// however, a key stays in its former partition for as long as it has items there, and is called a
/// *displaced key*. The resolver therefore asks a key's former partitions first, until they report
/// that they are *vacated*, which means that they have no displaced keys left. ADR 0037 gives the
/// reasons.
final class AffinityResolver {
  private final PartitionRouter router;

  /// The last [Layout#version] under which each partition reported being vacated, by partition
  /// index.
  private final Map<Integer, Long> vacated = new ConcurrentHashMap<>();

  AffinityResolver(PartitionRouter router) {
    this.router = router;
  }

  /// An item whose partition has to be found.
  ///
  /// @param item the item's zero-based index in its command
  /// @param keys the idempotency keys that show whether the item has already arrived, see
  ///   [io.querator.queue.flow.affinity.ArrivalKeys]
  record Sought(int item, AffinityKey affinityKey, List<KeyHash> keys) {}

  /// The answers of the partitions that were asked.
  record Found(QueueView view, Map<PartitionSlot, Presence> answers) {
    /// Returns the partition that has already received the item. Failing that, returns the
    /// partition that still holds its displaced key, or else the partition that the key currently
    /// maps to.
    PartitionSlot slot(Sought sought) {
      return where(presence -> sought.keys().stream().anyMatch(presence.keys()::contains))
          .or(() -> where(presence -> presence.displacedKeys().contains(sought.affinityKey())))
          .orElseGet(() -> present(view, sought.affinityKey()));
    }

    private Optional<PartitionSlot> where(Predicate<Presence> has) {
      return answers.entrySet().stream()
          .filter(answer -> has.test(answer.getValue()))
          .map(Map.Entry::getKey)
          .findFirst();
    }

    /// @param whole whether `items` are all items of their request
    Admission admission(PartitionSlot slot, List<Sought> items, boolean whole) {
      List<AffinityKey> affinityKeys = items.stream().map(Sought::affinityKey).toList();
      Map<AffinityKey, Double> tokens = new HashMap<>();
      answers
          .values()
          .forEach(presence ->
              presence
                  .tokens()
                  .forEach((affinityKey, left) -> tokens.merge(affinityKey, left, Math::min)));
      tokens.keySet().retainAll(Set.copyOf(affinityKeys));
      return new Admission(layout(view.record(), slot), affinityKeys, whole, tokens);
    }
  }

  static Layout layout(QueueRecord record, PartitionSlot slot) {
    Instant changedAt = record.repartitionedAt();
    long version = changedAt.equals(record.createdAt()) ? Layout.FIRST : Micros.of(changedAt);
    return new Layout(version, record.definition().partitions(), slot.index());
  }

  /// Returns the partition that an affinity key currently maps to. The active partitions are the
  /// first slots, without gaps, so a partition's index is also its place in the list.
  static PartitionSlot present(QueueView view, AffinityKey affinityKey) {
    return view.slots().get(affinityKey.partition(view.record().definition().partitions()));
  }

  /// Returns the former partitions of `affinityKey` that may still hold its items.
  List<PartitionSlot> earlier(QueueView view, AffinityKey affinityKey) {
    long version = layout(view.record(), view.slots().getFirst()).version();
    if (version == Layout.FIRST || affinityKey.isNone()) {
      return List.of();
    }
    int present = present(view, affinityKey).index();
    return affinityKey.partitionsUpTo(view.slots().getLast().index() + 1).stream()
        .filter(index -> index != present && vacated.getOrDefault(index, Layout.FIRST) != version)
        .flatMap(index -> view.slots().stream().filter(slot -> slot.index() == index))
        .toList();
  }

  /// Like [#find], if no partition has to be asked.
  Optional<Found> findWithoutAsking(QueueView view, List<Sought> items) {
    return items.stream().allMatch(item -> earlier(view, item.affinityKey()).isEmpty())
        ? Optional.of(new Found(view, Map.of()))
        : Optional.empty();
  }

  /// Asks the partitions that may hold the items' affinity keys, and blocks. Asking changes
  /// nothing, so every failure is returned as [NotExecuted].
  Placed<Found> find(QueueView view, List<Sought> items, long deadline) {
    Map<PartitionSlot, List<Sought>> questions = new HashMap<>();
    for (Sought item : items) {
      List<PartitionSlot> asked = new ArrayList<>(earlier(view, item.affinityKey()));
      if (!asked.isEmpty() && !item.keys().isEmpty()) {
        asked.add(
            // An earlier attempt may have delivered the item to the key's current partition.
            present(view, item.affinityKey()));
      }
      asked.forEach(slot -> questions.computeIfAbsent(slot, _ -> new ArrayList<>()).add(item));
    }
    Map<PartitionSlot, Presence> answers = new HashMap<>();
    for (var answer :
        Parallel.map(
            List.copyOf(questions.entrySet()),
            one -> Map.entry(one.getKey(), ask(view, one.getKey(), one.getValue(), deadline)))) {
      PartitionSlot slot = answer.getKey();
      if (!(answer.getValue() instanceof Outcome.Done<Optional<Presence>>(var presence))
          || presence.isEmpty()) {
        Reason reason = answer.getValue() instanceof NotExecuted<?>(var why) ? why : Reason.MOVED;
        return new Placed<>(slot.index(), new NotExecuted<>(reason));
      }
      answers.put(slot, presence.get());
      if (presence.get().vacated()) {
        vacated.merge(slot.index(), layout(view.record(), slot).version(), Math::max);
      }
    }
    return new Placed<>(0, new Outcome.Done<>(new Found(view, answers)));
  }

  private Outcome<Optional<Presence>> ask(
      QueueView view, PartitionSlot slot, List<Sought> items, long deadline) {
    AddCommand.FindAffinityKeys question =
        new AddCommand.FindAffinityKeys(
            layout(view.record(), slot),
            items.stream().map(Sought::affinityKey).collect(Collectors.toSet()),
            items.stream().flatMap(item -> item.keys().stream()).collect(Collectors.toSet()));
    return router.tryOnOwner(slot, question, deadline);
  }
}
