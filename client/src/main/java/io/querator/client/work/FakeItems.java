package io.querator.client.work;

import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueProduceItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The items of a [FakeQueue] that are not done, in order. Guarded by [FakeJobs].
final class FakeItems {
  private final List<QueueLeaseItem> waiting = new ArrayList<>();
  private final Map<Group, QueueLeaseItem> running = new HashMap<>();

  /// The items with a deduplication window, which never expires in a fake queue.
  private final Map<List<Object>, QueueLeaseItem> remembered = new HashMap<>();

  private static Group group(QueueLeaseItem item) {
    return new Group(item.getTenant(), item.getGroup());
  }

  /// @param given the item as it was produced, with its deduplication settings
  /// @param onReplaced gets the id of the item that this one replaces
  Produced add(QueueLeaseItem item, QueueProduceItem given, Consumer<String> onReplaced) {
    Optional<QueueLeaseItem> replaced =
        given.getReplace() ? firstDuplicate(item) : Optional.empty();
    if (replaced.isPresent()) {
      waiting.set(waiting.indexOf(replaced.get()), item);
      onReplaced.accept(replaced.get().getId());
      return new Produced(0, item.getId(), false, false);
    }
    Optional<QueueLeaseItem> standing =
        switch (given.getUnique()) {
          case "" -> item.getUniqueKey().isEmpty() ? Optional.empty() : firstDuplicate(item);
          case NewItem.WHILE_WAITING -> firstDuplicate(item);
          case NewItem.UNTIL_DONE ->
              firstDuplicate(item)
                  .or(() ->
                      Optional.ofNullable(running.get(group(item)))
                          .filter(other -> duplicates(item, other)));
          default ->
              Optional.ofNullable(
                  remembered.putIfAbsent(List.of(group(item), item.getUniqueKey()), item));
        };
    if (standing.isEmpty()) {
      waiting.add(item);
    }
    return new Produced(0, standing.orElse(item).getId(), false, standing.isPresent());
  }

  private Optional<QueueLeaseItem> firstDuplicate(QueueLeaseItem item) {
    return waiting.stream().filter(other -> duplicates(item, other)).findFirst();
  }

  private static boolean duplicates(QueueLeaseItem item, QueueLeaseItem other) {
    return group(item).equals(group(other))
        && (item.getUniqueKey().isEmpty() || item.getUniqueKey().equals(other.getUniqueKey()));
  }

  List<QueueLeaseItem> byPriority() {
    return waiting.stream().sorted(Comparator.comparingInt(QueueLeaseItem::getPriority)).toList();
  }

  /// @return false if the item is no longer waiting, or is not the next of its group
  boolean lease(QueueLeaseItem item) {
    Group group = group(item);
    if (group.isNone()) {
      return waiting.remove(item);
    }
    boolean next =
        !running.containsKey(group)
            && waiting.stream()
                .filter(other -> group(other).equals(group))
                .min(Comparator.comparingInt(QueueLeaseItem::getPriority))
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
