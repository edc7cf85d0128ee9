package io.querator.queue.chain;

import io.querator.queue.ItemId;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemAlias;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.AliasRecord;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Writes and deletes the [AliasRecord]s of a partition. Owned by the partition loop; lives for one
/// turn.
public final class Aliases {
  private final TurnContext turn;

  /// By position, the records of the items that have arrived from other queues.
  private final Map<Long, KeyEntry> arrivals = new HashMap<>();

  Aliases(TurnContext turn) {
    this.turn = turn;
  }

  /// Inserts an item, and a record for its alias if it has one.
  ///
  /// @param insert adds the row with the given content
  public ItemHead insert(
      ItemContent content, long createdAt, Function<ItemContent, ItemHead> insert) {
    boolean mayHaveAlias = turn.settings().keeping().keeps() && ItemAlias.mayBeIn(content.extra());
    ItemExtra extra = mayHaveAlias ? ItemExtra.decode(content.extra()) : ItemExtra.NONE;
    if (extra.alias().isEmpty()) {
      return insert.apply(content);
    }
    turn.useJobFormat();
    ItemAlias alias =
        extra.alias().createdAt() == 0
            ? new ItemAlias(extra.alias().name(), createdAt)
            : extra.alias();
    ItemHead head = insert.apply(content.with(extra.with(alias)));
    if (extra.origin().isEmpty()) {
      turn.changes().addKey(key(alias, ItemId.of(turn.memory().key(), head)));
    } else {
      arrivals.put(head.position(), key(alias, ItemId.parse(extra.origin())));
    }
    return head;
  }

  void release(JobRecordCleanup.LastRow row) {
    ItemAlias alias = row.extra().alias();
    if (!alias.isEmpty()) {
      arrivals.remove(row.head().position());
      turn.changes().removeKey(key(alias, ItemId.parse(row.origin())).hash());
    }
  }

  /// Adds the records that redriven jobs no longer have. This must follow [#release], because the
  /// kept row of such a job may expire in the same turn. Blocks if there are arrivals.
  void writeArrivals() {
    if (arrivals.isEmpty()) {
      return;
    }
    Set<KeyHash> hashes =
        arrivals.values().stream().map(KeyEntry::hash).collect(Collectors.toSet());
    Map<KeyHash, KeyEntry> stored = turn.rows().keysFrom(KeyEntry.KEPT, hashes);
    for (KeyEntry key : arrivals.values()) {
      if (!stored.containsKey(key.hash()) || turn.changes().removes(key.hash())) {
        turn.changes().addKey(key);
      }
    }
    arrivals.clear();
  }

  static KeyEntry key(ItemAlias alias, ItemId origin) {
    return new AliasRecord(
            alias.createdAt(), origin.second(), origin.partition().bits(), origin.serial())
        .encode(alias.name());
  }
}
