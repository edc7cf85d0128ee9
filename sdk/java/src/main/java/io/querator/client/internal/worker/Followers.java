package io.querator.client.internal.worker;

import io.querator.client.internal.base.Endings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The leased items that wait for an earlier item of their group. Owned by the [WorkLoop].
final class Followers {
  private int waiting;
  private long dropped;

  /// Links each item of a lease response to the previous item of its group.
  ///
  /// @return the items that can start immediately
  List<Held> lineUp(List<Held> answer) {
    List<Held> firsts = new ArrayList<>(answer.size());
    Map<Group, Held> lasts = new HashMap<>();
    for (Held held : answer) {
      Group group = new Group(held.item.tenant(), held.item.group());
      Held before = group.isNone() ? null : lasts.put(group, held);
      if (before == null) {
        firsts.add(held);
      } else {
        before.follower = held;
        held.leader = before;
        held.prefetched = true;
        waiting++;
      }
    }
    return firsts;
  }

  /// Unlinks and returns the item that waits for `held`, or null if there is none.
  @Nullable Held takeBehind(Held held) {
    Held next = held.follower;
    if (next != null) {
      held.follower = null;
      next.leader = null;
      waiting--;
    }
    return next;
  }

  /// Marks all items behind `held` to be released unprocessed. Unless `held` died or was deleted,
  /// the node has already requeued them under new ids, so the release is harmless.
  void dropBehind(Held held) {
    for (Held next = takeBehind(held); next != null; next = takeBehind(next)) {
      next.ending = Endings.RELEASED;
      dropped++;
    }
  }

  int waiting() {
    return waiting;
  }

  /// The number of items that [#dropBehind] has released since the worker started.
  long dropped() {
    return dropped;
  }
}
