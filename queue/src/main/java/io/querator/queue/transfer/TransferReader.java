package io.querator.queue.transfer;

import io.querator.queue.model.TransferTarget;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.Due;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PageLimit;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.TransferSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the contents of the next rows of a [TransferLane], and sorts them by target queue. Runs on
/// a background thread and blocks.
///
/// @param cached the next rows with their contents, or an empty list if they have to be read
record TransferReader(
    PartitionStore store,
    Opened opened,
    TransferSource source,
    long dueAt,
    String deadQueue,
    TransferLane.Obstacles obstacles,
    List<StoredItem> cached) {
  /// Fits into a message between nodes and into a write to every database. A larger item is sent
  /// alone.
  static final long BATCH_BYTES = 4L << 20;

  /// Reads as many of `heads` as fit into [#BATCH_BYTES].
  ///
  /// Rows for unavailable queues are reported only if they come first, so that the pass never moves
  /// beyond a row that is being sent.
  ///
  /// @param heads in the order of their positions
  /// @param forQueue is called with the rows of each target queue, in order
  List<TransferEvent> read(
      List<ItemHead> heads, Function<List<OutgoingRow>, List<TransferEvent>> forQueue) {
    List<ItemHead> blocked = leadingBlocked(heads);
    if (!blocked.isEmpty()) {
      return List.of(new TransferEvent.Blocked(blocked.getLast().position()));
    }
    List<StoredItem> items = cached.isEmpty() ? readItems(heads) : cached;
    if (items.isEmpty()) {
      // The row was usually deleted just now. Skipping it keeps this task from repeating at once.
      return List.of(new TransferEvent.Undeliverable(heads.getFirst().position()));
    }
    List<TransferEvent> events = new ArrayList<>();
    Set<OutgoingRow.Sequence> held = new HashSet<>(obstacles.sequences());
    Map<String, List<OutgoingRow>> byQueue = new LinkedHashMap<>();
    for (StoredItem item : items) {
      OutgoingRow row = OutgoingRow.of(source, item, deadQueue);
      OutgoingRow.Sequence sequence = row.sequence();
      if (obstacles.positions().contains(item.position())
          || (!sequence.key().isNone() && held.contains(sequence))) {
        held.add(sequence);
        events.add(row.held());
      } else if (!obstacles.queues().contains(sequence.queue())) {
        byQueue.computeIfAbsent(sequence.queue(), _ -> new ArrayList<>()).add(row);
      }
    }
    byQueue.values().forEach(rows -> events.addAll(forQueue.apply(rows)));
    return events;
  }

  /// The rows at the start of `heads` that can be skipped without reading their payloads.
  private List<ItemHead> leadingBlocked(List<ItemHead> heads) {
    Set<String> unavailable = obstacles.queues();
    if (source == TransferSource.DEAD) {
      // An open batch is for an earlier dead-letter queue, and must not hold up the current one.
      return heads.stream()
          .takeWhile(head ->
              unavailable.contains(deadQueue) || obstacles.positions().contains(head.position()))
          .toList();
    }
    if (unavailable.isEmpty()) {
      return List.of();
    }
    Map<Long, byte[]> extras =
        store.extras(opened, heads.stream().mapToLong(ItemHead::position).toArray());
    return heads.stream()
        .takeWhile(head -> unavailable.contains(targetQueue(extras.get(head.position()))))
        .toList();
  }

  private static String targetQueue(byte @Nullable [] extra) {
    return TransferTarget.of(ItemExtra.decode(extra).redrivenTo()).queue();
  }

  /// The first of `heads` that fit into a batch; empty if the very first is no longer stored.
  private List<StoredItem> readItems(List<ItemHead> heads) {
    Due before = new Due(dueAt, heads.getFirst().position() - 1);
    List<StoredItem> items = new ArrayList<>();
    long bytes = 0;
    for (StoredItem item :
        store.subqueue(opened, before, new PageLimit(heads.size(), BATCH_BYTES))) {
      bytes += item.content().sizeBytes();
      boolean expected = item.position() == heads.get(items.size()).position();
      if (!expected || (bytes > BATCH_BYTES && !items.isEmpty())) {
        break;
      }
      items.add(item);
    }
    return items;
  }
}
