package io.querator.client.internal.testing;

import io.querator.client.internal.worker.Group;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.work.FakeQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The items of a [FakeQueue] that are not done, in order. Guarded by [FakeJobs].
final class FakeItems {
  private final List<QueueLeaseItem> waiting = new ArrayList<>();
  private final Map<Group, QueueLeaseItem> running = new HashMap<>();

  static Group group(QueueLeaseItem item) {
    return new Group(item.getTenant(), item.getGroup());
  }

  /// Puts an item in the place of one that is waiting, or that blocks its group during a wait.
  void replace(QueueLeaseItem old, QueueLeaseItem item) {
    waiting.add(Math.max(0, waiting.indexOf(old)), item);
    remove(old);
  }

  /// Returns the waiting items by priority.
  ///
  /// @param strict whether the queue has `strict_order`, under which no priority reorders a group
  List<QueueLeaseItem> inOrder(boolean strict) {
    Map<Group, Integer> ofGroups = new HashMap<>();
    if (strict) {
      waiting.forEach(item -> ofGroups.putIfAbsent(group(item), item.getPriority()));
      ofGroups.keySet().removeIf(Group::isNone);
    }
    return waiting.stream()
        .sorted(
            Comparator.comparingInt(item -> ofGroups.getOrDefault(group(item), item.getPriority())))
        .toList();
  }

  /// @return false if the item is no longer waiting, or is not the next of its group
  boolean lease(QueueLeaseItem item, boolean strict) {
    Group group = group(item);
    if (group.isNone()) {
      return waiting.remove(item);
    }
    boolean next =
        !running.containsKey(group)
            && waiting.stream()
                .filter(other -> group(other).equals(group))
                .min(Comparator.comparingInt(other -> strict ? 0 : other.getPriority()))
                .equals(Optional.of(item));
    if (next) {
      waiting.remove(item);
      running.put(group, item);
    }
    return next;
  }

  /// Requeues an item after an attempt or a wait. It has blocked its group until now.
  void resume(QueueLeaseItem item) {
    running.remove(group(item));
    waiting.add(group(item).isNone() ? waiting.size() : 0, item);
  }

  void append(QueueLeaseItem item) {
    waiting.add(item);
  }

  void remove(QueueLeaseItem item) {
    waiting.removeIf(other -> other.getId().equals(item.getId()));
    running.values().removeIf(other -> other.getId().equals(item.getId()));
  }
}
