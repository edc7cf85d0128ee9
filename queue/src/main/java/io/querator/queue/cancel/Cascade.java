package io.querator.queue.cancel;

import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.PartQueues;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Collects the jobs that a turn cancels and that have sent parts, and writes their
/// [OutgoingCancellation]s. Owned by the partition loop; lives for one turn.
final class Cascade {

  /// By the reason and the rights, which are a cancellation without ids.
  private final Map<Cancellation, Parents> byCause = new LinkedHashMap<>();

  private static final class Parents {
    private final Set<String> origins = new LinkedHashSet<>();
    private final Set<String> queues = new TreeSet<>();
  }

  void add(ItemExtra item, Cancellation cause) {
    add(item, List.of(item.origin()), cause);
  }

  void add(ItemExtra item, List<String> names, Cancellation cause) {
    List<String> queues = item.chain().partQueues();
    if (!queues.isEmpty() && !cause.scope().equals(CancelScope.NONE)) {
      Parents parents = byCause.computeIfAbsent(cause.of(List.of()), _ -> new Parents());
      parents.origins.addAll(names);
      parents.queues.addAll(queues);
    }
  }

  void write(TurnContext turn) {
    byCause.forEach((cause, parents) -> write(cause, parents, turn));
    byCause.clear();
  }

  private static void write(Cancellation cause, Parents parents, TurnContext turn) {
    PartitionMemory memory = turn.memory();
    boolean anyQueue = PartQueues.bounded(parents.queues.stream()).contains(PartQueues.ANY);
    // A partition that has never had parts ignores a cancellation that does not name its queue.
    Stream<String> receiving = anyQueue ? memory.lanes.receivingQueues() : Stream.empty();
    List<String> queues = PartQueues.bounded(Stream.concat(receiving, parents.queues.stream()));
    turn.useJobFormat();
    for (List<String> origins : CancelTurn.pages(parents.origins)) {
      Cancellation cancellation = cause.of(origins);
      turn.changes()
          .putState(new OutgoingCancellation(memory.nextLease(), cancellation, queues).encode());
      // Without this tombstone, the parts are sent, and their targets cancel them.
      if (memory.lanes.hasOutgoing() && !memory.cancels.tombstones.isFull()) {
        turn.cancels().addTombstone(cancellation, true);
      }
    }
    memory.cancels.outgoing.added();
  }
}
