package io.querator.queue.cancel;

import io.querator.queue.memory.PartitionMemory;
import io.querator.queue.turn.ItemMoves;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.state.cancel.CancelScope;
import io.querator.storage.state.cancel.Cancellation;
import io.querator.storage.state.cancel.OutgoingCancellation;
import java.util.Collection;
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
  /// With longer names, a record could exceed its size limit. It then goes to all queues.
  private static final int NAMES_LENGTH_MAX = 8_000;

  /// By the reason and the rights, which are a cancellation without ids.
  private final Map<Cancellation, Parents> byCause = new LinkedHashMap<>();

  private static final class Parents {
    private final Set<String> origins = new LinkedHashSet<>();
    private final Set<String> queues = new TreeSet<>();
    private boolean anyQueue;
  }

  static List<String> partQueues(ItemChain chain) {
    return chain.split() == null ? List.of() : chain.split().queues();
  }

  /// Whether the item has sent parts whose queues it does not list, because version 0.3.0 has
  /// stored the split, or because a redrive has restarted the item since.
  private static boolean hasUnlistedParts(ItemChain chain) {
    boolean hasParts = false;
    for (ItemChain.Event event : chain.events()) {
      if (hasParts && event.kind().equals(ItemChain.Event.REDRIVEN)) {
        return true;
      }
      hasParts |= event.parts() > 0;
    }
    long recorded =
        chain.events().stream().filter(event -> event.kind().equals(ItemChain.Event.SPLIT)).count();
    return recorded < chain.step() && chain.events().size() < ItemChain.EVENTS_MAX;
  }

  void add(ItemExtra item, Cancellation cause) {
    List<String> queues = partQueues(item.chain());
    boolean anyQueue = hasUnlistedParts(item.chain());
    if ((anyQueue || !queues.isEmpty()) && !cause.scope().equals(CancelScope.NONE)) {
      Parents parents = byCause.computeIfAbsent(cause.of(List.of()), _ -> new Parents());
      parents.origins.add(item.origin());
      parents.queues.addAll(queues);
      parents.anyQueue |= anyQueue;
    }
  }

  void write(ItemMoves moves) {
    byCause.forEach((cause, parents) -> write(cause, parents, moves));
    byCause.clear();
  }

  private static boolean fit(Collection<String> queues) {
    return String.join(",", queues).length() <= NAMES_LENGTH_MAX;
  }

  private static void write(Cancellation cause, Parents parents, ItemMoves moves) {
    PartitionMemory memory = moves.memory;
    boolean anyQueue = parents.anyQueue || !fit(parents.queues);
    // A partition that has never had parts ignores a cancellation that does not name its queue.
    Stream<String> receiving = anyQueue ? memory.lanes.receivingQueues() : Stream.empty();
    List<String> queues = Stream.concat(receiving, parents.queues.stream()).distinct().toList();
    while (!fit(queues)) {
      queues = queues.subList(0, queues.size() / 2);
    }
    moves.useJobFormat();
    for (List<String> origins : CancelTurn.pages(parents.origins)) {
      Cancellation cancellation = cause.of(origins);
      moves.changes.putState(
          new OutgoingCancellation(memory.nextLease(), cancellation, queues, anyQueue).encode());
      // Without this tombstone, the parts are sent, and their targets cancel them.
      if (memory.lanes.hasOutgoing() && !memory.cancels.tombstones.isFull()) {
        moves.cancels.addTombstone(cancellation, true);
      }
    }
    memory.cancels.outgoing.added();
  }
}
