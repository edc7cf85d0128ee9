package io.querator.queue.loop;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.flow.dedup.ItemIdentity;
import io.querator.queue.flow.dedup.KeyFilters;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.PartitionStore;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Collects the keys that a turn's commands refer to, and reads those that the [KeyFilters] cannot
/// rule out. Owned by the partition loop; lives for one turn.
final class KeyLookup {
  /// The idempotency keys of produce requests.
  final List<KeyHash> requests = new ArrayList<>();

  /// The unique keys of new items, without their twins.
  final List<KeyHash> unique = new ArrayList<>();

  /// Keys of any kind that are always read.
  final List<KeyHash> unfiltered = new ArrayList<>();

  final IdentityHashMap<NewItem, ItemIdentity> identities = new IdentityHashMap<>(0);

  void addUnique(NewItem item) {
    unique.addAll(identities.computeIfAbsent(item, ItemIdentity::of).keysToRead());
  }

  boolean isEmpty() {
    return requests.isEmpty() && unique.isEmpty() && unfiltered.isEmpty();
  }

  /// Returns the keys that are stored. May block.
  Map<KeyHash, KeyEntry> read(PartitionStore store, PartitionMemory memory, long now) {
    KeyFilters filters = memory.keyFilters;

    if (!requests.isEmpty() || !unique.isEmpty()) {
      filters.beginLookup(store, memory, now);
    }
    Set<KeyHash> hashes = new HashSet<>(unfiltered);
    for (KeyHash hash : requests) {
      if (filters.mayHaveRequest(hash)) {
        hashes.add(hash);
      }
    }
    // An SQL database searches each minute for each hash, and unique keys have no minute.
    int fromMinute = hashes.isEmpty() ? KeyEntry.KEPT : memory.firstKeyMinute(now);
    for (KeyHash hash : unique) {
      if (filters.mayHave(hash)) {
        hashes.add(hash);
        hashes.add(hash.twin());
      }
    }
    return hashes.isEmpty() ? Map.of() : store.keys(memory.opened(), hashes, fromMinute);
  }
}
