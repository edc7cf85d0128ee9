package io.querator.queue.flow.dedup;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.turn.IdempotentPositions;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.IdPairRecord;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.IdempotencyRecord.Delayed;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Stores the result of a produce with `Unique` items, so that a repeated request gets the same
/// result. Owned by the partition loop; lives for one command.
///
/// If [IdempotentPositions] cannot compute the ids, the request's [IdempotencyRecord] gets a new
/// number instead of the first position. That number identifies [IdPairRecord]s of the same minute,
/// which hold the ids.
public record UniqueAnswers(TurnContext turn, Produce produce, RequestKey key) {
  /// @param scheduled how many of the items are delayed
  /// @param localIds see [UniqueProduce#localIds]
  public void write(Produced answer, int scheduled, Map<ItemId, ItemId> localIds) {
    List<ItemId> ids = answer.ids().stream().map(id -> localIds.getOrDefault(id, id)).toList();
    List<NewItem> items = produce.newItems();
    KeyEntry entry =
        IdempotentPositions.entry(key, items, ids.getFirst().position(), scheduled, turn);
    if (answer.duplicates().isEmpty()
        && IdempotentPositions.ids(IdempotencyRecord.decode(entry), turn.memory().key(), items)
            .equals(ids)) {
      turn.changes().addKey(entry);
      return;
    }
    long number = turn.memory().nextLease();
    int minute = entry.minute();
    turn.changes()
        .addKey(
            new IdempotencyRecord(key.request(), minute, number, ids.size(), Delayed.UNKNOWN, 0)
                .encode(key.key()));
    if (produce.wantsIds()) {
      writePairs(new Produced(answer.result(), ids, answer.duplicates()), hashes(number), minute);
      writeOrigins(answer, number, minute);
    }
  }

  private void writeOrigins(Produced answer, long number, int minute) {
    for (int item : answer.duplicates()) {
      ItemId id = answer.ids().get(item);
      if (!id.partition().equals(turn.memory().key())) {
        turn.changes()
            .addKey(
                new IdPairRecord.Origin(id.second(), id.partition().bits(), id.serial())
                    .encode(IdPairRecord.Origin.hash(number, item), minute));
      }
    }
  }

  /// Puts what [#writeOrigins] has stored into `ids`. Blocks.
  private void readOrigins(List<ItemId> ids, List<Integer> duplicates, long number, int minute) {
    Map<KeyHash, Integer> items = new HashMap<>();
    duplicates.forEach(item -> items.put(IdPairRecord.Origin.hash(number, item), item));
    Map<KeyHash, KeyEntry> stored = turn.rows().keysFrom(minute, items.keySet());
    items.forEach((hash, item) -> {
      KeyEntry row = stored.getOrDefault(hash, turn.changes().added(hash));
      if (row != null) {
        IdPairRecord.Origin origin = IdPairRecord.Origin.decode(row);
        ids.set(
            item,
            new ItemId(origin.second(), new PartitionKey(origin.partition()), origin.serial()));
      }
    });
  }

  private void writePairs(Produced answer, List<KeyHash> hashes, int minute) {
    List<ItemId> ids = answer.ids();
    boolean[] duplicates = new boolean[2 * hashes.size()];
    answer.duplicates().forEach(item -> duplicates[item] = true);
    for (int pair = 0; pair < hashes.size(); pair++) {
      ItemId even = ids.get(2 * pair);
      ItemId odd = ids.get(Math.min(2 * pair + 1, ids.size() - 1));
      IdPairRecord stored =
          new IdPairRecord(
              new IdPairRecord.Item(even.second(), even.serial(), duplicates[2 * pair]),
              new IdPairRecord.Item(odd.second(), odd.serial(), duplicates[2 * pair + 1]));
      turn.changes().addKey(stored.encode(hashes.get(pair), minute));
    }
  }

  /// Like [Produced#seen], but also reads the stored ids and duplicates. Blocks.
  public Produced read(KeyEntry entry) {
    Produced seen = Produced.seen(entry, turn.memory().key(), produce, key);
    IdempotencyRecord request = IdempotencyRecord.decode(entry);
    // The number of items differs if the first request was split differently.
    if (!seen.equals(Produced.REPEATED)
        || !produce.wantsIds()
        || request.delayed() != Delayed.UNKNOWN
        || request.items() != produce.newItems().size()) {
      return seen;
    }
    List<KeyHash> hashes = hashes(request.first());
    Map<KeyHash, KeyEntry> stored = turn.rows().keysFrom(entry.minute(), Set.copyOf(hashes));
    List<ItemId> ids = new ArrayList<>();
    List<Integer> duplicates = new ArrayList<>();
    for (int item = 0; item < request.items(); item++) {
      KeyHash hash = hashes.get(item / 2);
      KeyEntry row = stored.containsKey(hash) ? stored.get(hash) : turn.changes().added(hash);
      if (row == null) {
        return seen; // The first request did not ask for ids.
      }
      IdPairRecord pair = IdPairRecord.decode(row);
      IdPairRecord.Item answer = item % 2 == 0 ? pair.even() : pair.odd();
      ids.add(new ItemId(answer.second(), turn.memory().key(), answer.serial()));
      if (answer.duplicate()) {
        duplicates.add(item);
      }
    }
    if (turn.settings().keeping().keeps() && !duplicates.isEmpty()) {
      readOrigins(ids, duplicates, request.first(), entry.minute());
    }
    return new Produced(Produced.Result.REPEATED, ids, duplicates);
  }

  private List<KeyHash> hashes(long number) {
    return IdPairRecord.hashes(number, Math.ceilDiv(produce.newItems().size(), 2));
  }
}
