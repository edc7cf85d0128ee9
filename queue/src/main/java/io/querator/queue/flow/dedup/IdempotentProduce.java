package io.querator.queue.flow.dedup;

import io.querator.queue.AddCommand;
import io.querator.queue.Produced;
import io.querator.queue.ProducedParts;
import io.querator.queue.flow.affinity.ArrivalKeys;
import io.querator.queue.model.Admission;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;

/// Executes a produce that has an idempotency key and items with [AffinityKey]s. It adds only the
/// items of those affinity keys for which the idempotency key is not stored yet; see [ArrivalKeys].
/// Owned by the partition loop; lives for one command.
public record IdempotentProduce(
    TurnContext turn,
    IncomingItems incoming,
    AddCommand.Produce produce,
    AddCommand.RequestKey key) {
  public Produced add(Admission admission) {
    SequencedSet<KeyHash> unknown = new LinkedHashSet<>();
    List<Integer> missing = new ArrayList<>();
    // Items that were added together have entries that differ only in their hashes. Giving all
    // entries the same hash therefore groups those items.
    Map<KeyEntry, List<Integer>> seen = new HashMap<>();
    for (int item = 0; item < admission.affinityKeys().size(); item++) {
      List<KeyHash> hashes =
          ArrivalKeys.of(produce, item, admission.affinityKeys().get(item), admission.layout());
      Optional<KeyEntry> entry =
          hashes.stream().map(incoming::known).filter(Objects::nonNull).findFirst();
      if (entry.isPresent()) {
        seen.computeIfAbsent(entry.get().withHash(key.key()), _ -> new ArrayList<>()).add(item);
      } else {
        missing.add(item);
        unknown.add(hashes.getFirst());
      }
    }
    KeyEntry claim = incoming.known(key.key());
    if (Stream.concat(Stream.ofNullable(claim), seen.keySet().stream())
        .anyMatch(entry -> !IdempotencyRecord.decode(entry).request().equals(key.request()))) {
      return Produced.KEY_REUSED;
    }
    if (claim == null && admission.whole()) {
      unknown.add(key.key());
    }
    ProducedParts parts = new ProducedParts(produce);
    seen.forEach(
        (entry, items) -> parts.add(items, incoming.repeated(entry, produce.only(items), key)));
    if (!missing.isEmpty()) {
      parts.add(missing, add(produce.only(missing).newItems(), unknown));
    }
    return parts.whole();
  }

  private Produced add(List<AddCommand.NewItem> items, SequencedSet<KeyHash> hashes) {
    AddCommand.RequestKey first = new AddCommand.RequestKey(hashes.removeFirst(), key.request());
    Produced added =
        incoming.produce(
            new AddCommand.Produce(items, produce.arrivedAt(), first, produce.wantsIds()));
    KeyEntry entry = Objects.requireNonNull(incoming.known(first.key()));
    hashes.forEach(hash -> turn.changes().addKey(entry.withHash(hash)));
    return added;
  }
}
