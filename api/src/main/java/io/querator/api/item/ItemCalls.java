package io.querator.api.item;

import io.querator.api.ListHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Wiring;
import io.querator.api.field.Deadlines;
import io.querator.api.field.NameFilters;
import io.querator.api.route.Address;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsDeleteRequest;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.service.browse.ItemFinder;
import io.querator.service.browse.ItemReader;

/// Registers the calls that list, search, import, run and delete stored items.
public final class ItemCalls {
  private static final Address<StorageItemsListRequest> LIST =
      Address.of(
          StorageItemsListRequest::getQueueName,
          StorageItemsListRequest::getPartition,
          Deadlines.DEFAULT);
  private static final Address<StorageItemsImportRequest> IMPORT =
      Address.of(
          StorageItemsImportRequest::getQueueName,
          StorageItemsImportRequest::getPartition,
          Deadlines.DEFAULT);
  private static final Address<StorageItemsDeleteRequest> DELETE =
      Address.of(
          StorageItemsDeleteRequest::getQueueName,
          StorageItemsDeleteRequest::getPartition,
          Deadlines.DEFAULT);

  private static final Address<StorageItemsRunRequest> RUN =
      Address.of(
          StorageItemsRunRequest::getQueueName,
          StorageItemsRunRequest::getPartition,
          Deadlines.DEFAULT);

  private ItemCalls() {}

  public static void register(Wiring wiring) {
    QueueLookup queues = wiring.queues();
    Deadlines deadlines = wiring.deadlines();
    Routes routes = wiring.routes();
    ItemFinder finder = new ItemFinder(wiring.service().items(), wiring.service().clock());
    FindItemHandler find = new FindItemHandler(wiring);
    SearchItemsHandler search = new SearchItemsHandler(wiring);
    WaitHandler wait = new WaitHandler(wiring);
    PartsHandler parts = new PartsHandler(wiring);

    registerList(wiring, Call.STORAGE_ITEMS_LIST, ItemReader.Kind.READY);
    registerList(wiring, Call.STORAGE_SCHEDULED_LIST, ItemReader.Kind.SCHEDULED);
    wiring
        .calls()
        .on(
            Call.STORAGE_ITEMS_IMPORT,
            routes.toOwner(
                Call.STORAGE_ITEMS_IMPORT,
                IMPORT,
                new ImportItemsHandler(queues, deadlines, wiring.quotas())))
        .on(
            Call.STORAGE_ITEMS_DELETE,
            routes.toOwner(
                Call.STORAGE_ITEMS_DELETE,
                DELETE,
                new DeleteItemsHandler(queues, deadlines, finder)))
        .on(
            Call.STORAGE_ITEMS_RUN,
            routes.toOwner(Call.STORAGE_ITEMS_RUN, RUN, new RunItemsHandler(queues, deadlines)))
        .on(Call.STORAGE_ITEMS_FIND, find, find.part())
        .on(Call.QUEUE_WAIT, wait, wait.part())
        .on(Call.QUEUE_PARTS, parts, parts.part())
        .on(Call.STORAGE_ITEMS_SEARCH, search, search.part());
  }

  private static void registerList(
      Wiring wiring, Call<StorageItemsListRequest, ?> call, ItemReader.Kind kind) {
    StorageItem element = StorageItem.getDefaultInstance();
    ListHandler<StorageItemsListRequest, StorageItem> onOwner =
        wiring
            .routes()
            .listToOwner(
                call,
                LIST,
                element,
                new ListItemsHandler(
                    wiring.service().items(), kind, wiring.queues(), wiring.deadlines()));
    wiring
        .calls()
        .onList(
            call,
            element,
            (request, context, elements) -> {
              new NameFilters(wiring.service()).check(request.getTenant(), request.getGroup());
              onOwner.handle(request, context, elements);
            });
  }
}
