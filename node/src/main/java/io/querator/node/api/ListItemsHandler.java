package io.querator.node.api;

import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.node.http.CallContext;
import io.querator.node.http.ListHandler;
import io.querator.queue.ItemId;
import io.querator.service.ItemReader;
import io.querator.service.ListedItem;
import io.querator.service.PartitionSlot;
import io.querator.service.Selection;
import io.querator.service.ServedQueue;
import io.querator.service.Whose;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// storage/items.list and storage/scheduled.list
record ListItemsHandler(
    ItemReader items, ItemReader.Kind kind, QueueLookup queues, Deadlines deadlines)
    implements ListHandler<StorageItemsListRequest, StorageItem> {
  @Override
  public void handle(
      StorageItemsListRequest request, CallContext context, Consumer<StorageItem> elements) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    ItemId pivot = pivot(request.getPivot());
    int limit = request.getLimit();
    if (limit >= 0) {
      Upto sink = new Upto(limit == 0 ? Limits.LIST_LIMIT_DEFAULT : limit, elements);
      long deadline = deadlines.byDefault(context);
      Whose whose =
          new NameFilters(queues.service()).of(queue, request.getTenant(), request.getGroup());
      Selection selection = new Selection(kind, whose, false);
      Refusals.value(slot.index(), items.list(queue, slot, selection, pivot, deadline, sink));
    }
  }

  private static @Nullable ItemId pivot(String text) {
    return Text.isBlank(text) ? null : ItemSearches.id(text);
  }

  /// Passes items on up to a limit.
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
