package io.querator.queue.turn;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.LeaseCommand.Extended;
import io.querator.queue.memory.Lease;
import io.querator.queue.memory.PartitionMemory;
import io.querator.storage.item.ItemHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Executes a complete or extend with `follow`, whose items may have moved since they were leased.
/// It finds them through the [Trail], and reads only their own rows. Owned by the partition loop;
/// lives for one command.
final class FollowCommands {
  private final TurnContext turn;
  private final PartitionMemory memory;
  private final LeaseCommands leases;
  private final RemovalCommands removals;

  /// By the ids of the command, the current ids of the followed items that are leased.
  private final Map<ItemId, ItemId> leasedAgain = new HashMap<>();

  /// By the ids of the command, the rows of the followed items that are waiting or delayed.
  private final Map<ItemId, ItemHead> waiting = new HashMap<>();

  FollowCommands(TurnContext turn, LeaseCommands leases, RemovalCommands removals) {
    this.turn = turn;
    this.memory = turn.memory();
    this.leases = leases;
    this.removals = removals;
  }

  List<ItemId> complete(LeaseCommand.Complete complete) {
    follow(complete.ids());
    List<ItemId> lost =
        complete.ids().stream()
            .filter(id ->
                !waiting.containsKey(id) && !leases.mayComplete(leasedAgain.getOrDefault(id, id)))
            .toList();
    if (lost.isEmpty() || complete.partial()) {
      leases.completeLeased(current(complete.ids()), Map.of());
      waiting.values().stream().distinct().forEach(this::completeWaiting);
    } else {
      leases.endCancelled(current(lost));
    }
    return lost;
  }

  private void completeWaiting(ItemHead head) {
    if (!turn.defers(head)) {
      removals.completeUnleased(head);
    }
  }

  List<Extended> extend(LeaseCommand.Extend extend) {
    follow(extend.ids());
    Set<ItemId> ignored =
        extend.ids().stream().filter(id -> shortensLaterReceive(id, extend)).collect(toSet());
    Iterator<Extended> extended =
        leases
            .extend(
                new LeaseCommand.Extend(
                    current(extend.ids().stream().filter(id -> !ignored.contains(id)).toList()),
                    extend.leaseMicros(),
                    extend.exact(),
                    false,
                    extend.progress()))
            .iterator();
    List<Extended> results = new ArrayList<>();
    for (ItemId id : extend.ids()) {
      Extended current =
          ignored.contains(id)
              ? leases.extended(requireNonNull(leasedAgain.get(id)))
              : extended.next();
      ItemHead head = waiting.get(id);
      results.add(
          head == null
              ? new Extended(id, current.deadline(), current.id(), current.cancelReason())
              : Extended.waiting(id, ItemId.of(memory.key(), head)));
    }
    return results;
  }

  /// Whether an outdated id would take a FIFO message from the SQS client that has received it
  /// since. That happens when the call that released the message is repeated.
  private boolean shortensLaterReceive(ItemId id, LeaseCommand.Extend extend) {
    ItemId current = leasedAgain.get(id);
    if (current == null || !extend.exact() || !memory.leases.isHeldBySqs(current.position())) {
      return false;
    }
    Lease lease = memory.leases.get(current.position());
    return lease.head(current.position()).hasGroup()
        && turn.now() + extend.leaseMicros() < lease.deadline;
  }

  private List<ItemId> current(List<ItemId> ids) {
    return ids.stream().map(id -> leasedAgain.getOrDefault(id, id)).toList();
  }

  /// Looks up those of `ids` that are not leased. Blocks if one of them has to be read.
  private void follow(List<ItemId> ids) {
    Map<ItemId, Long> unleased = new HashMap<>();
    for (ItemId id : leases.lost(ids)) {
      long position = id.partition().equals(memory.key()) ? turn.trail.follow(id) : id.position();
      if (position == id.position()) {
        continue;
      }
      Lease lease = memory.leases.find(position);
      if (lease == null) {
        unleased.put(id, position);
      } else {
        leasedAgain.put(id, memory.deliveryId(lease.head(position)));
      }
    }
    if (!unleased.isEmpty()) {
      Map<Long, ItemHead> heads = turn.rows().heads(unleased.values());
      unleased.forEach((id, position) -> {
        ItemHead head = heads.get(position);
        if (head != null && turn.rows().waits(head)) {
          waiting.put(id, head);
        }
      });
    }
  }
}
