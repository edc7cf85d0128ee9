package io.querator.api.job;

import static java.util.Objects.requireNonNull;

import io.querator.api.item.StorageItems;
import io.querator.client.message.QueueItem;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.RowState;

/// Converts a job to the response of `storage/items.find` and `queue.wait`.
public final class JobMessages {
  private JobMessages() {}

  public static QueueItem of(ServedQueue queue, PartitionSlot slot, ListedItem item) {
    return QueueItem.newBuilder()
        .setPartition(slot.index())
        .setState(state(item))
        .setStatus(status(item))
        .setDeadQueue(isDeadLettered(queue, item) ? queue.settings().deadQueue() : "")
        .setItem(StorageItems.of(item))
        .build();
  }

  /// Like the state, with the cases that older clients do not know.
  public static String status(ListedItem item) {
    return StorageItems.status(item).orElseGet(() -> state(item));
  }

  /// A kept record has no payload if the item went to the dead-letter queue.
  private static boolean isDeadLettered(ServedQueue queue, ListedItem item) {
    ItemChain.Ending ending = item.item().extra().chain().ending();
    if (ending == null) {
      return item.item().head().state() == RowState.DEAD;
    }
    boolean isDropped = ending.reason().equals("expired") && queue.settings().dropsExpired();
    return status(item).equals("dead") && !isDropped && item.item().content().payload().length == 0;
  }

  private static String state(ListedItem item) {
    ItemHead head = item.item().head();
    if (item.partsUntil() != null) {
      return "split";
    }
    return switch (head.state()) {
      case KEPT ->
          requireNonNull(item.item().extra().chain().ending()).isCompleted() ? "completed" : "dead";
      case QUEUED -> item.lease() == null ? "waiting" : "leased";
      case DELAYED -> "scheduled";
      case REDRIVEN -> "redriven";
      case DEAD -> "dead";
      case OUTGOING, PART_RESULT, CRON_SCHEDULE ->
          throw new IllegalStateException("expected an item but found " + head);
    };
  }
}
