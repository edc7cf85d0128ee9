package io.querator.storage.memory;

import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import io.querator.storage.encoding.OldChanges;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Stores the access data in memory. Thread-safe.
public final class MemoryAccessLog implements AccessLog {
  private final TreeMap<Long, AccessChange> changes = new TreeMap<>();
  private final Map<String, Instant> uses = new HashMap<>();

  @Override
  public synchronized List<AccessChange> after(long revision, int max) {
    return changes.tailMap(revision, false).values().stream().limit(max).toList();
  }

  @Override
  public synchronized boolean add(List<AccessChange> added) {
    long next = changes.isEmpty() ? 1 : changes.lastKey() + 1;
    if (AccessLog.first(added) != next) {
      return false;
    }
    added.forEach(change -> changes.put(change.revision(), change));
    return true;
  }

  @Override
  public synchronized void erase(String kind, List<String> ids, long before) {
    changes
        .headMap(before)
        .replaceAll((revision, change) ->
            change.kind().equals(kind) && ids.contains(change.id())
                ? new AccessChange(revision, kind, change.id(), null, change.changedAt())
                : change);
  }

  @Override
  public synchronized void tidy(Instant before) {
    OldChanges old = OldChanges.of(List.copyOf(changes.values()), before);
    old.revisions().forEach(changes::remove);
    uses.keySet().retainAll(old.live());
  }

  @Override
  public synchronized void used(Map<String, Instant> lastUse) {
    lastUse.forEach((key, time) ->
        uses.merge(
            key,
            time.truncatedTo(ChronoUnit.MICROS),
            (one, other) -> one.isBefore(other) ? other : one));
  }

  @Override
  public synchronized Map<String, Instant> lastUses() {
    return Map.copyOf(uses);
  }
}
