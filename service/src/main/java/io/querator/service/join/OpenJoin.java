package io.querator.service.join;

import static java.util.Objects.requireNonNull;

import io.querator.queue.cron.RunItems;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The last split of an item, with the item's metadata.
///
/// @param since when the item has split, or an earlier time
/// @param waits whether the item still waits for the parts
/// @param cancelled whether the item was cancelled before it could continue after the split
public record OpenJoin(
    JoinAddress address, ItemExtra item, long since, boolean waits, boolean cancelled) {
  /// @param row an item that has split
  public static OpenJoin of(PartitionSlot slot, ItemHead row, ItemExtra item, boolean waits) {
    long position = requireNonNull(item.chain().split(), "split").join();
    long since =
        row.position() == position
            ? row.placedAt()
            : item.chain().events().stream()
                .filter(event -> event.kind().equals(ItemChain.Event.SPLIT))
                .mapToLong(ItemChain.Event::at)
                .max()
                .orElse(0);
    // A split starts the count of attempts again.
    boolean cancelled =
        ItemChain.Ending.CANCELLED.equals(item.chain().ending()) && row.attempts() == 0;
    return new OpenJoin(
        new JoinAddress(slot.queue(), slot.key(), position), item, since, waits, cancelled);
  }

  public ItemChain.Split split() {
    return requireNonNull(item.chain().split());
  }

  /// Returns the name of the schedule whose later runs must wait for this item, or an empty string.
  String schedule() {
    return item.flow().group().isEmpty()
        ? ""
        : item.headers().getOrDefault(RunItems.NAME_HEADER, "");
  }

  /// Returns those queues of the parts that still exist, by their anchors.
  Map<Long, ServedQueue> targets(Queues queues) {
    return split().queues().stream()
        .flatMap(name -> Stream.ofNullable(queues.find(name)))
        .filter(queue ->
            split().targets().anchors().isEmpty()
                || split().targets().anchors().contains(queue.anchor().bits()))
        .collect(Collectors.toMap(queue -> queue.anchor().bits(), queue -> queue));
  }

  /// Returns the name of the queue with this anchor. It is empty if several of the item's queues
  /// have been deleted, and this is one of them.
  String queueName(long anchor, Queues queues) {
    List<String> deleted = new ArrayList<>();
    for (String name : split().queues()) {
      ServedQueue queue = queues.find(name);
      if (queue != null && queue.anchor().bits() == anchor) {
        return name;
      }
      if (queue == null || Micros.of(queue.record().createdAt()) > since) {
        deleted.add(name);
      }
    }
    return deleted.size() == 1 ? deleted.getFirst() : "";
  }
}
