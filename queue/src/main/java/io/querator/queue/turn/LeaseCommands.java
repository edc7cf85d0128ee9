package io.querator.queue.turn;

import io.querator.queue.Completion;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.queue.flow.GroupHeadMarker;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes the commands on leased items: complete, retry, release and extend. It also cancels
/// undelivered leases. Owned by the partition loop; lives for one turn.
final class LeaseCommands {
  /// When a lease is rewritten, its unchanged items are split into leases of at most this size.
  /// Later changes to single items then rewrite only a small row.
  private static final int REST_MAX = 32;

  private final TurnContext turn;
  private final PartitionMemory memory;
  private final Attempts attempts;
  private final LateCompletes lateCompletes;
  private final List<Runnable> replies;

  /// @param replies actions that run after the turn is committed
  LeaseCommands(TurnContext turn, RemovalCommands removals, List<Runnable> replies) {
    this.turn = turn;
    this.memory = turn.memory();
    this.attempts = turn.attempts();
    this.lateCompletes = new LateCompletes(turn, removals);
    this.replies = replies;
  }

  List<ItemId> complete(LeaseCommand.Complete complete) {
    Completing completing = prepare(complete.ids(), complete.completions());
    if (completing.lost.isEmpty() || complete.partial()) {
      completeLate(completing);
      completeLeased(complete.ids(), complete.completions());
      keepLost(completing);
    } else {
      endCancelled(completing.lost);
    }
    return completing.lost;
  }

  /// The ids of a command that are not leased.
  ///
  /// @param late those that count nevertheless, see [LateCompletes#find]
  /// @param lost the others, and those of cancelled items
  private record Completing(
      Map<ItemId, ItemHead> late, List<ItemId> lost, Map<ItemId, Completion> completions) {}

  private Completing prepare(List<ItemId> ids, Map<ItemId, Completion> completions) {
    List<ItemId> lost = lostOrCancelled(ids);
    if (lost.isEmpty()) {
      return new Completing(Map.of(), lost, completions);
    }
    Map<ItemId, ItemHead> late = lateCompletes.find(lost, ids);
    return new Completing(
        late, lost.stream().filter(id -> !late.containsKey(id)).toList(), completions);
  }

  private void completeLate(Completing command) {
    command.late.forEach((id, row) ->
        lateCompletes.complete(row, command.completions.getOrDefault(id, Completion.NONE)));
  }

  /// If the next turn continues the command, it must not accept an id that is reported as lost.
  private void keepLost(Completing command) {
    if (turn.hasDeferred) {
      command.lost.forEach(memory.expiredDeliveries::forget);
    }
  }

  List<ItemId> retry(LeaseCommand.Retry retry) {
    List<ItemId> lost = lost(ids(retry.retries()));
    if (lost.isEmpty() || retry.partial()) {
      retry.retries().forEach(this::retry);
    }
    return lost;
  }

  List<ItemId> release(LeaseCommand.Release release) {
    List<ItemId> lost = lost(release.ids());
    if (!lost.isEmpty() && !release.partial()) {
      return lost;
    }
    if (release.holdMicros() > 0) {
      memory.holdUntil(turn.now() + release.holdMicros());
    }
    Set<Lease> named = new LinkedHashSet<>();
    for (ItemId id : release.ids()) {
      ItemHead head = find(id);
      if (head != null && !turn.defers(head)) {
        named.add(memory.leases.get(head.position()));
        attempts.end(head, new AttemptEnd.Released(release.delayMicros()));
      }
    }
    if (release.delayMicros() == 0) {
      named.stream().filter(lease -> lease.held > 0).forEach(this::rewrite);
    }
    return lost;
  }

  List<ItemId> next(LeaseCommand.Next next) {
    Completing completing = prepare(next.completed(), next.completions());
    completeLate(completing); // This can end a lease that the command would retry.
    List<ItemId> lostToo = lost(ids(next.failed()));
    completeLeased(next.completed(), next.completions());
    next.failed().forEach(this::retry);
    keepLost(completing);
    return lostToo.isEmpty()
        ? completing.lost
        : Stream.concat(completing.lost.stream(), lostToo.stream()).toList();
  }

  private static List<ItemId> ids(List<RetryItem> retries) {
    return retries.stream().map(RetryItem::id).toList();
  }

  /// Returns those of `ids` that are not leased.
  List<ItemId> lost(List<ItemId> ids) {
    return ids.stream().filter(id -> find(id) == null).toList();
  }

  private List<ItemId> lostOrCancelled(List<ItemId> ids) {
    return ids.stream().filter(id -> !mayComplete(id)).toList();
  }

  boolean mayComplete(ItemId id) {
    return find(id) != null && !memory.cancels.leases.isCancelled(id.position());
  }

  /// Ends the cancelled items of a complete that is refused. Such a command is not continued, so
  /// the items that do not fit into the turn end when their leases expire.
  void endCancelled(List<ItemId> ids) {
    for (ItemId id : ids) {
      ItemHead head = find(id);
      if (head != null && !mayComplete(id) && !turn.changes().isFilledByCommand()) {
        attempts.end(head, new AttemptEnd.Completed(Completion.NONE));
      }
    }
  }

  /// Returns the leased item with this id, or null. In the second case the turn commits, because a
  /// newer owner may have granted the lease while this one has not learned of its replacement.
  private @Nullable ItemHead find(ItemId id) {
    if (!id.partition().equals(memory.key())) {
      return null;
    }
    ItemHead head = memory.leasedAs(id);
    if (head == null) {
      turn.proveOwnership();
    }
    return head;
  }

  /// Completes those of `ids` that are leased.
  void completeLeased(List<ItemId> ids, Map<ItemId, Completion> completions) {
    for (ItemId id : ids) {
      ItemHead head = find(id);
      // There is no head if the lease has ended, or if the command lists the id twice.
      if (head != null && !turn.defers(head)) {
        attempts.end(head, new AttemptEnd.Completed(completions.getOrDefault(id, Completion.NONE)));
      }
    }
  }

  boolean split(LeaseCommand.Split split) {
    ItemHead head = find(split.id());
    return head != null
        && attempts.end(head, new AttemptEnd.Split(split.request())) != Attempts.Fate.CANCELLED;
  }

  private void retry(RetryItem item) {
    ItemHead head = find(item.id());
    if (head != null && !turn.defers(head)) {
      attempts.end(
          head,
          item.dead()
              ? new AttemptEnd.Rejected(item.error())
              : new AttemptEnd.Failed(item.retryAt(), item.error()));
    }
  }

  /// Replaces `lease` with leases for its remaining items. A stored lease must not list an item
  /// that was released in place, or a reload would treat the item as leased.
  private void rewrite(Lease lease) {
    List<ItemHead> rest = memory.leases.held(lease);
    end(lease);
    keep(lease, rest);
  }

  /// Replaces as many [PartitionMemory#outdatedLeases] as fit into a turn with equal leases.
  void rewriteOutdated() {
    int items = 0;
    while (!memory.outdatedLeases.isEmpty() && items < memory.limits.turnItems()) {
      Lease lease = memory.outdatedLeases.remove();
      List<ItemHead> held = memory.leases.held(lease);
      if (!held.isEmpty()) {
        end(lease);
        addLease(lease, lease.deadline, lease.exact, held);
        items += held.size();
      }
    }
  }

  /// Deletes `lease`. The caller must add new leases for its remaining items.
  private void end(Lease lease) {
    memory.leases.replace(lease);
    turn.changes().endLease(lease.id);
  }

  /// Adds a lease on `heads` with the client and start time of `lease`, and the given `deadline`.
  private void addLease(Lease lease, long deadline, boolean exact, List<ItemHead> heads) {
    if (!heads.isEmpty()) {
      Lease added =
          new Lease(memory.nextLease(), lease.client, lease.since, deadline, exact, heads);
      if (deadline == lease.deadline) {
        added.grantedAs = lease.grantedAs;
      }
      turn.beginLease(added);
    }
  }

  /// Adds leases on `rest` with the client and deadline of `lease`.
  private void keep(Lease lease, List<ItemHead> rest) {
    for (int from = 0; from < rest.size(); from += REST_MAX) {
      addLease(
          lease,
          lease.deadline,
          lease.exact,
          rest.subList(from, Math.min(rest.size(), from + REST_MAX)));
    }
  }

  /// Releases the leased items that follow a requeued item of their group, so that they cannot be
  /// completed before it.
  void releaseFollowers() {
    for (long position : turn.takeFollowers()) {
      attempts.end(memory.leases.get(position).head(position), new AttemptEnd.Released(0));
    }
  }

  // Extending leases

  List<Extended> extend(LeaseCommand.Extend extend) {
    boolean byQueue = extend.leaseMicros() == 0 && !extend.exact();
    long micros = byQueue ? turn.settings().leaseMicros() : extend.leaseMicros();
    Set<Long> wanted = new HashSet<>();
    Set<Lease> leases = new LinkedHashSet<>();
    for (ItemId id : extend.ids()) {
      if (find(id) != null && wanted.add(id.position())) {
        leases.add(memory.leases.get(id.position()));
        memory.chains.watches.progress(id.position(), extend.progress());
      }
    }
    turn.holds()
        .prefetch(
            wanted.stream().map(position -> memory.leases.get(position).head(position)).toList(),
            turn.now() + micros);
    leases.forEach(lease -> extend(lease, wanted, turn.now() + micros, extend.exact()));
    return check(extend.ids());
  }

  List<Extended> check(List<ItemId> ids) {
    return ids.stream().map(id -> find(id) == null ? notLeased(id) : extended(id)).toList();
  }

  private Extended notLeased(ItemId id) {
    boolean cancelled =
        id.partition().equals(memory.key()) && memory.cancels.leases.wasCancelled(id.position());
    return new Extended(id, Extended.lost(id).deadline(), id, cancelled ? "" : null);
  }

  /// Returns the current deadline of a leased item.
  Extended extended(ItemId id) {
    return new Extended(
        id,
        memory.leases.get(id.position()).deadline,
        id,
        memory.cancels.leases.reason(id.position()));
  }

  /// Replaces `lease` with a lease that ends at `until`. Items that are not `wanted` keep the old
  /// deadline. Items that expire before `until` go into a separate lease, which ends when the first
  /// of them expires.
  ///
  /// @param exact whether `until` also applies if it is before the old deadline
  private void extend(Lease lease, Set<Long> wanted, long until, boolean exact) {
    boolean shortens = exact && until <= lease.deadline;
    List<ItemHead> whole = new ArrayList<>();
    List<ItemHead> cut = new ArrayList<>();
    List<ItemHead> rest = new ArrayList<>();
    long cutAt = Long.MAX_VALUE;
    for (ItemHead head : memory.leases.held(lease)) {
      long end = shortens ? until : Math.min(until, turn.expiry(head, until));
      if ((end <= lease.deadline && !shortens) || !wanted.contains(head.position())) {
        rest.add(head);
      } else if (end < until) {
        cut.add(head);
        cutAt = Math.min(cutAt, end);
      } else {
        whole.add(head);
      }
    }
    if (whole.isEmpty() && cut.isEmpty()) {
      return;
    }
    end(lease);
    addLease(lease, until, exact || lease.exact, whole);
    addLease(lease, cutAt, exact || lease.exact, cut);
    keep(lease, rest);
  }

  /// Reports the leases, release counts and group delays of the given positions.
  InspectCommand.Description describe(InspectCommand.Describe describe) {
    List<InspectCommand.LeaseState> states = new ArrayList<>();
    Map<Long, Integer> releases = new HashMap<>();
    Map<Long, Long> groupDelays = new HashMap<>();
    for (long position : describe.positions()) {
      Lease lease = memory.leases.find(position);
      if (lease != null) {
        ItemHead head = lease.head(position);
        states.add(
            new InspectCommand.LeaseState(
                position,
                memory.deliveryId(head),
                lease.deadline,
                head.attempts(),
                lease.client,
                memory.chains.watches.progress(position),
                memory.cancels.leases.isCancelled(position)));
      }
      int released = memory.releases.of(position);
      if (released > 0) {
        releases.put(position, released);
      }
      GroupHeadMarker delay = memory.hasFlow() ? memory.flow().groups.delayOf(position) : null;
      if (delay != null) {
        groupDelays.put(position, delay.until());
      }
    }
    return new InspectCommand.Description(
        memory.marks(), states, releases, groupDelays, memory.lastNumber());
  }

  // Undelivered leases

  boolean giveBack(LeaseCommand.GiveBack command) {
    boolean found = false;
    for (ItemId id : command.ids()) {
      boolean isLeased = id.partition().equals(memory.key()) && memory.leases.find(id) != null;
      Lease lease = isLeased ? memory.leases.get(id.position()) : null;
      if (lease != null && names(command, lease)) {
        memory.undelivered.begun(lease); // So that it is cancelled even if this turn fails.
        takeBack(lease);
        found = true;
      }
    }
    if (!found) {
      turn.proveOwnership(); // A newer owner may have granted the lease.
    }
    return found;
  }

  private static boolean names(LeaseCommand.GiveBack command, Lease lease) {
    return command.lease() == LeaseCommand.GiveBack.UNNAMED
        ? command.deadline() == 0 || command.deadline() == lease.deadline
        : command.lease() == lease.grantedAs || command.lease() == lease.id;
  }

  /// Cancels the leases whose responses never reached a worker.
  void cancelUndelivered() {
    memory.undelivered.take().forEach(this::takeBack);
  }

  private void takeBack(Lease lease) {
    for (ItemHead head : memory.leases.held(lease)) {
      if (memory.hasFlow()) {
        memory.flow().notDelivered(head, lease.since);
      }
      attempts.end(head, new AttemptEnd.Undelivered());
    }
    replies.add(() -> memory.undelivered.settled(lease));
  }
}
