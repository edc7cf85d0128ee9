package io.querator.queue.flow.dedup;

import io.querator.queue.flow.Groups;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the items with a given [ItemFlow#uniqueKey] that were delivered before: those that are
/// leased, and those that were retried or released. [UniqueKeys] points to the others. Owned by the
/// partition loop; lives for one command.
final class UniqueKeySearch {

  /// The newest waiting item of each [ItemIdentity#flow].
  final Map<ItemFlow, ItemHead> waiting = new HashMap<>();

  final Map<ItemFlow, ItemHead> leased = new HashMap<>();

  /// Reads the unique keys of the delivered items in the groups of `wanted`, blocking.
  ///
  /// @param ignored the positions of waiting items that the search passes over
  UniqueKeySearch(TurnContext turn, Collection<ItemFlow> wanted, Set<Long> ignored) {
    Groups groups = turn.memory().flow().groups;
    List<ItemHead> delivered =
        wanted.stream()
            .map(flow -> turn.rows().tenants().subqueue(flow.subqueue(), flow.tenant()))
            .distinct()
            .flatMap(groups::delivered)
            .filter(head -> !ignored.contains(head.position()))
            .sorted(Comparator.comparingLong(head -> groups.place(head.position())))
            .toList();
    Map<Long, ItemFlow> flows =
        turn.rows().flows(delivered.stream().map(ItemHead::position).toList());
    for (ItemHead head : delivered) {
      ItemFlow identity =
          flows
              .getOrDefault(head.position(), ItemFlow.PLAIN)
              .withPriority(Subqueue.PRIORITY_NORMAL);
      if (identity.uniqueKey().isEmpty()) {
        continue;
      }
      if (turn.memory().leases.holds(head.position())) {
        leased.put(identity, head);
      } else if (turn.rows().waits(head) && !turn.isExpired(head)) {
        waiting.put(identity, head);
      }
    }
  }
}
