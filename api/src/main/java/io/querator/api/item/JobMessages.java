package io.querator.api.item;

import static java.util.Objects.requireNonNull;

import io.querator.client.message.QueueItem;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.job.JobPhase;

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

  private static boolean isDeadLettered(ServedQueue queue, ListedItem item) {
    if (item.phase() != JobPhase.DEAD) {
      return item.phase() == JobPhase.DEAD_LETTERING;
    }
    String reason = requireNonNull(item.item().extra().chain().ending()).reason();
    boolean isDropped =
        reason.equals("expired") && queue.settings().dropsExpired(item.item().head());
    // A kept record has no payload if the item went to the dead-letter queue.
    return !isDropped && item.item().content().payload().length == 0;
  }

  /// The state is older than the phase, and names the listing that has the item. An item that
  /// delays its group is listed among the waiting items.
  private static String state(ListedItem item) {
    return switch (item.phase()) {
      case WAITING -> "waiting";
      case DELAYED, RETRYING, WAITING_FOR_SIGNAL, SLEEPING ->
          item.item().head().isScheduled() ? "scheduled" : "waiting";
      case LEASED, CANCELLING -> "leased";
      case WAITING_FOR_PARTS -> "split";
      case REDRIVING -> "redriven";
      case COMPLETED -> "completed";
      case DEAD_LETTERING, DEAD, CANCELLED -> "dead";
    };
  }
}
