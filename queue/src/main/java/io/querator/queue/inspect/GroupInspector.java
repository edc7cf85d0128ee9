package io.querator.queue.inspect;

import static java.util.Objects.requireNonNull;

import io.querator.queue.ItemId;
import io.querator.queue.flow.FlowControl;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.flow.SubqueueWindow;
import io.querator.queue.inspect.Lineup.GroupWait;
import io.querator.queue.inspect.Lineup.Tally;
import io.querator.queue.memory.Lease;
import io.querator.queue.model.Suspension;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Subqueue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports which items block their groups. Owned by the partition loop; lives for one turn, and
/// changes nothing.
record GroupInspector(TurnContext turn, FlowControl flow) {
  /// Only this many of the oldest blocked groups are compared to find those with the most attempts.
  private static final int COMPARED_MAX = 500;

  /// The item that a group waits for; see [GroupWait].
  private record Blocker(
      long key, ItemHead head, int attempt, @Nullable String client, long until) {}

  /// Returns the keys of the groups that keep failing, and then those of the other blocked groups
  /// that have waiting items, oldest item first.
  List<Long> blocked() {
    Stream<Long> withWaiting =
        Stream.concat(flow.subqueues.byAge().stream(), flow.subqueues.unread.stream())
            .map(subqueue -> subqueue.number)
            .filter(flow.groups::blocks);
    return Stream.concat(
            flow.failingHeads().stream().map(marker -> marker.head().subqueue()), withWaiting)
        .map(number -> Subqueue.key(number))
        .distinct()
        .toList();
  }

  /// Describes the groups of `keys` whose blocking items keep failing or have the most attempts.
  /// Groups that are not blocked by one of their own items are omitted.
  List<GroupWait> waits(List<Long> keys) {
    List<Blocker> blockers =
        keys.stream()
            .limit(COMPARED_MAX)
            .flatMap(key -> leased(key).or(() -> delayed(key)).or(() -> parked(key)).stream())
            .sorted(
                Comparator.comparing((Blocker one) -> keepsFailing(one.head))
                    .thenComparingInt(Blocker::attempt)
                    .reversed())
            .limit(Lineup.NAMED_MAX)
            .toList();
    Map<Long, ItemFlow> names =
        turn.rows().flows(blockers.stream().map(one -> one.head.position()).toList());
    return blockers.stream()
        .map(one -> waitFor(one, names.getOrDefault(one.head.position(), ItemFlow.PLAIN)))
        .toList();
  }

  private Optional<Blocker> leased(long key) {
    return subqueues(key)
        .flatMap(subqueue -> flow.groups.leasedBehind(subqueue, Long.MIN_VALUE).stream())
        .min(Comparator.comparingLong(flow.groups::place))
        .map(position -> {
          Lease lease = turn.memory().leases.get(position);
          ItemHead head = lease.head(position);
          return new Blocker(key, head, head.attempts(), lease.client, lease.deadline);
        });
  }

  private Optional<Blocker> delayed(long key) {
    return flow.groups.markers(Subqueue.of(Subqueue.PRIORITY_NORMAL, key)).stream()
        .filter(marker -> marker.until() > turn.now() || keepsFailing(marker.head()))
        .max(Comparator.comparingLong(GroupHeadMarker::until))
        .map(marker ->
            new Blocker(key, marker.head(), marker.head().attempts() + 1, null, marker.until()));
  }

  private Optional<Blocker> parked(long key) {
    return Optional.ofNullable(flow.groups.parked(Subqueue.of(Subqueue.PRIORITY_NORMAL, key)))
        .map(job -> new Blocker(key, job, 1, null, job.delayedUntil()));
  }

  private GroupWait waitFor(Blocker blocker, ItemFlow names) {
    Tally waiting = subqueues(blocker.key).map(this::tally).reduce(Tally.ZERO, Tally::and);
    long behind =
        Math.max(0, waiting.items() - (blocker.client == null && blocker.head.isQueued() ? 1 : 0));
    return new GroupWait(
        names.tenant(),
        names.group(),
        ItemId.of(turn.memory().key(), blocker.head),
        blocker.attempt,
        blocker.client,
        Math.max(0, blocker.until - turn.now()),
        new Tally(behind, waiting.more()),
        suspension(blocker.head),
        keepsFailing(blocker.head));
  }

  private boolean keepsFailing(ItemHead head) {
    return turn.settings().strictOrder() && flow.groups.keepsFailing(head.position());
  }

  private @Nullable Suspension suspension(ItemHead head) {
    long position = head.position();
    return head.isQueued()
        ? flow.groups.suspended.at(position)
        : Suspension.ofDelayed(
            head, requireNonNull(turn.chain().extras(List.of(position)).get(position)).chain());
  }

  /// Counts the waiting rows of a subqueue.
  Tally tally(long number) {
    SubqueueWindow subqueue = flow.subqueues.find(number);
    return subqueue == null
        ? new Tally(0, !flow.subqueues.knows(number))
        : new Tally(subqueue.rows.size(), subqueue.more);
  }

  /// Returns the subqueue numbers of the tenant and group `key`, one per priority.
  static Stream<Long> subqueues(long key) {
    return IntStream.rangeClosed(Subqueue.PRIORITY_FIRST, Subqueue.PRIORITY_LAST)
        .mapToObj(priority -> Subqueue.of(priority, key));
  }
}
