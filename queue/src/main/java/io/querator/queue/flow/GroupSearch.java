package io.querator.queue.flow;

import io.querator.queue.memory.DelayedItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.Due;
import io.querator.storage.item.DueRange;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the first waiting item and one leased item of each given group, for deduplication. Owned
/// by the partition loop; lives for one produce command.
///
/// Two groups whose names have the same hash share a subqueue, so the results are keyed by the
/// names in the rows. A group is identified by an [ItemFlow] with normal priority; see [#group].
public final class GroupSearch {
  private static final int PAGE_ROWS_MAX = 2_000;

  /// The first waiting item of each group that has one.
  public final Map<ItemFlow, ItemHead> waiting = new HashMap<>();

  public final Map<ItemFlow, ItemHead> leased = new HashMap<>();

  private final TurnContext turn;
  private final FlowControl flow;
  private final Set<Long> ignored;
  private final List<ItemHead> candidates = new ArrayList<>();

  /// Runs the search. Blocks if rows of `groups` are not cached.
  public GroupSearch(TurnContext turn, Set<ItemFlow> groups) {
    this(turn, groups, Set.of());
  }

  /// @param ignored the positions of waiting items that the search passes over
  public GroupSearch(TurnContext turn, Set<ItemFlow> groups, Set<Long> ignored) {
    this.turn = turn;
    this.ignored = ignored;
    flow = turn.memory().flow();
    turn.holds().expect(groups);
    List<DueRange> unknown = new ArrayList<>();
    for (long key :
        groups.stream()
            .mapToLong(group ->
                Subqueue.key(turn.rows().tenants().subqueue(group.subqueue(), group.tenant())))
            .distinct()
            .toArray()) {
      for (int priority = Subqueue.PRIORITY_FIRST; priority <= Subqueue.PRIORITY_LAST; priority++) {
        lookUp(Subqueue.of(priority, key), unknown);
      }
    }
    read(unknown);
    Map<Long, ItemFlow> names =
        turn.rows().flows(candidates.stream().map(ItemHead::position).toList());
    candidates.sort(Comparator.comparingLong(ItemHead::subqueue));
    for (ItemHead head : candidates) {
      ItemFlow group = group(names.getOrDefault(head.position(), ItemFlow.PLAIN));
      (turn.memory().leases.holds(head.position()) ? leased : waiting).putIfAbsent(group, head);
    }
  }

  public static ItemFlow group(ItemFlow item) {
    return new ItemFlow(Subqueue.PRIORITY_NORMAL, item.tenant(), item.group());
  }

  /// Looks for candidates in the cached rows of the subqueue `number`.
  ///
  /// @param unknown receives the subqueue's range if it must be read from the store
  private void lookUp(long number, List<DueRange> unknown) {
    flow.groups.leasedBehind(number, Long.MIN_VALUE).stream()
        .limit(1)
        .forEach(position -> candidates.add(turn.memory().leases.get(position).head(position)));
    SubqueueWindow subqueue = flow.subqueues.find(number);
    if (subqueue == null && flow.subqueues.knows(number)) {
      return;
    }
    Stream<ItemHead> known =
        subqueue != null
            ? subqueue.rows.values().stream()
            : flow.groups.markers(number).stream()
                .sorted(Comparator.comparingLong(GroupHeadMarker::place))
                .map(GroupHeadMarker::head)
                .filter(head -> head.subqueue() == number);
    if (!takeFirst(known) && (subqueue == null || subqueue.more)) {
      unknown.add(new DueRange(new Due(number, turn.memory().marks().subqueues()), number));
    }
  }

  private void read(List<DueRange> unknown) {
    List<DueRange> ranges = unknown;
    for (int each = 2;
        !ranges.isEmpty();
        each = Math.clamp(PAGE_ROWS_MAX / (ranges.size() + 1), 2, 4 * each)) {
      List<DueRange> rest = new ArrayList<>();
      for (List<ItemHead> page : turn.rows().firsts(ranges, each)) {
        if (!takeFirst(page.stream()) && page.size() == each) {
          rest.add(new DueRange(DelayedItems.due(page.getLast()), page.getLast().subqueue()));
        }
      }
      ranges = rest;
    }
  }

  /// Adds the first waiting row as a candidate, and returns whether there was one. Expired rows are
  /// skipped, because they will never be delivered and so must not suppress a duplicate.
  private boolean takeFirst(Stream<ItemHead> rows) {
    Optional<ItemHead> first =
        rows.filter(head -> !ignored.contains(head.position()))
            .filter(head -> turn.rows().waits(head) && !turn.isExpired(head))
            .findFirst();
    first.ifPresent(candidates::add);
    return first.isPresent();
  }
}
