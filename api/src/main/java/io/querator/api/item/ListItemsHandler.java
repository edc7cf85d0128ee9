package io.querator.api.item;

import io.querator.api.ListHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.field.NameFilters;
import io.querator.api.job.ItemSearches;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemFilter;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.browse.Selection;
import io.querator.service.routing.PartitionSlot;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles `storage/items.list` and `storage/scheduled.list`.
public record ListItemsHandler(
    ItemReader items, ItemReader.Kind kind, QueueLookup queues, Deadlines deadlines)
    implements ListHandler<StorageItemsListRequest, StorageItem> {
  @Override
  public void handle(
      StorageItemsListRequest request, RequestContext context, Consumer<StorageItem> elements) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    ItemId pivot = pivot(request.getPivot());
    int limit = request.getLimit();
    if (limit >= 0) {
      Upto sink = new Upto(limit == 0 ? Limits.LIST_LIMIT_DEFAULT : limit, elements);
      long deadline = deadlines.byDefault(context);
      ItemFilter filter =
          new NameFilters(queues.queues()).of(queue, request.getTenant(), request.getGroup());
      Selection selection = new Selection(kind, filter, false);
      Refusals.value(slot.index(), items.list(queue, slot, selection, pivot, deadline, sink));
    }
  }

  private static @Nullable ItemId pivot(String text) {
    return Text.isBlank(text) ? null : ItemSearches.id(text);
  }

  /// Passes items to the response until the limit is reached.
  private static final class Upto implements Predicate<ListedItem> {
    private final Consumer<StorageItem> elements;
    private int left;

    private Upto(int limit, Consumer<StorageItem> elements) {
      left = limit;
      this.elements = elements;
    }

    @Override
    public boolean test(ListedItem item) {
      elements.accept(StorageItems.of(item));
      left--;
      return left > 0;
    }
  }
}
