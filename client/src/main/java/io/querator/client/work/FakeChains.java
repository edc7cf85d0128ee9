package io.querator.client.work;

import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The joins and results of [FakeQueue]s that belong together. Guarded by its own lock, which is
/// never held while a queue is called.

final class FakeChains {
  private final Map<String, FakeQueue> queues = new HashMap<>();

  /// By queue and origin of the item that has split.
  private final Map<List<String>, Join> joins = new HashMap<>();

  private record Join(FakeQueue queue, QueueLeaseItem item, TreeMap<Integer, QueuePart> ended) {}

  synchronized FakeQueue queue(String name, Function<String, FakeQueue> create) {
    return queues.computeIfAbsent(name, create);
  }

  /// @param item as it is to be leased next, without the counts of the ended parts
  synchronized void split(FakeQueue queue, String name, QueueLeaseItem item) {
    joins.put(List.of(name, item.getOrigin()), new Join(queue, item, new TreeMap<>()));
  }

  synchronized List<QueuePart> parts(String queue, String origin, int pivot) {
    Join join = joins.get(List.of(queue, origin));
    return join == null ? List.of() : List.copyOf(join.ended().tailMap(pivot).values());
  }

  /// Records the end of an item, and continues its parent if it was the last part.
  void ended(QueueLeaseItem item, QueuePart.Builder end) {
    Join join;
    QueueLeaseItem.Builder parent;
    synchronized (this) {
      join = item.hasPart() ? joins.get(List.of(item.getParentQueue(), item.getParent())) : null;
      if (join == null) {
        return;
      }
      join.ended()
          .put(item.getPart(), end.setPart(item.getPart()).setOrigin(item.getOrigin()).build());
      if (join.ended().size() < join.item().getParts().getTotal()) {
        return;
      }
      int completed =
          (int) join.ended().values().stream().filter(part -> part.getReason().isEmpty()).count();
      parent = join.item().toBuilder();
      parent.getPartsBuilder().setCompleted(completed).setFailed(join.ended().size() - completed);
    }
    join.queue().resume(parent.build());
  }
}
