package io.querator.client.work;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The items in hand that wait for an earlier one of their group. Owned by the [WorkLoop].
final class Followers {
  private int waiting;
  private long dropped;

  /// Puts the items of one answer behind those of their groups.
  ///
  /// @return those that may begin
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

  /// The item behind `held`, which now waits no more; null if there is none.
  @Nullable Held takeBehind(Held held) {
    Held next = held.follower;
    if (next != null) {
      held.follower = null;
      next.leader = null;
      waiting--;
    }
    return next;
  }

  /// Has all items behind `held` released, unworked. The node has taken them back already unless
  /// `held` died or was deleted; they have new ids then, so that the release does no harm.
  void dropBehind(Held held) {
    for (Held next = takeBehind(held); next != null; next = takeBehind(next)) {
      next.ending = Ending.RELEASED;
      dropped++;
    }
  }

  int waiting() {
    return waiting;
  }

  /// Since the worker began.
  long dropped() {
    return dropped;
  }
}
