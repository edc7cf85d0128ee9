package io.querator.queue.loop;

import io.querator.queue.change.TurnChanges;
import io.querator.queue.flow.TurnRows;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyKind;
import java.util.List;

/// The keys of one kind that a sweep deletes in order. Each has a positive number as its
/// [io.querator.storage.state.KeyHash#low]. Owned by the partition loop.
///
/// A read starts at the lowest key that may still exist. From the start of the kind, it would step
/// over every deleted key that the database keeps for a long transaction.
public final class NumberedKeys {
  private final KeyKind kind;

  /// No key has a lower number, unless it was added since the last read.
  private long lowest = 1;

  private long lowestAdded = Long.MAX_VALUE;

  public NumberedKeys(KeyKind kind) {
    this.kind = kind;
  }

  public void add(KeyEntry key, TurnChanges changes) {
    changes.addKey(key);
    lowestAdded = Math.min(lowestAdded, key.hash().low());
  }

  /// Reads the first committed keys. Must be called at most once in a turn. Blocks.
  public List<KeyEntry> first(int max, TurnRows rows) {
    List<KeyEntry> page =
        rows.keysBetween(
            kind.numbered(Math.min(lowest, lowestAdded) - 1), kind.numbered(Long.MAX_VALUE), max);
    // The page lacks the keys that the current turn has added.
    lowest = page.isEmpty() ? lowestAdded : Math.min(lowestAdded, page.getFirst().hash().low());
    lowestAdded = Long.MAX_VALUE;
    return page;
  }
}
