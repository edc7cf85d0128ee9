package io.querator.api.item;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.AliasFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.ItemFlows;
import io.querator.api.field.Timestamps;
import io.querator.api.quota.Admissions;
import io.querator.api.work.ItemFields;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsImportRequest;
import io.querator.client.message.StorageItemsImportResponse;
import io.querator.queue.AddCommand.Import;
import io.querator.queue.AddCommand.ImportItem;
import io.querator.queue.ItemId;
import io.querator.queue.RemovalCommand;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.ServedQueue;
import io.querator.service.produce.AffinityCalls;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.SourceIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Handles `storage/items.import`.
public record ImportItemsHandler(QueueLookup queues, Deadlines deadlines, AdmissionRules admission)
    implements CallHandler<StorageItemsImportRequest, StorageItemsImportResponse> {

  @Override
  public StorageItemsImportResponse handle(
      StorageItemsImportRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    PartitionSlot slot = QueueLookup.partition(queue, request.getPartition());
    if (request.getItemsCount() == 0) {
      throw Refusals.invalid("items is invalid; cannot be empty");
    }
    List<ImportItem> imports = new ArrayList<>(request.getItemsCount());
    request.getItemsList().forEach(item -> imports.add(given(item)));
    request.getItemsList().forEach(item -> AliasFields.check(item.getAlias(), queue));
    Admissions.check(admission.decide(queue, Source.IMPORT, imports.size()));
    awaitPurge(queue, slot, imports, context);
    Import command = new Import(imports, Timestamps.microsUp(context.arrival()));
    List<Optional<ItemHead>> heads =
        request.getItemsList().stream().anyMatch(ItemFlows::isKeyed)
            ? heads(queue.affinityKeys().importInto(slot, command, deadlines.byDefault(context)))
            : Refusals.value(slot.index(), queue.call(slot, command, deadlines.byDefault(context)));
    StorageItemsImportResponse.Builder answer = StorageItemsImportResponse.newBuilder();
    for (int i = 0; i < heads.size(); i++) {
      StorageItem item = request.getItems(i);
      answer.addItems(
          heads.get(i).map(head -> imported(slot, item, head)).orElseGet(() -> skipped(item)));
    }
    return answer.build();
  }

  /// Waits until none of the source ids can belong to an item that was cleared. The import would
  /// otherwise skip the new item.
  private void awaitPurge(
      ServedQueue queue, PartitionSlot slot, List<ImportItem> imports, RequestContext context) {
    List<String> sourceIds =
        imports.stream()
            .map(ImportItem::sourceId)
            .filter(id -> !id.isEmpty())
            .map(SourceIds::abbreviate)
            .toList();
    if (sourceIds.isEmpty()) {
      return;
    }
    var command = new RemovalCommand.AwaitPurge(sourceIds);
    long deadline = deadlines.byDefault(context);
    while (true) {
      Optional<CompletableFuture<Boolean>> purge =
          Refusals.value(slot.index(), queue.call(slot, command, deadline));
      if (purge.isEmpty()) {
        return;
      }
      long leftMicros = deadline - Micros.of(deadlines.clock().instant());
      if (!purge.get().copy().completeOnTimeout(false, leftMicros, TimeUnit.MICROSECONDS).join()) {
        throw Refusals.notReady();
      }
    }
  }

  private static List<Optional<ItemHead>> heads(AffinityCalls.Imported imported) {
    return switch (imported) {
      case AffinityCalls.Imported.Tried(var placed) ->
          Refusals.value(placed.partition(), placed.outcome());
      case AffinityCalls.Imported.Misplaced(var item, var partition) ->
          throw Refusals.invalid(
              "partition is invalid; the tenant or group of item %s lies in partition %s, import it there or use queue.produce"
                  .formatted(item, partition));
    };
  }

  private static ImportItem given(StorageItem item) {
    Texts.checkItem(item.getKind(), item.getReference(), item.getEncoding());
    Texts.checkNoNul("source_id", item.getSourceId());
    ItemContent content =
        new ItemContent(
                item.getKind(),
                item.getReference(),
                item.getEncoding(),
                item.getPayload().toByteArray())
            .with(ItemFields.of(item));
    if (item.getIsLeased() && !ItemFlows.of(item).group().isEmpty()) {
      throw Refusals.invalid(
          "is_leased is invalid; an item of a group must wait for its turn, import it without a lease");
    }
    boolean expires = Timestamps.isSet(item.hasExpireDeadline(), item.getExpireDeadline());
    return new ImportItem(
        content,
        item.getSourceId(),
        leaseDeadline(item),
        expires
            ? Timestamps.micros("expire_deadline", item.getExpireDeadline())
            : ImportItem.NOT_GIVEN,
        item.getAttempts(),
        item.getMaxAttempts(),
        Timestamps.isSet(item.hasEnqueueAt(), item.getEnqueueAt())
            ? Timestamps.micros("enqueue_at", item.getEnqueueAt())
            : ImportItem.NOT_GIVEN);
  }

  private static long leaseDeadline(StorageItem item) {
    return item.getIsLeased() && Timestamps.isSet(item.hasLeaseDeadline(), item.getLeaseDeadline())
        ? Timestamps.micros("lease_deadline", item.getLeaseDeadline())
        : ImportItem.NOT_GIVEN;
  }

  private static StorageItem imported(PartitionSlot slot, StorageItem given, ItemHead head) {
    StorageItem.Builder item = answer(given);
    if (head.isScheduled()) {
      item.setEnqueueAt(given.getEnqueueAt());
    }
    return item.setId(ItemId.of(slot.key(), head).toString())
        .setIsLeased(leaseDeadline(given) > head.createdAt())
        .setExpireDeadline(Timestamps.of(head.expireAt()))
        .setCreatedAt(Timestamps.of(head.createdAt()))
        .build();
  }

  private static StorageItem skipped(StorageItem given) {
    return answer(given).build();
  }

  /// Echoes an imported item, without the fields that an import ignores.
  private static StorageItem.Builder answer(StorageItem given) {
    StorageItem.Builder item =
        given.toBuilder().clearUpdatedAt().clearDeadDeadline().clearEnqueueAt().clearPhase();
    return given.hasLeaseDeadline() ? item : item.setLeaseDeadline(Timestamps.ZERO);
  }
}
