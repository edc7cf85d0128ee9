package io.querator.queue.flow.dedup;

import io.querator.queue.ItemId;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.UniqueRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the first ids of the items that new items duplicate. A queue with `keep` returns these
/// instead of the current ids, because `queue.wait` finds an item by its first id. Owned by the
/// partition loop. The lookups block.
record FirstIds(TurnContext turn) {
  /// Records where a delayed item was first stored, because its unique key now points to `woken`.
  /// The key can outlive the item, whose row then no longer shows its first id.
  ///
  /// @param key the item's unique key before the move
  void remember(UniqueRecord key, ItemHead woken) {
    if (turn.settings().keeping().keeps() && key.until() > turn.now() + turn.memory().clockOffset) {
      turn.changes().addKey(key.encode(UniqueRecord.hashOfFirstPlace(woken.position())));
    }
  }

  /// Replaces what [#remember] has recorded if the item had moved before, so that [#ofKeys] follows
  /// at most two records however often an item is rescheduled.
  void shorten(UniqueRecord key, ItemHead moved) {
    KeyHash hash = UniqueRecord.hashOfFirstPlace(moved.position());
    if (turn.changes().added(hash) != null) {
      turn.rows()
          .keysFrom(KeyEntry.KEPT, Set.of(UniqueRecord.hashOfFirstPlace(key.position())))
          .values()
          .forEach(first -> turn.changes().addKey(UniqueRecord.decode(first).encode(hash)));
    }
  }

  /// @param ids of items that unique keys point to, and that may have ended
  /// @return the first ids of those that have moved
  Map<ItemId, ItemId> ofKeys(List<ItemId> ids) {
    if (ids.isEmpty()) {
      return Map.of();
    }
    Set<KeyHash> hashes = ids.stream().map(FirstIds::hash).collect(Collectors.toSet());
    Map<KeyHash, KeyEntry> stored = turn.rows().keysFrom(KeyEntry.KEPT, hashes);
    Map<ItemId, ItemId> first = new HashMap<>();
    for (ItemId id : ids) {
      KeyEntry key = stored.getOrDefault(hash(id), turn.changes().added(hash(id)));
      if (key != null) {
        UniqueRecord place = UniqueRecord.decode(key);
        first.put(id, ItemId.of(id.partition(), place.placedAt(), place.position()));
      }
    }
    // An item that was rescheduled has moved more than once.
    Map<ItemId, ItemId> earlier = ofKeys(List.copyOf(first.values()));
    first.replaceAll((_, id) -> earlier.getOrDefault(id, id));
    return first;
  }

  private static KeyHash hash(ItemId id) {
    return UniqueRecord.hashOfFirstPlace(id.position());
  }

  /// @param ids of items that are in the queue
  /// @return the first ids of those that have moved
  Map<ItemId, ItemId> ofRows(List<ItemId> ids) {
    Map<Long, String> origins = turn.rows().origins(ids.stream().map(ItemId::position).toList());
    Map<ItemId, ItemId> first = new HashMap<>();
    for (ItemId id : ids) {
      String origin = origins.getOrDefault(id.position(), "");
      if (!origin.isEmpty()) {
        first.put(id, ItemId.parse(origin));
      }
    }
    return first;
  }
}
