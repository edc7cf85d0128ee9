package io.querator.api.item;

import io.querator.api.CallHandlers;
import io.querator.api.ListHandler;
import io.querator.api.QueueLookup;
import io.querator.api.field.Deadlines;
import io.querator.api.field.NameFilters;
import io.querator.api.job.JobRoutes;
import io.querator.api.outbox.AfterOutbox;
import io.querator.api.part.PartsHandler;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Address;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsListRequest;
import io.querator.service.browse.ItemReader;
import io.querator.service.wiring.NodeService;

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

  private ItemCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      QueueLookup queues,
      Routes routes,
      JobRoutes jobs,
      Quotas quotas,
      AfterOutbox afterOutbox,
      SearchItemsHandler.Overview overview) {
    Deadlines deadlines = new Deadlines(service.clock());
    DeleteItemsHandler delete = new DeleteItemsHandler(queues, deadlines, routes, jobs);
    RunItemsHandler run = new RunItemsHandler(queues, deadlines, routes, jobs);
    FindItemHandler find = new FindItemHandler(queues, deadlines, routes, jobs);
    SearchItemsHandler search =
        new SearchItemsHandler(
            queues, deadlines, routes, service.stats(), overview, service::allNodesAreNew);
    WaitHandler wait = new WaitHandler(queues, deadlines, routes, jobs, quotas, afterOutbox);
    PartsHandler parts = new PartsHandler(queues, deadlines, routes, jobs, service.joins());
    ItemReader items = service.items();
    var ready = new ListItemsHandler(items, ItemReader.Kind.READY, queues, deadlines);
    var scheduled = new ListItemsHandler(items, ItemReader.Kind.SCHEDULED, queues, deadlines);

    registerList(calls, routes, Call.STORAGE_ITEMS_LIST, ready);
    registerList(calls, routes, Call.STORAGE_SCHEDULED_LIST, scheduled);
    calls
        .on(
            Call.STORAGE_ITEMS_IMPORT,
            routes.toOwner(
                Call.STORAGE_ITEMS_IMPORT,
                IMPORT,
                new ImportItemsHandler(queues, deadlines, service.admission())))
        .on(Call.STORAGE_ITEMS_DELETE, delete, delete.part())
        .on(Call.STORAGE_ITEMS_RUN, run, run.part())
        .on(Call.STORAGE_ITEMS_FIND, find.with(afterOutbox), find.part())
        .on(Call.QUEUE_WAIT, wait, wait.part())
        .on(Call.QUEUE_PARTS, parts, parts.part())
        .on(Call.STORAGE_ITEMS_SEARCH, search, search.part());
  }

  private static void registerList(
      CallHandlers.Builder calls,
      Routes routes,
      Call<StorageItemsListRequest, ?> call,
      ListItemsHandler handler) {
    StorageItem element = StorageItem.getDefaultInstance();
    ListHandler<StorageItemsListRequest, StorageItem> onOwner =
        routes.listToOwner(call, LIST, element, handler);
    calls.onList(
        call,
        element,
        (request, context, elements) -> {
          NameFilters.check(request.getTenant(), request.getGroup());
          onOwner.handle(request, context, elements);
        });
  }
}
