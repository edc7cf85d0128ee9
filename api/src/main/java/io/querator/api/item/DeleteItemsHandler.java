package io.querator.api.item;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.queue.Command.Delete;
import io.querator.queue.ItemId;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemFinder;
import io.querator.service.routing.PartitionSlot;
import java.util.List;

/// Handles `storage/items.delete`.
public record DeleteItemsHandler(QueueLookup queues, Deadlines deadlines, ItemFinder finder)
    implements CallHandler<StorageItemsDeleteRequest, Reply> {
  private static final String ADVICE = "ask storage/items.find for its present id";

  @Override
  public Reply handle(StorageItemsDeleteRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    if (request.getIdsCount() == 0) {
      throw Refusals.invalid("ids is invalid; cannot be empty");
    }
    List<ItemId> ids = request.getIdsList().stream().map(ItemSearches::id).toList();
    if (context.optedIn() || queue.settings().keeping().keeps()) {
      // Other clients of other queues expect that unknown ids are cheap, so they get no search for
      // moved items.
      long deadline = deadlines.of(context, ItemSearches.TIMEOUT);
      ItemSearches.value(slot.index(), finder.delete(queue, slot, ids, deadline), ADVICE);
    } else {
      Refusals.value(slot.index(), queue.call(slot, new Delete(ids), deadlines.byDefault(context)));
    }
    return Refusals.DONE;
  }
}
