package io.querator.queue.flow.affinity;

import io.querator.queue.AddCommand;
import io.querator.queue.Command;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.dedup.IdempotentProduce;
import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.model.Admission;
import io.querator.queue.model.Layout;
import io.querator.queue.model.Presence;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides whether this partition accepts items that have an [AffinityKey], so that a tenant or
/// group is never in two partitions at once. Owned by the partition loop; lives for one command.
///
/// The guard rejects a [displaced key][Layout#isDisplacedKey] that has nothing left here, and any
/// sender whose [Layout] is older than one that the partition has seen. For example, once partition
/// 0 has reported that the tenant `acme` has left for partition 2, a node that still uses the old
/// partition count cannot bring `acme` back. See ADR 0037.
public final class AffinityGuard {
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final IncomingItems incoming;

  public AffinityGuard(TurnContext turn, IncomingItems incoming) {
    this.turn = turn;
    this.incoming = incoming;
    memory = turn.memory();
  }

  public Optional<Presence> find(AddCommand.FindAffinityKeys question) {
    Layout layout = question.layout();
    if (!memory.layout.follow(layout, turn)) {
      return Optional.empty();
    }
    Set<AffinityKey> displacedKeys =
        question.affinityKeys().stream().filter(layout::isDisplacedKey).collect(Collectors.toSet());
    Set<AffinityKey> staying = staying(displacedKeys);
    Set<KeyHash> known = question.keys().stream().filter(this::isKnown).collect(Collectors.toSet());
    Map<AffinityKey, Double> tokens = new HashMap<>();
    boolean vacated = true;
    if (memory.backlogs.hasSubqueues()) {
      displacedKeys.stream()
          .filter(affinityKey -> affinityKey.isTenant() && !staying.contains(affinityKey))
          .forEach(affinityKey ->
              memory
                  .flow()
                  .tenants
                  .tokens(affinityKey)
                  .ifPresent(left -> tokens.put(affinityKey, left)));
      vacated = memory.flow().displacedKeyScan.isVacated(layout, turn);
    }
    if (vacated || staying.size() < displacedKeys.size()) {
      turn.proveOwnership();
    }
    return Optional.of(new Presence(staying, known, tokens, vacated));
  }

  /// Executes the wrapped command, or returns empty if its items are rejected.
  ///
  /// @param execute executes the wrapped command like any other command of the turn
  public Optional<Object> take(
      AddCommand.AtAffinityKey<?> command, Function<Command<?>, Object> execute) {
    Admission admission = command.admission();
    Layout layout = admission.layout();
    Set<AffinityKey> arriving = arriving(command);
    Set<AffinityKey> displacedKeys =
        arriving.stream().filter(layout::isDisplacedKey).collect(Collectors.toSet());
    if (!memory.layout.follow(layout, turn) || !staying(displacedKeys).containsAll(displacedKeys)) {
      return Optional.empty();
    }
    FlowControl flow = memory.flow();
    boolean withKey = !ArrivalKeys.of(command, 0).isEmpty();
    flow.displacedKeyScan.follow(layout, turn.now());
    arriving.forEach(affinityKey -> flow.displacedKeyScan.used(affinityKey, withKey, turn.now()));
    admission
        .tokens()
        .forEach(
            (affinityKey, left) -> flow.subqueues.reindex(flow.tenants.lower(affinityKey, left)));
    return Optional.of(
        command.brought() instanceof AddCommand.Produce produce && produce.key() != null
            ? new IdempotentProduce(turn, incoming, produce, produce.key()).add(admission)
            : execute.apply(command.brought()));
  }

  /// Returns the affinity keys of the items that are new, and not repeats of an earlier request.
  private Set<AffinityKey> arriving(AddCommand.AtAffinityKey<?> command) {
    List<AffinityKey> affinityKeys = command.admission().affinityKeys();
    return IntStream.range(0, affinityKeys.size())
        .filter(item -> ArrivalKeys.of(command, item).stream().noneMatch(this::isKnown))
        .mapToObj(affinityKeys::get)
        .collect(Collectors.toSet());
  }

  private boolean isKnown(KeyHash key) {
    return incoming.known(key) != null;
  }

  /// Returns the `displacedKeys` that still have a row or a pin in this partition. Blocks. Cleared
  /// rows count until they are deleted, which only delays the key's move.
  private Set<AffinityKey> staying(Set<AffinityKey> displacedKeys) {
    if (displacedKeys.isEmpty() || !memory.backlogs.hasSubqueues()) {
      return Set.of();
    }
    Set<AffinityKey> staying = new HashSet<>(memory.flow().pins.among(displacedKeys, turn));
    List<AffinityKey> others =
        displacedKeys.stream().filter(affinityKey -> !staying.contains(affinityKey)).toList();
    turn.rows().tenants().affinityKeysNear(others.stream().filter(AffinityKey::isTenant)).stream()
        .filter(displacedKeys::contains)
        .forEach(staying::add);
    staying.addAll(
        withRows(others.stream().filter(affinityKey -> !affinityKey.isTenant()).toList()));
    return staying;
  }

  private List<AffinityKey> withRows(List<AffinityKey> groups) {
    if (groups.isEmpty()) {
      return List.of();
    }
    List<DueRange> ranges = new ArrayList<>();
    for (int priority : turn.rows().keyedPriorities()) {
      groups.forEach(affinityKey -> ranges.add(affinityKey.rows(priority)));
    }
    return firsts(ranges).map(head -> AffinityKey.of(head.subqueue())).toList();
  }

  private Stream<ItemHead> firsts(List<DueRange> ranges) {
    return turn.rows().firsts(ranges, 1).stream().flatMap(List::stream);
  }
}
