package io.querator.queue.turn;

import io.querator.queue.AddCommand;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.Command;
import io.querator.queue.ItemId;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.state.IdempotencyRecord;
import io.querator.storage.state.IdempotencyRecord.Delayed;
import io.querator.storage.state.KeyEntry;
import java.util.ArrayList;
import java.util.List;

/// Writes the [IdempotencyRecord] of a produce request, and computes the ids of the request's items
/// from it when the request is repeated. The items themselves may be gone by then.
public final class IdempotentPositions {
  private IdempotentPositions() {}

  /// @param first the position of the first item
  /// @param scheduled how many of the items were stored as delayed
  public static KeyEntry entry(
      AddCommand.RequestKey key, List<NewItem> items, long first, int scheduled, TurnContext turn) {
    return IdempotencyRecord.encode(
        key.key(),
        key.request(),
        turn.memory().keyMinute(turn.now()),
        first,
        items.size(),
        delayed(items, scheduled),
        turn.memory().placedAt(turn.now()));
  }

  /// If the time of some items had already come, the record cannot say which ones were delayed.
  private static Delayed delayed(List<NewItem> items, int scheduled) {
    if (scheduled == 0) {
      return Delayed.NONE;
    }
    long timed = items.stream().filter(IdempotentPositions::isTimed).count();
    return scheduled == timed ? Delayed.ALL_TIMED : Delayed.UNKNOWN;
  }

  private static boolean isTimed(NewItem item) {
    return item.enqueueAt() != Command.AT_ONCE;
  }

  /// The ids that `items` got in the first request, or an empty list if those are not known.
  public static List<ItemId> ids(
      IdempotencyRecord stored, PartitionKey partition, List<NewItem> items) {
    // A repeated request may be split differently from the first one.
    if (stored.delayed() == Delayed.UNKNOWN || stored.items() != items.size()) {
      return List.of();
    }
    long next = Position.number(stored.first());
    List<ItemId> ids = new ArrayList<>(items.size());
    for (NewItem item : items) {
      boolean scheduled = stored.delayed() == Delayed.ALL_TIMED && isTimed(item);
      boolean ready = !scheduled && ItemExtra.subqueue(item.content().extra()) == ItemHead.READY;
      ids.add(ItemId.of(partition, stored.placedAt(), ready ? next : Position.notReady(next)));
      next++;
    }
    return ids;
  }
}
