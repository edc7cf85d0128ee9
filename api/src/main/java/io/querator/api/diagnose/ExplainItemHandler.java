package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.job.ItemSearches;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.message.QueueExplainRequest;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueLineup;
import io.querator.client.message.QueueReason;
import io.querator.queue.InspectCommand;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.inspect.ItemLocation;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.QueueDefinition;
import java.time.Duration;
import java.util.Optional;

/// Handles `queue.explain` for one item, on the owner of the item's partition.
final class ExplainItemHandler implements CallHandler<QueueExplainRequest, QueueExplainResponse> {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final JobRoutes jobs;
  private final ItemReader items;
  private final PartitionCall<QueueExplainRequest, QueueExplainResponse> partition;

  ExplainItemHandler(
      QueueLookup queues, Deadlines deadlines, Routes routes, JobRoutes jobs, ItemReader items) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.jobs = jobs;
    this.items = items;
    partition =
        routes.onPartitions(Call.QUEUE_EXPLAIN, QueueExplainRequest::getQueueName, this::explainIn);
  }

  /// The part that the owner of the item's partition executes.
  CallHandler<QueueExplainRequest, QueueExplainResponse> part() {
    return partition;
  }

  @Override
  public QueueExplainResponse handle(QueueExplainRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    return jobs.partitionOf(queue, ItemSearches.id(request.getId()), context, TIMEOUT)
        .map(slot -> partition.on(queue, slot, request, context, TIMEOUT))
        .orElseGet(() -> answer(queue, ItemReason.gone(queue.settings().deadQueue())).build());
  }

  private QueueExplainResponse explainIn(
      ServedQueue queue, PartitionSlot slot, QueueExplainRequest request, RequestContext context) {
    ItemId id = ItemSearches.id(request.getId());
    QueueDefinition definition = queue.record().definition();
    long deadline = deadlines.of(context, TIMEOUT);
    long now = Micros.of(deadlines.calendar().instant());
    Optional<ListedItem> tracked = tracked(queue, slot, id, deadline);
    Optional<QueueReason> chained = tracked.flatMap(item -> JobReasons.of(item, now));
    if (chained.isPresent()) {
      return answer(queue, chained.get()).build();
    }
    Optional<ItemLocation> found =
        Refusals.value(
            slot.index(), located(queue, slot, tracked.map(ListedItem::id).orElse(id), deadline));
    if (found.isEmpty()
        && tracked.isPresent()
        && now < deadline
        && hasMoved(queue, slot, tracked.get(), deadline)) {
      return explainIn(queue, slot, request, context);
    }
    QueueExplainResponse.Builder answer =
        answer(queue, ItemReason.of(found, slot.index(), definition.deadQueue(), now));
    if (found.orElse(null) instanceof ItemLocation.InSubqueue subqueue) {
      QueueLineup own = LineupMessages.of(subqueue.own(), slot.index());
      answer.setLineup(own).addAllReasons(new FlowReasons(own, definition).ofNames());
    }
    return answer.build();
  }

  private static QueueExplainResponse.Builder answer(ServedQueue queue, QueueReason reason) {
    return QueueExplainResponse.newBuilder()
        .setQueueName(queue.name())
        .setAnswer(reason.getText())
        .addReasons(reason);
  }

  private boolean hasMoved(ServedQueue queue, PartitionSlot slot, ListedItem item, long deadline) {
    return Refusals.value(slot.index(), items.find(queue, slot, item.id(), deadline)).isEmpty();
  }

  private Optional<ListedItem> tracked(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    // A partition that is failing says so at once, whereas a read would wait for its storage.
    var _ =
        Refusals.value(
            slot.index(), queue.call(slot, new InspectCommand.Describe(new long[0]), deadline));
    try {
      return JobRoutes.value(slot.index(), jobs.in(queue, slot, deadline).read(id, items));
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      throw Refusals.notExecuted(slot.index(), Reason.FAILING);
    }
  }

  private Outcome<Optional<ItemLocation>> located(
      ServedQueue queue, PartitionSlot slot, ItemId id, long deadline) {
    try {
      return items.locate(queue, slot, id, deadline);
    } catch (StorageException.Unavailable | StorageException.Fenced e) {
      return new NotExecuted<>(Reason.FAILING);
    }
  }
}
