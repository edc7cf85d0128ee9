package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.api.field.Durations;
import io.querator.api.field.Timestamps;
import io.querator.client.Credentials;
import io.querator.client.Limits;
import io.querator.client.message.QueueRetryItem;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.RetryItem;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// Validates the items of a retry request, and converts them for the partition's command.
public record RetryItems(InstantSource clock) {
  static List<String> ids(List<QueueRetryItem> items) {
    return items.stream().map(QueueRetryItem::getId).toList();
  }

  /// @param ids the parsed ids of `items`, in the same order
  List<RetryItem> of(List<QueueRetryItem> items, List<ItemId> ids) {
    List<RetryItem> retries = new ArrayList<>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      retries.add(
          new RetryItem(
              ids.get(i), retryAt(items.get(i)), items.get(i).getDead(), error(items.get(i))));
    }
    return retries;
  }

  private static String error(QueueRetryItem item) {
    Texts.checkNoNul("error", item.getError());
    // A URL that was cut short would not be recognized, so the text is masked before its last cut.
    String longer = Texts.beginning(item.getError(), 4 * Limits.ITEM_ERROR_BYTES_MAX);
    return Texts.beginning(Credentials.mask(longer), Limits.ITEM_ERROR_BYTES_MAX);
  }

  private long retryAt(QueueRetryItem item) {
    Duration delay = Durations.delay("delay", item.getDelay());
    if (Timestamps.isSet(item.hasRetryAt(), item.getRetryAt())) {
      if (!item.getDelay().isEmpty()) {
        throw Refusals.invalid("delay is invalid; give either 'delay' or 'retry_at'");
      }
      return Timestamps.micros("retry_at", item.getRetryAt());
    }
    return item.getDelay().isEmpty() ? RetryItem.BY_QUEUE : Micros.of(clock.instant().plus(delay));
  }
}
